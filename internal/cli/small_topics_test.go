//go:build unix

package cli

import (
	"slices"
	"testing"
)

// A cluster of small topics has as many partitions as one of scaleTopics (1,000) topics with
// scalePartitions (100) each.
const (
	smallTopicCount      = 50_000
	smallTopicPartitions = 2
)

// BenchmarkSmallTopics compares the cost of 100,000 partitions in large topics and in small ones. Both
// clusters are "degraded": three of their 30 brokers are down.
func BenchmarkSmallTopics(b *testing.B) {
	largeTopicsAddr, _ := serveDegraded(b, scaleTopics, scalePartitions)
	smallTopicsAddr, _ := serveDegraded(b, smallTopicCount, smallTopicPartitions)
	compareInTurns(b, largeTopicsAddr, smallTopicsAddr)
}

// compareInTurns runs commands against two ZooKeeper servers. A machine's speed drifts by more than the
// difference that matters here, so the servers take turns, and the ratio is the median over the turns.
func compareInTurns(b *testing.B, largeTopicsAddr, smallTopicsAddr string) {
	const turns = 11
	commands := []struct {
		name    string
		measure func(b *testing.B, addr string) commandCost
	}{
		{"state", measureState},
		{"audit", measureAudit},
		{"observe", measureDashboardStart},
	}
	for _, command := range commands {
		b.Run(command.name, func(b *testing.B) {
			var largeCPU, smallCPU, ratios []float64
			var onLarge, onSmall commandCost
			for b.Loop() {
				for range turns {
					onLarge = command.measure(b, largeTopicsAddr)
					onSmall = command.measure(b, smallTopicsAddr)
					largeCPU = append(largeCPU, float64(onLarge.CPUMillis))
					smallCPU = append(smallCPU, float64(onSmall.CPUMillis))
					ratios = append(ratios, float64(onSmall.CPUMillis)/float64(onLarge.CPUMillis))
				}
			}

			b.Logf("the ratio of CPU is between %.2f and %.2f", slices.Min(ratios), slices.Max(ratios))
			b.ReportMetric(median(ratios), "cpu-ratio")
			b.ReportMetric(median(largeCPU), "large-cpu-ms")
			b.ReportMetric(median(smallCPU), "small-cpu-ms")

			// The other figures are those of the last turn.
			b.ReportMetric(float64(onLarge.PeakMB), "large-peak-MB")
			b.ReportMetric(float64(onSmall.PeakMB), "small-peak-MB")
			reportInPlaceOfOwnCost(b, onSmall) // as ns/op, allocs/op and B/op
		})
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func measureState(b *testing.B, addr string) commandCost {
	return measureInChild(b, exitOK, "state", "--zookeeper", addr)
}

func measureAudit(b *testing.B, addr string) commandCost {
	return measureInChild(b, exitFound, "audit", "--zookeeper", addr, "--zookeeper-only")
}

// measureDashboardStart returns what kstate observe costs until it has its remedies and follows the
// controller.
func measureDashboardStart(b *testing.B, addr string) commandCost {
	var used observerCost
	runChild(b, childJob{Kind: observeJob, ZooKeeper: addr, Screen: largeScreen, SkipIdle: true}, &used)
	if used.Partitions == 0 {
		b.Fatal("no partition is online")
	}
	return commandCost{
		Millis: used.FollowingMillis, CPUMillis: used.CPUMillis, PeakMB: used.PeakMB,
		Objects: int(used.Allocations), Bytes: int(used.AllocatedMB << 20),
	}
}
