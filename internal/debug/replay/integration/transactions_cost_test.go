package integration_test

import (
	"fmt"
	"runtime"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/txnlog"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// What kstate replay --zookeeper-data does until its screen has the findings of the last moment.
// The aims are 10 s, and a heap of about the history's size.
func BenchmarkMillionTransactionsOnTheScreen(b *testing.B) {
	const history = 512 << 20 // the default
	dir := txnlog.BusyCluster(b, 1_000_000)
	runtime.GC()
	var f model.Frame
	b.ReportAllocs()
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

// list does what kstate replay --zookeeper-data does in a pipe, but for the printing.
func list(t testing.TB, dir string, transitions bool) (lines int) {
	data := []userfile.Source{userfile.Path(dir)}
	if transitions {
		r, err := replay.OpenRecording(t.Context(), replay.PastOptions{Data: data, Derive: true})
		if err == nil {
			err = r.Lines(r.Span, func(*replay.Line) error { lines++; return nil })
		}
		if err != nil {
			t.Fatal(err)
		}
		return lines
	}
	d, err := datadir.Open(data...)
	if err == nil {
		err = replay.ListTransactions(d, source.ReplayOptions{}, func(*replay.Replayed, *replay.ReplayedDoubt) error { lines++; return nil })
	}
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

func TestWhatATransactionCosts(t *testing.T) {
	const transactions = 6000
	dir := txnlog.BusyCluster(t, transactions)
	for transitions, most := range map[bool]int{false: 48, true: 125} {
		lines := 0
		objects, _ := cost.Allocations(func() { lines = list(t, dir, transitions) })
		if t.Logf("transitions %t: %d allocations each", transitions, objects/transactions); objects > most*transactions || lines < transactions-10 {
			t.Errorf("%d lines; at most %d allocations may be", lines, most)
		}
	}
}

func BenchmarkListing100000Transactions(b *testing.B) {
	dir := txnlog.BusyCluster(b, 100_000)
	for _, transitions := range []bool{false, true} {
		b.Run(fmt.Sprint("transitions=", transitions), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				list(b, dir, transitions)
			}
		})
	}
}
