//go:build unix

package cli

import (
	"slices"
	"testing"
)

const smallTopics, smallPartitions = 50_000, 2

// BenchmarkSmallTopics compares the cost of 100,000 partitions in 1,000 large topics and in 50,000 small ones.
func BenchmarkSmallTopics(b *testing.B) {
	large, _ := serveDegraded(b, scaleTopics, scalePartitions)
	small, _ := serveDegraded(b, smallTopics, smallPartitions)
	compareInTurns(b, large, small)
}

// compareInTurns runs commands against the two servers. A machine's speed drifts by more than the
// difference that matters here, so the servers take turns, and the ratio is the median over the turns.
func compareInTurns(b *testing.B, large, small string) {
	const turns = 11
	commands := []struct {
		name string
		run  func(b *testing.B, addr string) commandCost
	}{
		{"state", func(b *testing.B, addr string) commandCost {
			return costOfOneRun(b, exitOK, "state", "--zookeeper", addr)
		}},
		{"audit", func(b *testing.B, addr string) commandCost {
			return costOfOneRun(b, exitFound, "audit", "--zookeeper", addr)
		}},
		{"observe", startObserver},
	}
	for _, command := range commands {
		b.Run(command.name, func(b *testing.B) {
			b.ReportAllocs()
			var largeCPU, smallCPU, ratios []float64
			var onLarge, onSmall commandCost
			for b.Loop() {
				for range turns {
					onLarge = command.run(b, large)
					onSmall = command.run(b, small)
					largeCPU = append(largeCPU, float64(onLarge.CPUMillis))
					smallCPU = append(smallCPU, float64(onSmall.CPUMillis))
					ratios = append(ratios, float64(onSmall.CPUMillis)/float64(onLarge.CPUMillis))
				}
			}

			b.Logf("the ratio of CPU is between %.2f and %.2f", slices.Min(ratios), slices.Max(ratios))
			b.ReportMetric(median(ratios), "cpu-ratio")
			b.ReportMetric(median(largeCPU), "large-cpu-ms")
			b.ReportMetric(median(smallCPU), "small-cpu-ms")
			b.ReportMetric(float64(onLarge.PeakMB), "large-peak-MB")
			b.ReportMetric(float64(onSmall.PeakMB), "small-peak-MB")
			b.ReportMetric(float64(onSmall.Millis)*1e6, "ns/op")
			b.ReportMetric(float64(onSmall.Objects), "allocs/op")
			b.ReportMetric(float64(onSmall.Bytes), "B/op")
		})
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// startObserver returns what the dashboard costs until it has its remedies and follows the controller.
func startObserver(b *testing.B, addr string) commandCost {
	var used observerCost
	runChild(b, childJob{Kind: observeJob, ZooKeeper: addr, Screen: largeScreen, SkipIdle: true}, &used)
	if used.Partitions == 0 {
		b.Fatal("no partition is online")
	}
	return commandCost{
		Millis: used.FollowMillis, CPUMillis: used.CPUMillis, PeakMB: used.PeakMB,
		Objects: int(used.Allocations), Bytes: int(used.AllocatedMB << 20),
	}
}
