package zkdata_test

import (
	"runtime"
	"testing"
	"time"

	"kstate/internal/runner"
	"kstate/internal/testkit/cost"
	"kstate/internal/zkdata"
)

// What kstate replay --zookeeper-data does until its screen has the findings of the last moment.
func TestCostOfAMillionTransactionsOnTheScreen(t *testing.T) {
	cost.Needed(t)
	const history = 512 << 20 // the default
	dir := zkdata.BusyCluster(t, 1_000_000)
	runtime.GC()
	began := time.Now()
	s, err := runner.ReplayScreen(t.Context(), runner.PastOptions{Data: []string{dir}}, runner.TimeOptions{HistoryBytes: history})
	if err != nil {
		t.Fatal(err)
	}
	f := <-s.Frames
	for f.Attention == nil {
		f = <-s.Frames
	}
	took := time.Since(began)
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	t.Logf("a million transactions open in %.1f s; the last %d records are kept, in %d MB", took.Seconds(), f.History.N, m.HeapAlloc>>20)
	if f.View.PartitionCount() != 1000 || f.Attention.UnderReplicated != 8 {
		t.Errorf("%d partitions, %+v", f.View.PartitionCount(), f.Attention.Health)
	}
	if took > cost.Limit(t, 20*time.Second) || m.HeapAlloc > history*3/2 {
		t.Error("that is too much")
	}
}
