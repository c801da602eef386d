package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This test checks that an event for one topic or partition costs the same in a small and in a large cluster.
// For largeCluster, see large_cluster_test.go.

// localEvents are events whose cost in Kafka doesn't depend on the size of the cluster. Each runs in several
// rounds, and n is the number of the round.
var localEvents = []struct {
	name string
	do   func(w *largeCluster, n int)
}{
	{"creation of a topic", func(w *largeCluster, n int) {
		a := model.TopicAssignment{
			Version:    3,
			ID:         model.Uuid{2, byte(n)},
			Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{1, 2, 3}}}},
		}
		w.write(server.Create(model.TopicPath(fmt.Sprintf("small-%d", n)), model.EncodeTopic(a), server.Persistent))
	}},
	{"AlterPartition", func(w *largeCluster, n int) { w.proposeISR(model.TP(fmt.Sprintf("small-%d", n), 0), []int32{1, 2}) }},
	{"AlterPartition of a wide topic", func(w *largeCluster, n int) {
		tp := model.TP("topic-00000", int32(n))
		w.proposeISR(tp, w.engine.View().Leadership(tp).ISR[:2])
	}},
	{"notice of an ISR", func(w *largeCluster, n int) {
		w.write(server.Create(model.IsrChangePath(""), model.EncodeIsrChange([]model.TopicPartition{model.TP("topic-00001", int32(n))}), server.Sequential))
	}},
	{"preferred election of one partition", func(w *largeCluster, n int) {
		w.send(&model.ElectLeaders{Partitions: []model.TopicPartition{model.TP("topic-00002", int32(n))}})
	}},
	{"election of one partition", func(w *largeCluster, n int) {
		w.world.Push(&model.OperatorElects{
			Strategy:   model.ReassignStrategy,
			Partitions: []model.TopicPartition{model.TP("topic-00004", int32(n))},
		})
	}},
	{"cancelling what is not moved", func(w *largeCluster, n int) {
		w.send(cancelReassignmentRequest(model.TP("topic-00003", int32(n))))
	}},
	{"list of reassignments", func(w *largeCluster, _ int) { w.send(&model.ListPartitionReassignments{All: true}) }},
	{"producer ids", func(w *largeCluster, _ int) { w.send(&model.AllocateProducerIDs{BrokerID: 1, BrokerEpoch: 1}) }},
	{"answer of a broker", func(w *largeCluster, _ int) {
		w.world.Push(&model.Responded{Broker: 1, Request: &model.UpdateMetadataRequest{}})
	}},
	{"deletion of a topic", func(w *largeCluster, n int) {
		w.write(server.Create(model.DeleteTopicPath(fmt.Sprintf("small-%d", n)), nil, server.Persistent))
	}},
}

// measure measures the allocations and steps of an event, and returns the lowest numbers of
// several rounds.
func (w *largeCluster) measure(do func(w *largeCluster, n int)) (allocations, steps int) {
	var a, s []int
	for n := range 5 {
		do(w, n)
		w.steps = 0
		objects, _ := cost.Allocations(w.run)
		a = append(a, objects)
		s = append(s, w.steps)
	}
	return slices.Min(a), slices.Min(s)
}

func TestEventsDoNotGrowWithTheCluster(t *testing.T) {
	checkGrowth(t, int32(rounds.Of(1000, 10_000)))
}

// checkGrowth compares ten topics of 100 partitions with ten larger ones. An event for
// one partition must take the same steps in both clusters, and about the same
// allocations.
func checkGrowth(t *testing.T, partitions int32) {
	small, large := newLargeCluster(t, 100), newLargeCluster(t, partitions)
	defer small.engine.Close()
	defer large.engine.Close()
	for _, event := range localEvents {
		smallAllocs, steps := small.measure(event.do)
		largeAllocs, largeSteps := large.measure(event.do)
		t.Logf("%s: %d steps, %d allocations; in the large cluster %d and %d", event.name, steps, smallAllocs, largeSteps, largeAllocs)
		if steps == 0 || largeSteps != steps {
			t.Errorf("%s: %d steps, in the large cluster %d", event.name, steps, largeSteps)
		}
		if largeAllocs > smallAllocs+smallAllocs/4+40 {
			t.Errorf("%s: %d allocations, in the large cluster %d", event.name, smallAllocs, largeAllocs)
		}
	}
}
