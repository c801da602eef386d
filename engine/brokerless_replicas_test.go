package engine_test

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// A brokerless controller isn't a broker, but it lists itself among the live brokers, under engineID, so
// that they can find it. A broker that creates a topic chooses among all listed brokers, so it may choose the
// controller, which must then move those replicas away. These tests use a cluster (see cluster_test.go).
// putTopic writes a topic's znode, with one list of replicas for each partition.

// rewritePurpose is the Call.Purpose of the write that takes the controller out of a topic's znode.
const rewritePurpose = "leave_out_controller"

// Each replica on the controller goes to the free broker that has the fewest replicas of the topic.
func TestBrokerlessHoldsNoReplicas(t *testing.T) {
	c := newBrokerlessCluster(t, 1, 2, 3)

	c.putTopic("t",
		[]int32{engineID, 1},
		[]int32{2, engineID, 3},
		[]int32{1, 2},
		[]int32{engineID},
		[]int32{3, 1, 2, engineID},
	)
	c.run()

	stored := c.storedTopic("t")
	wantEqual(t, "stored replicas", replicasOf(stored), [][]int32{
		{3, 1},
		{2, 1, 3},
		{1, 2},
		{2},
		{3, 1, 2}, // no broker is free
	})
	wantEqual(t, "the topic has lost its ID", stored.ID.IsZero(), false)
	c.wantOnlinePartitions(5)

	for _, move := range engine.OfType[*model.MoveReplica](c.steps) {
		if move.Broker == engineID {
			t.Errorf("got the step %q, want none for a replica on the controller", move)
		}
	}
	for _, call := range engine.OfType[*model.Call](c.steps) {
		if call.Purpose == rewritePurpose && !call.Fenced {
			t.Errorf("got the call %q, want it fenced by the controller epoch", call)
		}
	}
}

func TestBrokerlessHoldsNoReplicasOfAddedPartition(t *testing.T) {
	c := newBrokerlessCluster(t, 1, 2, 3)
	c.putTopic("t", []int32{engineID, 1})
	c.run()

	grown := c.storedTopic("t")
	appendPartitions(&grown, [][]int32{{engineID, 2}})
	c.setZnode(znode.TopicPath("t"), znode.EncodeTopic(grown))
	c.run()

	added := c.storedTopic("t").Partitions[1].Replicas
	wantEqual(t, "replicas of the added partition", len(added), 2)
	wantEqual(t, "the added partition is on the controller", slices.Contains(added, engineID), false)
	c.wantOnlinePartitions(2)
}

func TestBrokerlessPlacesNoReplicasOnItself(t *testing.T) {
	const partitions, replicationFactor = 6, 3
	c := newBrokerlessCluster(t, 1, 2, 3)

	c.call(createRequest(newTopic("own", partitions, replicationFactor)))

	for _, replicas := range replicasOf(c.storedTopic("own")) {
		if slices.Contains(replicas, engineID) {
			t.Errorf("the controller placed a partition on %v, want only brokers", replicas)
		}
	}
}

// Somebody else adds a replica to the topic's znode between the controller's read and its write.
func TestBrokerlessRereadsTopicAfterConcurrentWrite(t *testing.T) {
	c := newBrokerlessCluster(t, 1, 2)
	raced := false
	c.observeCalls(func(call *model.Call) {
		if call.Purpose == rewritePurpose && !raced {
			raced = true
			topic := c.storedTopic("t")
			topic.Partitions[0].Replicas = []int32{engineID, 1}
			c.setZnode(znode.TopicPath("t"), znode.EncodeTopic(topic))
		}
	})

	c.putTopic("t", []int32{engineID})
	c.run()

	wantEqual(t, "the controller tried to rewrite the topic", raced, true)
	wantEqual(t, "stored replicas", c.storedTopic("t").Partitions[0].Replicas, []int32{2, 1})
}
