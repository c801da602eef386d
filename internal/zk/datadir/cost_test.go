package datadir_test

import (
	"runtime"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/replay"
	"kstate/internal/userfile"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// What kstate replay --zookeeper-data does until its screen has the findings of the last moment.
// The aims are 10 s, and a heap of about the history's size.
func BenchmarkMillionTransactionsOnTheScreen(b *testing.B) {
	const history = 512 << 20 // the default
	dir := datadir.BusyCluster(b, 1_000_000)
	runtime.GC()
	var f model.Frame
	for b.Loop() {
		s, err := app.ReplayScreen(b.Context(), replay.PastOptions{Data: []userfile.Source{userfile.Path(dir)}}, app.TimeOptions{HistoryBytes: history})
		if err != nil {
			b.Fatal(err)
		}
		f = <-s.Frames
		for f.Attention == nil {
			f = <-s.Frames
		}
	}
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.HeapAlloc>>20), "heap-MB")
	b.ReportMetric(float64(f.History.N), "records-kept")
	if f.View.PartitionCount() != 1000 || f.Attention.UnderReplicated != 8 {
		b.Errorf("%d partitions, %+v", f.View.PartitionCount(), f.Attention.Health)
	}
}
