package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// These tests pin down how Kafka's controller changes and deletes topics, in situations that no case in
// testdata covers. Where Kafka has a bug, the engine has it too. They run on a simulation (see
// simulation_test.go): newSimulation takes a change to the config and the brokers' IDs. orders0 is orders-0.

// If a topic's znode changes or omits partitions that the controller already knows, it ignores that.
func TestTopicZnodeChangeAffectsOnlyNewPartitions(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2}, []int32{2, 1})
	s.run()
	s.forgetSteps()

	s.putZnode(model.TopicPath("orders"), model.EncodeTopic(topicAssignment("orders", []int32{3, 1})))
	s.run()

	s.wantReplicas(orders0, []int32{1, 2})
	wantEqual(t, "the omitted partition is known", s.engine.View().Partition(model.TP("orders", 1)) != nil, true)
	s.wantRequestsSent(0)
}

// It is no error if somebody else creates a parent znode in the meantime. A client
// that does not want to wait gets a timeout.
func TestCreateTopicsToleratesConcurrentlyCreatedParent(t *testing.T) {
	s := newSimulation(t, nil, 1)
	parent := model.ParentPath(model.TopicConfigPath("orders"))
	s.deleteZnode(parent)
	raced := false
	s.world.Fault = func(call *model.Call) *model.Result {
		if call.Purpose == "create_config" && call.Ops[0].Path == parent {
			raced = true
			s.putZnode(parent, nil)
		}
		return nil
	}

	id := s.send(&model.CreateTopics{Topics: []model.NewTopic{{Topic: "orders", Partitions: 1, ReplicationFactor: 1}}})
	s.run()

	wantEqual(t, "the controller tried to create the parent", raced, true)
	wantEqual(t, "error", s.responses[id].(*model.CreateTopicsResponse).Topics[0].Error, model.ErrRequestTimedOut)
	s.wantZnode(model.TopicConfigPath("orders"))
}

// If partitions are added to a topic that waits for its deletion, the controller
// removes them again. Partitions that have a znode stay, with the replicas from the
// controller's memory.
func TestPartitionsAddedDuringDeletionAreRemoved(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{1, 2}, []int32{2, 1})
	s.run()
	s.killBroker(2)
	s.run()
	s.markForDeletion("orders") // it waits for broker 2
	s.run()

	// Partition 0 gets other replicas, partition 1 loses its znode, and partition 2 is new.
	s.deleteZnode(model.TopicPartitionPath(model.TP("orders", 1)))
	s.putZnode(model.TopicPath("orders"), model.EncodeTopic(topicAssignment("orders", []int32{2, 1}, []int32{2, 1}, []int32{1, 2})))
	s.run()
	data, _, _ := s.readZnode(model.TopicPath("orders"))
	stored, _, err := model.DecodeTopic(model.TopicPath("orders"), data)
	wantEqual(t, "error from decoding the topic", err, nil)
	wantEqual(t, "stored replicas", replicasOf(stored), [][]int32{{1, 2}})
}

// If deletion is disabled, topics are never queued for it. Their markers are
// deleted, and they can still get more partitions.
func TestDisabledDeletionQueuesNothing(t *testing.T) {
	s := newSimulation(t, func(cfg *engine.Config) { cfg.DeleteTopicEnable = false }, 1, 2, 3)
	createOrders(s)
	s.markForDeletion("orders")
	s.addPartitions("orders", []int32{1, 2, 3})
	s.run()
	s.checkInvariants("grown")
	s.wantNoZnode(model.DeleteTopicPath("orders"))
	s.wantPartitionState(model.TP("orders", 2), model.OnlinePartition)
}

// If a topic is queued for deletion and a state znode is missing, the
// controller ignores that without a message. The replica keeps its state.
func TestMissingStateZnodeIsLoggedUnlessTopicIsBeingDeleted(t *testing.T) {
	for _, deleting := range []bool{false, true} {
		s := newSimulation(t, nil, 1, 2)
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.checker.Fault("a state znode is gone")
		s.deleteZnode(model.TopicPartitionStatePath(orders0))
		s.forgetSteps()

		if deleting {
			s.markForDeletion("orders")
		} else {
			s.killBroker(2)
		}
		s.run()
		logged := s.findStep("the leader and isr path in ZooKeeper is empty") >= 0
		wantEqual(t, fmt.Sprintf("logged if deleting is %t", deleting), logged, !deleting)
		wantEqual(t, "state of the replica on broker 2", s.replicaState(orders0, 2), model.OnlineReplica)
	}
}

// The controller retries failed deletions before it starts new ones.
func TestDeletionRetriesComeBeforeNewDeletions(t *testing.T) {
	s := newSimulation(t, nil, 1, 3)
	s.putTopic("a", []int32{3})
	s.putTopic("b", []int32{1})
	s.run()
	s.killBroker(3)
	s.run()
	s.markForDeletion("a")
	s.run()
	s.forgetSteps()

	s.markForDeletion("b")
	s.run()

	s.wantSteps(
		"move replica a-0@3 ReplicaDeletionIneligible -> OfflineReplica",
		"move partition b-0 OnlinePartition -> OfflinePartition",
		"move replica b-0@1 OnlineReplica -> OfflineReplica",
	)
}

// Kafka: TopicDeletionManager.onPartitionDeletion.
func TestDeletionRetryLeavesOutDeletedReplicas(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	defer s.engine.Close()
	s.putTopic("t", []int32{1, 2, 3})
	s.run()
	s.killBroker(3)
	s.markForDeletion("t")
	s.run() // brokers 1 and 2 delete their replicas

	s.steps = nil
	s.startBroker(3)
	s.run()
	var retried []int32
	for _, step := range s.steps {
		if move, ok := step.(*model.MoveReplica); ok && move.To == model.ReplicaDeletionStarted {
			retried = append(retried, move.Broker)
		}
		if _, refused := step.(*model.RefuseReplica); refused {
			t.Errorf("the retry attempts an illegal transition: %v", step)
		}
	}
	if !slices.Equal(retried, []int32{3}) {
		t.Errorf("the deletion is retried on brokers %v, want only 3", retried)
	}
	if s.exists(model.TopicPath("t")) {
		t.Error("the topic is not deleted")
	}
}

// The topic's znodes are deleted first, then its config, and the marker last.
func TestDeletionRemovesMarkerLast(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.putTopic("orders", []int32{1})
	s.setTopicConfig("orders", "retention.ms", "1000")
	s.run()
	s.forgetSteps()

	s.markForDeletion("orders")
	s.run()

	s.wantSteps(
		"delete "+model.TopicPartitionStatePath(orders0),
		"delete "+model.TopicConfigPath("orders"),
		"delete "+model.DeleteTopicPath("orders"),
	)
}
