package engine_test

import (
	"fmt"
	"os"
	"runtime"
	"testing"

	"kstate/engine"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// These tests and benchmarks cover the cost of a takeover, in which a new controller loads an existing
// cluster from ZooKeeper. The helpers are in large_cluster_test.go. storeWithTopics returns the znodes
// of a healthy cluster whose topics have 100 partitions, with three replicas each.

func TestTakeoverOfLargeCluster(t *testing.T) {
	topics := 300
	if testing.Short() {
		topics = 20
	}

	e, _ := takeOver(t, storeWithTopics(t, topics))
	defer e.Close()

	view := e.View()
	wantEqual(t, "online partitions", view.PartitionCounts[model.OnlinePartition], 100*topics)
	wantEqual(t, "online replicas", view.ReplicaCounts[model.OnlineReplica], 300*topics)
	wantEqual(t, "imbalanced partitions", view.PreferredReplicaImbalanceCount, 0)
}

// A takeover reads each partition's state once, in a number of round trips that doesn't grow with
// the cluster, and allocates a few objects for each partition.
func TestTakeoverCostIsBounded(t *testing.T) {
	const partitions = 10_000
	small := measureTakeover(t, partitions/10)
	large := measureTakeover(t, partitions)

	if large.roundTrips > small.roundTrips {
		t.Errorf("got %d round trips, want at most the %d for a tenth of the cluster", large.roundTrips, small.roundTrips)
	}
	if large.operations > partitions*11/10 {
		t.Errorf("got %d ZooKeeper operations for %d partitions, want at most 1.1 each", large.operations, partitions)
	}
	if large.allocations > 20*partitions {
		t.Errorf("got %d allocations for %d partitions, want at most 20 each", large.allocations, partitions)
	}
}

type takeoverCost struct {
	roundTrips  int // calls to ZooKeeper
	operations  int // in all of those calls
	allocations int
}

func measureTakeover(t *testing.T, partitions int) takeoverCost {
	e := engine.New(engine.DefaultConfig(engineID))
	defer e.Close()
	steps := takeoverSteps(e, storeWithTopics(t, partitions/100))

	var measured takeoverCost
	measured.allocations, _ = cost.Allocations(func() {
		for step := range steps {
			if call, ok := step.(*model.Call); ok {
				measured.roundTrips++
				measured.operations += len(call.Ops)
			}
		}
	})

	requireOnlinePartitions(t, e, partitions)
	t.Logf("%d partitions: %+v", partitions, measured)
	return measured
}

func requireOnlinePartitions(tb testing.TB, e *engine.Engine, want int) {
	tb.Helper()
	if got := e.View().PartitionCounts[model.OnlinePartition]; got != want {
		tb.Fatalf("got %d online partitions, want %d", got, want)
	}
}

// To save memory, ShareWith lets a takeover reuse the leader and ISR records of an existing view. It
// must reuse exactly those that are still current, and take the same steps as otherwise.
func TestTakeoverSharesOnlyEqualLeaderships(t *testing.T) {
	reference, wantSteps := takeOver(t, storeWithTopics(t, 2))
	defer reference.Close()
	current := reference.View()

	// Copy the view. Make three of its 200 records out of date, and drop a fourth.
	stale := current.Thaw()
	changes := []func(*model.LeaderIsrAndControllerEpoch){
		func(record *model.LeaderIsrAndControllerEpoch) { record.ControllerEpoch++ },
		func(record *model.LeaderIsrAndControllerEpoch) { record.PartitionEpoch++ },
		func(record *model.LeaderIsrAndControllerEpoch) { record.ISR = record.ISR[:1] },
	}
	for i, change := range changes {
		tp := model.TP("topic-00000", int32(i))
		record := *current.Leadership(tp)
		change(&record)
		stale.PutLeadership(tp, &record)
	}
	stale.DropPartition(model.TP("topic-00001", 0))

	e := engine.New(engine.DefaultConfig(engineID))
	defer e.Close()
	e.ShareWith(stale.Freeze())
	steps := 0
	for range takeoverSteps(e, storeWithTopics(t, 2)) {
		steps++
	}

	shared := 0
	for topic := range e.View().Topics() {
		for number, partition := range topic.Partitions() {
			tp := model.TP(topic.Name, number)
			want := current.Leadership(tp)
			wantEqual(t, "leadership of "+tp.String(), partition.Leadership.String(), want.String())
			if partition.Leadership == want { // the same pointer
				shared++
			}
		}
	}
	wantEqual(t, "shared records", shared, 200-4)
	wantEqual(t, "steps", steps, wantSteps)
}

// OmitStateRequests drops a takeover's LeaderAndIsr and UpdateMetadata requests, but none of its
// state transitions.
func TestOmitStateRequestsKeepsTransitions(t *testing.T) {
	normal := engine.New(engine.DefaultConfig(engineID))
	defer normal.Close()
	omitting := engine.New(engine.DefaultConfig(engineID))
	defer omitting.Close()
	omitting.OmitStateRequests()

	wantTransitions, normalRequests := takeOverWithDeadBroker(t, normal)
	transitions, requests := takeOverWithDeadBroker(t, omitting)

	if normalRequests[model.LeaderAndIsrKind] == 0 {
		t.Error("a normal takeover sent no LeaderAndIsr requests, want some")
	}
	wantEqual(t, "transitions", transitions, wantTransitions)
	wantEqual(t, "LeaderAndIsr requests", requests[model.LeaderAndIsrKind], 0)
	wantEqual(t, "UpdateMetadata requests", requests[model.UpdateMetadataKind], 0)
}

// takeOverWithDeadBroker starts e in a small cluster whose broker 2 is down. It returns the state
// transitions, and how many requests of each kind e sent.
func takeOverWithDeadBroker(t *testing.T, e *engine.Engine) (transitions []string, requests map[model.RequestKind]int) {
	const topics, partitionsPerTopic = 2, 6
	store := newLargeStore(t, topics, partitionsPerTopic)
	store.Apply(0, server.Delete(znode.BrokerIDPath(2), server.AnyVersion))

	requests = map[model.RequestKind]int{}
	for step := range takeoverSteps(e, store) {
		switch step := step.(type) {
		case *model.Send:
			requests[step.Request.Kind()]++
		case *model.MovePartition, *model.MoveReplica:
			transitions = append(transitions, step.String())
		}
	}
	return transitions, requests
}

func TestForkCostIsIndependentOfClusterSize(t *testing.T) {
	allocationsPerFork := func(topics int) float64 {
		e, _ := takeOver(t, storeWithTopics(t, topics))
		defer e.Close()
		return testing.AllocsPerRun(100, func() { e.Fork() })
	}

	small := allocationsPerFork(1)
	large := allocationsPerFork(rounds.Of(50, 2000))
	if large > small {
		t.Errorf("got %v allocations in the large cluster, want at most the %v in the small one", large, small)
	}
}

// The aim for 1,000 topics of 100 partitions is 0.6 s and 250 MB.
func BenchmarkTakeover(b *testing.B) {
	peakMB := 0
	for b.Loop() {
		b.StopTimer()
		store := storeWithTopics(b, 1000)
		runtime.GC()
		b.StartTimer()

		e, _ := takeOver(b, store)
		requireOnlinePartitions(b, e, 100_000)

		// Later iterations would add to the peak, so measure only the first.
		if peakMB == 0 {
			peakMB = peakResidentMB(b)
		}
		e.Close()
	}
	b.ReportMetric(float64(peakMB), "peak-MB")
}

// peakResidentMB returns the highest memory use of this process so far.
func peakResidentMB(b *testing.B) int {
	peak, err := cost.Peak(os.Getpid())
	if err != nil {
		b.Fatal(err)
	}
	return peak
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
