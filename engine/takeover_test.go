package engine_test

import (
	"fmt"
	"os"
	"runtime"
	"testing"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests and benchmarks measure a takeover: a new controller's failover in an existing cluster. The znodes
// come from large_cluster_test.go. storeWithTopics makes topics of 100 partitions, with three replicas each.

// A takeover reads each partition's state once, in round trips whose number does not grow
// with the cluster, and allocates a few objects for each partition.
func TestTakeoverCostIsBounded(t *testing.T) {
	measure := func(topics int) (roundTrips, operations, objects int) {
		w := world.New(world.Options{Store: storeWithTopics(t, topics)})
		e := engine.New(engine.DefaultConfig(1000))
		defer e.Close()
		w.Push(&model.Started{})
		objects, _ = cost.Allocations(func() {
			for s, _ := w.TakeStep(e); s != nil; s, _ = w.TakeStep(e) {
				if call, ok := s.(*model.Call); ok {
					roundTrips++
					operations += len(call.Ops)
				}
			}
		})
		if n := e.View().PartitionCounts[model.OnlinePartition]; n != 100*topics {
			t.Fatalf("%d partitions online", n)
		}

		t.Logf("%d partitions: %d round trips, %d operations, %d allocations", 100*topics, roundTrips, operations, objects)
		return roundTrips, operations, objects
	}

	const partitions = 10_000
	fewTrips, _, _ := measure(10)
	roundTrips, operations, objects := measure(partitions / 100)
	if roundTrips > fewTrips {
		t.Errorf("%d round trips to ZooKeeper, want no more than the %d of a tenth of the cluster", roundTrips, fewTrips)
	}

	if operations > partitions*11/10 {
		t.Errorf("%d operations in ZooKeeper for %d partitions, want at most 1.1 each", operations, partitions)
	}

	if objects > 20*partitions {
		t.Errorf("%d allocations for %d partitions, want at most 20 each", objects, partitions)
	}
}

// With ShareWith, a takeover reuses the records of a view that are still current, and takes the same steps.
func TestTakeoverSharesOnlyEqualLeaderships(t *testing.T) {
	alone, steps := takeOver(t, storeWithTopics(t, 2))
	defer alone.Close()
	want := alone.View()

	// Make four records of the view out of date.
	stale := alone.View().Thaw()
	changes := []func(*model.LeaderIsrAndControllerEpoch){
		func(l *model.LeaderIsrAndControllerEpoch) { l.ControllerEpoch++ },
		func(l *model.LeaderIsrAndControllerEpoch) { l.PartitionEpoch++ },
		func(l *model.LeaderIsrAndControllerEpoch) { l.ISR = l.ISR[:1] },
	}

	for n, change := range changes {
		tp := model.TP("topic-00000", int32(n))
		l := *want.Leadership(tp)
		change(&l)
		stale.PutLeadership(tp, &l)
	}
	stale.DropPartition(model.TP("topic-00001", 0))

	w := world.New(world.Options{Store: storeWithTopics(t, 2)})
	e := engine.New(engine.DefaultConfig(1000))
	defer e.Close()
	e.ShareWith(stale.Freeze())
	sharingSteps := 0
	w.Push(&model.Started{})
	for s, _ := w.TakeStep(e); s != nil; s, _ = w.TakeStep(e) {
		sharingSteps++
	}

	shared := 0
	for topic := range e.View().Topics() {
		for n, p := range topic.Partitions() {
			l := want.Leadership(model.TP(topic.Name, n))
			if p.Leadership.String() != l.String() {
				t.Errorf("%s-%d has %s, want %s", topic.Name, n, p.Leadership, l)
			}

			if p.Leadership == l {
				shared++
			}
		}
	}
	wantEqual(t, "shared records, of 200", shared, 196)
	wantEqual(t, "steps", sharingSteps, steps)
}

// The aim for 1,000 topics of 100 partitions is 0.6 s and 250 MB.
func BenchmarkTakeover(b *testing.B) {
	peak := 0
	for b.Loop() {
		b.StopTimer()
		store := storeWithTopics(b, 1000)
		runtime.GC()
		b.StartTimer()
		e, _ := takeOver(b, store)
		if n := e.View().PartitionCounts[model.OnlinePartition]; n != 100_000 {
			b.Fatalf("%d partitions online", n)
		}
		if peak == 0 { // only in the first run is the peak that of one cluster
			peak = residentMB(b)
		}
		e.Close()
	}
	b.ReportMetric(float64(peak), "peak-MB")
}

func TestForkCostIsIndependentOfClusterSize(t *testing.T) {
	allocations := func(topics int) float64 {
		e, _ := takeOver(t, storeWithTopics(t, topics))
		defer e.Close()
		return testing.AllocsPerRun(100, func() { e.Fork() })
	}

	if small, large := allocations(1), allocations(rounds.Of(50, 2000)); large > small {
		t.Errorf("%v allocations in the large cluster, %v in the small one", large, small)
	}
}

func BenchmarkFork(b *testing.B) {
	for _, topics := range []int{10, 2000} {
		b.Run(fmt.Sprint(100*topics, " partitions"), func(b *testing.B) {
			e, _ := takeOver(b, storeWithTopics(b, topics))
			defer e.Close()
			b.ReportAllocs()
			for b.Loop() {
				e.Fork()
			}
		})
	}
}

// residentMB is the highest memory use of this process so far.
func residentMB(t testing.TB) int {
	peak, err := cost.Peak(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	return peak
}

// A controller takes over a large cluster in which everything is in order.
func TestTakeoverOfLargeCluster(t *testing.T) {
	topics := 300
	if testing.Short() {
		topics = 20
	}

	e, _ := takeOver(t, storeWithTopics(t, topics))
	defer e.Close()
	v := e.View()
	wantEqual(t, "online partitions", v.PartitionCounts[model.OnlinePartition], 100*topics)
	wantEqual(t, "online replicas", v.ReplicaCounts[model.OnlineReplica], 300*topics)
	wantEqual(t, "imbalanced partitions", v.PreferredReplicaImbalanceCount, 0)
}

func TestOmitStateRequestsKeepsTransitions(t *testing.T) {
	run := func(omit bool) (moves []string, sent map[model.RequestKind]int) {
		store := newLargeStore(t, 2, 6)
		store.Apply(0, server.Delete(model.BrokerIDPath(2), server.AnyVersion))
		w := world.New(world.Options{Store: store})
		e := engine.New(engine.DefaultConfig(1000))
		defer e.Close()
		sent = map[model.RequestKind]int{}
		if omit {
			e.OmitStateRequests()
		}
		w.Push(&model.Started{})
		for s, _ := w.TakeStep(e); s != nil; s, _ = w.TakeStep(e) {
			switch s := s.(type) {
			case *model.Send:
				sent[s.Request.Kind()]++
			case *model.MovePartition, *model.MoveReplica:
				moves = append(moves, s.String())
			}
		}
		return moves, sent
	}

	want, all := run(false)
	got, few := run(true)
	wantEqual(t, "transitions", got, want)
	wantEqual(t, "a normal takeover sends LeaderAndIsr", all[model.LeaderAndIsrKind] > 0, true)
	wantEqual(t, "LeaderAndIsr requests", few[model.LeaderAndIsrKind], 0)
	wantEqual(t, "UpdateMetadata requests", few[model.UpdateMetadataKind], 0)
}
