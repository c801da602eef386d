//go:build unix

package cli

import (
	"slices"
	"testing"
)

const smallTopics, smallPartitions = 50_000, 2

// The same 100,000 partitions in 1,000 topics and in 50,000.
func BenchmarkSmallTopics(b *testing.B) {
	large, _ := serveDegraded(b, scaleTopics, scalePartitions)
	small, _ := serveDegraded(b, smallTopics, smallPartitions)
	compareInTurns(b, large, small)
}

// compareInTurns asks two servers. The speed of a machine drifts by more than the difference that matters
// here, so they take turns, and the ratio is the median of the turns.
func compareInTurns(b *testing.B, large, small string) {
	const turns = 11
	for _, c := range []struct {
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
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			var ofLarge, ofSmall, ratios []float64
			var l, s commandCost
			for b.Loop() {
				for range turns {
					l, s = c.run(b, large), c.run(b, small)
					ofLarge, ofSmall = append(ofLarge, float64(l.CPUMillis)), append(ofSmall, float64(s.CPUMillis))
					ratios = append(ratios, float64(s.CPUMillis)/float64(l.CPUMillis))
				}
			}
			b.Logf("the ratio of CPU is between %.2f and %.2f", slices.Min(ratios), slices.Max(ratios))
			b.ReportMetric(median(ratios), "cpu-ratio")
			b.ReportMetric(median(ofLarge), "large-cpu-ms")
			b.ReportMetric(median(ofSmall), "small-cpu-ms")
			b.ReportMetric(float64(l.PeakMB), "large-peak-MB")
			b.ReportMetric(float64(s.PeakMB), "small-peak-MB")
			b.ReportMetric(float64(s.Millis)*1e6, "ns/op")
			b.ReportMetric(float64(s.Objects), "allocs/op")
			b.ReportMetric(float64(s.Bytes), "B/op")
		})
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// startObserver is what the screen costs until it has its remedies and follows the controller.
func startObserver(b *testing.B, addr string) commandCost {
	var o observerCost
	if runChild(b, "start 160 50 "+addr, &o); o.Partitions == 0 {
		b.Fatal("no partition is online")
	}
	return commandCost{Millis: o.FollowMillis, CPUMillis: o.CPUMillis, PeakMB: o.PeakMB, Objects: int(o.Allocations), Bytes: int(o.AllocatedMB << 20)}
}
