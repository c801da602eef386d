package datadir

import (
	"math"
	"runtime"
	"testing"

	"kstate/internal/testkit/txnlog"
)

// BenchmarkMillionRecords opens a log of a million records and replays it. heap-MB is the
// largest live heap on the way.
func BenchmarkMillionRecords(b *testing.B) {
	dir := txnlog.BusyCluster(b, 1_000_000)
	runtime.GC()
	b.ReportAllocs()
	for b.Loop() {
		d := open(b, dir)
		var peak uint64
		n := 0
		if err := d.Replay(0, math.MaxInt64, nil, func(Step) error {
			if n++; n%100_000 == 0 {
				var m runtime.MemStats
				runtime.ReadMemStats(&m)
				peak = max(peak, m.HeapAlloc)
			}
			return nil
		}); err != nil || n != 1_000_000 {
			b.Fatal(n, err)
		}
		b.ReportMetric(float64(peak)/1e6, "heap-MB")
	}
}
