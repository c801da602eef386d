package engine_test

import (
	"fmt"
	"math"
	"testing"

	"kstate/engine"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// An event that concerns one topic or partition must take the same steps in a small and in a large
// cluster, and allocate about as much. Both clusters have ten topics, named topic-00000 and so on
// (see large_cluster_test.go). They differ in the number of partitions.
func TestEventsDoNotGrowWithTheCluster(t *testing.T) {
	small := newLargeCluster(t, 100)
	defer small.engine.Close()
	large := newLargeCluster(t, int32(rounds.Of(1000, 10_000)))
	defer large.engine.Close()

	for _, event := range localEvents {
		inSmall := measureEvent(small, event.trigger)
		inLarge := measureEvent(large, event.trigger)
		t.Logf("%s: %+v in the small cluster, %+v in the large one", event.name, inSmall, inLarge)

		if inSmall.steps == 0 {
			t.Errorf("%s: the controller took no steps", event.name)
		}
		wantEqual(t, event.name+": steps in the large cluster", inLarge.steps, inSmall.steps)
		limit := inSmall.allocations + inSmall.allocations/4 + 40
		if inLarge.allocations > limit {
			t.Errorf("%s: got %d allocations in the large cluster, want at most %d", event.name, inLarge.allocations, limit)
		}
	}
}

type eventCost struct{ steps, allocations int }

// measureEvent triggers an event five times, and returns the lowest costs of handling it.
func measureEvent(c *largeCluster, trigger func(c *largeCluster, round int32)) eventCost {
	lowest := eventCost{steps: math.MaxInt, allocations: math.MaxInt}
	for round := range int32(5) {
		trigger(c, round)
		c.steps = 0
		allocations, _ := cost.Allocations(c.run)
		lowest.steps = min(lowest.steps, c.steps)
		lowest.allocations = min(lowest.allocations, allocations)
	}
	return lowest
}

// localEvents are events whose cost in Kafka doesn't depend on the size of the cluster. Where it
// matters, a trigger uses a different topic or partition in each round. The order matters too: the
// first event creates the small topics that later ones use.
var localEvents = []struct {
	name    string
	trigger func(c *largeCluster, round int32)
}{
	{"creation of a topic", func(c *largeCluster, round int32) {
		topic := znode.TopicAssignment{
			Version:    3,
			ID:         model.Uuid{2, byte(round)},
			Partitions: []znode.PartitionAssignment{engine.AssignPartition(0, 1, 2, 3)},
		}
		c.write(server.Create(znode.TopicPath(topicOfRound(round)), znode.EncodeTopic(topic), server.Persistent))
	}},
	{"AlterPartition in a small topic", func(c *largeCluster, round int32) {
		c.proposeISR(model.TP(topicOfRound(round), 0), []int32{1, 2})
	}},
	{"AlterPartition in a topic with many partitions", func(c *largeCluster, round int32) {
		tp := model.TP("topic-00000", round)
		c.proposeISR(tp, c.engine.View().Leadership(tp).ISR[:2])
	}},
	{"ISR change notification", func(c *largeCluster, round int32) {
		changed := []model.TopicPartition{model.TP("topic-00001", round)}
		c.write(server.Create(znode.IsrChangePath(""), znode.EncodeIsrChange(changed), server.Sequential))
	}},
	{"preferred election of one partition", func(c *largeCluster, round int32) {
		c.send(&model.ElectLeaders{Partitions: []model.TopicPartition{model.TP("topic-00002", round)}})
	}},
	{"operator's election of one partition", func(c *largeCluster, round int32) {
		c.world.Push(&model.OperatorElects{
			Strategy:   model.ReassignStrategy,
			Partitions: []model.TopicPartition{model.TP("topic-00004", round)},
		})
	}},
	{"cancellation of a reassignment that doesn't exist", func(c *largeCluster, round int32) {
		c.send(cancelReassignmentRequest(model.TP("topic-00003", round)))
	}},
	{"ListPartitionReassignments", func(c *largeCluster, _ int32) {
		c.send(&model.ListPartitionReassignments{All: true})
	}},
	{"AllocateProducerIds", func(c *largeCluster, _ int32) {
		c.send(&model.AllocateProducerIDs{BrokerID: 1, BrokerEpoch: 1})
	}},
	{"response from a broker", func(c *largeCluster, _ int32) {
		c.world.Push(&model.Responded{Broker: 1, Request: &model.UpdateMetadataRequest{}})
	}},
	{"deletion of a topic", func(c *largeCluster, round int32) {
		c.write(server.Create(znode.DeleteTopicPath(topicOfRound(round)), nil, server.Persistent))
	}},
}

func topicOfRound(round int32) string { return fmt.Sprintf("small-%d", round) }
