package datadir

import (
	"math"
	"runtime"
	"testing"

	"kstate/internal/testkit/txnlog"
)

// BenchmarkMillionRecords opens a log of a million records and replays it. heap-MB is the largest
// heap in a sample taken every 100,000 records.
func BenchmarkMillionRecords(b *testing.B) {
	const records = 1_000_000
	dir := txnlog.BusyCluster(b, records)
	runtime.GC()
	b.ReportAllocs()

	for b.Loop() {
		var steps int
		var peakHeapBytes uint64
		mustReplay(b, mustOpen(b, dir), 0, math.MaxInt64, func(Step) {
			steps++
			if steps%100_000 == 0 {
				var stats runtime.MemStats
				runtime.ReadMemStats(&stats)
				peakHeapBytes = max(peakHeapBytes, stats.HeapAlloc)
			}
		})

		if steps != records {
			b.Fatalf("got %d steps, want %d", steps, records)
		}
		b.ReportMetric(float64(peakHeapBytes)/1e6, "heap-MB")
	}
}
