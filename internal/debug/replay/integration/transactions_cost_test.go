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
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// This file measures "kstate replay --zookeeper-data". Its input comes from txnlog.BusyCluster: 1,000
// partitions whose ISRs shrink and grow again and again.

// countListedLines does what the command does in a pipe, except for the printing. If withTransitions is set,
// it also infers the controller's state transitions from the transactions.
func countListedLines(t testing.TB, dir string, withTransitions bool) (lines int) {
	var err error
	if withTransitions {
		recording := must(replay.OpenRecording(t.Context(), replay.PastOptions{Data: dataDirectory(dir), Derive: true}))
		err = recording.Lines(recording.Span, func(*replay.Line) error {
			lines++
			return nil
		})
	} else {
		data := must(datadir.Open(dataDirectory(dir)...))
		err = replay.ListTransactions(data, source.ReplayOptions{}, func(*replay.Replayed, *replay.ReplayedDoubt) error {
			lines++
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

func TestAllocationsPerTransaction(t *testing.T) {
	const transactions = 6000
	dir := txnlog.BusyCluster(t, transactions)
	tests := []struct {
		name              string
		withTransitions   bool
		maxPerTransaction int
	}{
		{name: "plain listing", maxPerTransaction: 48},
		{name: "with transitions", withTransitions: true, maxPerTransaction: 125},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var lines int
			allocations, _ := cost.Allocations(func() { lines = countListedLines(t, dir, tt.withTransitions) })

			t.Logf("%d allocations per transaction", allocations/transactions)
			if limit := tt.maxPerTransaction * transactions; allocations > limit {
				t.Errorf("got %d allocations, want at most %d", allocations, limit)
			}
			if want := transactions - 10; lines < want {
				t.Errorf("got %d lines, want at least %d", lines, want)
			}
		})
	}
}

func BenchmarkListing100000Transactions(b *testing.B) {
	dir := txnlog.BusyCluster(b, 100_000)
	for _, withTransitions := range []bool{false, true} {
		b.Run(fmt.Sprint("transitions=", withTransitions), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				countListedLines(b, dir, withTransitions)
			}
		})
	}
}

// This measures the time until the dashboard has the findings for the end of the recording. The aims are
// 10 s, and a heap of about the history's size.
func BenchmarkMillionTransactionsOnTheScreen(b *testing.B) {
	const historyBytes = 512 << 20 // the default
	past := replay.PastOptions{Data: dataDirectory(txnlog.BusyCluster(b, 1_000_000))}
	runtime.GC()
	b.ReportAllocs()

	var frame model.Frame
	for b.Loop() {
		screen, err := app.ReplayScreen(b.Context(), past, app.TimeOptions{HistoryBytes: historyBytes})
		if err != nil {
			b.Fatal(err)
		}
		frame = <-screen.Frames
		for frame.Attention == nil {
			frame = <-screen.Frames
		}
	}

	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	b.ReportMetric(float64(memory.HeapAlloc>>20), "heap-MB")
	b.ReportMetric(float64(frame.History.N), "records-kept")

	if got := frame.View.PartitionCount(); got != 1000 {
		b.Errorf("got %d partitions, want 1000", got)
	}
	if got := frame.Attention.UnderReplicated; got != 8 {
		b.Errorf("got %d under-replicated partitions, want 8", got)
	}
}
