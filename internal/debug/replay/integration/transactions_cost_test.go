package integration_test

import (
	"runtime"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/txnlog"
	"kstate/internal/zk/datadir"
	"kstate/model/frame"
)

// This file measures "kstate replay --zookeeper-data", which reads ZooKeeper's transaction log. Its input comes
// from txnlog.BusyCluster, which creates 1,000 partitions. It then makes pass after pass over them, shrinking
// all their ISRs in one pass and expanding them in the next.

// listTransactions does what the command does in a pipe, but counts the lines instead of printing them.
func listTransactions(t testing.TB, dir string) (lines int) {
	data := must(datadir.Open(dataDirectory(dir)...))
	err := replay.ListTransactions(data, source.ReplayOptions{}, func(*replay.Transaction, *replay.DataWarning) error {
		lines++
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// listWithTransitions is like listTransactions, but also infers the controller's state transitions.
func listWithTransitions(t testing.TB, dir string) (lines int) {
	recording := must(replay.OpenRecording(t.Context(), replay.RecordingOptions{ZooKeeperData: dataDirectory(dir), InferTransitions: true}))
	_, err := recording.Lines(recording.Span, func(*replay.Line) error {
		lines++
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// The limits only guard against regressions. Run the test with -v to see the current numbers.
func TestAllocationsPerTransaction(t *testing.T) {
	const (
		transactions = 6000
		maxUnlisted  = 10 // a few transactions may get no line, but the listing must not save work by skipping more
	)
	dir := txnlog.BusyCluster(t, transactions)
	tests := []struct {
		name              string
		list              func(t testing.TB, dir string) (lines int)
		maxPerTransaction int
	}{
		{name: "plain listing", list: listTransactions, maxPerTransaction: 48},
		{name: "with transitions", list: listWithTransitions, maxPerTransaction: 125},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var lines int
			allocations, _ := cost.Allocations(func() { lines = tt.list(t, dir) })

			t.Logf("%d allocations per transaction", allocations/transactions)
			if limit := tt.maxPerTransaction * transactions; allocations > limit {
				t.Errorf("got %d allocations, want at most %d", allocations, limit)
			}
			if want := transactions - maxUnlisted; lines < want {
				t.Errorf("got %d lines, want at least %d", lines, want)
			}
		})
	}
}

func BenchmarkListing100000Transactions(b *testing.B) {
	dir := txnlog.BusyCluster(b, 100_000)

	b.Run("transitions=false", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			listTransactions(b, dir)
		}
	})
	b.Run("transitions=true", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			listWithTransitions(b, dir)
		}
	})
}

// This measures the time until the dashboard has the findings for the end of the recording. The aims are
// 10 s, and a heap of about the history's size.
func BenchmarkMillionTransactionsOnTheScreen(b *testing.B) {
	const historyBytes = 512 << 20 // the default
	past := replay.RecordingOptions{ZooKeeperData: dataDirectory(txnlog.BusyCluster(b, 1_000_000))}
	runtime.GC()
	b.ReportAllocs()

	var f frame.Frame
	for b.Loop() {
		screen, err := app.ReplayScreen(b.Context(), past, app.TimeOptions{HistoryBytes: historyBytes})
		if err != nil {
			b.Fatal(err)
		}
		f = waitForFindings(screen.Frames)
	}

	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	b.ReportMetric(float64(memory.HeapAlloc>>20), "heap-MB")
	b.ReportMetric(float64(f.History.N), "records-kept")

	if got := f.View.PartitionCount(); got != 1000 {
		b.Errorf("got %d partitions, want 1000", got)
	}
	// Eight transactions set up the brokers and the controller, so the last pass, which expands the ISRs,
	// stops eight partitions short.
	if got := f.Attention.UnderReplicated; got != 8 {
		b.Errorf("got %d under-replicated partitions, want 8", got)
	}
}

// waitForFindings returns the first frame that has a summary of the cluster's problems. That summary, Attention,
// is computed in the background and is nil until then.
func waitForFindings(frames <-chan frame.Frame) frame.Frame {
	for {
		f := <-frames
		if f.Attention != nil {
			return f
		}
	}
}
