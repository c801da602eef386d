package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller changes and deletes topics, bugs included, in situations
// that no case in testdata covers. They run on a simulation (see simulation_test.go), an in-memory cluster
// with the listed brokers. An action such as killBroker takes effect when run lets the controller react.
// wantSteps looks for phrases in the controller's steps and log. orders0 is the partition orders-0.
// A test that causes a fault calls relaxInvariants, because the simulation checks invariants at each step.

// If a topic's znode changes or omits partitions that the controller already knows, it ignores that.
func TestTopicZnodeChangeAffectsOnlyNewPartitions(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2}, []int32{2, 1})
	s.run()
	s.forgetSteps()

	s.putTopic("orders", []int32{3, 1})
	s.run()

	s.wantReplicas(orders0, []int32{1, 2})
	wantEqual(t, "the omitted partition is known", s.engine.View().Partition(model.TP("orders", 1)) != nil, true)
	s.wantRequestsSent(0)
}

// /config/topics is missing, and somebody else creates it just before the controller does.
func TestCreateTopicsToleratesConcurrentlyCreatedParent(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	parent := znode.ParentPath(znode.TopicConfigPath("orders"))
	s.deleteZnode(parent)
	raced := false
	s.observeCalls(func(call *model.Call) {
		if call.Purpose == "create_config" && call.Ops[0].Path == parent {
			raced = true
			s.putZnode(parent, nil)
		}
	})

	noWait := model.Mutation{TimeoutMillis: 0}
	id := s.send(&model.CreateTopics{Mutation: noWait, Topics: []model.NewTopic{smallTopic("orders")}})
	s.run()

	wantEqual(t, "the controller tried to create the parent", raced, true)
	s.wantZnode(znode.TopicConfigPath("orders"))

	// As in Kafka, a client that doesn't wait gets REQUEST_TIMED_OUT for a creation that is under way.
	wantTopicErrors(t, s.responses[id], model.ErrRequestTimedOut)
}

// If partitions are added to a topic that waits for its deletion, the controller
// removes them again. Partitions that have a znode stay, with the replicas from the
// controller's memory.
func TestPartitionsAddedDuringDeletionAreRemoved(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)
	s.putTopic("orders", []int32{1, 2}, []int32{2, 1})
	s.run()
	s.killBroker(2)
	s.run()
	s.markForDeletion("orders") // it waits for broker 2
	s.run()

	// Partition 0 gets other replicas, partition 1 loses its znode, and partition 2 is new.
	s.deleteZnode(znode.TopicPartitionPath(model.TP("orders", 1)))
	s.putTopic("orders", []int32{2, 1}, []int32{2, 1}, []int32{1, 2})
	s.run()

	wantEqual(t, "stored replicas", replicasOf(s.storedTopic("orders")), [][]int32{{1, 2}})
}

// If deletion is disabled, the controller only removes a topic's marker in /admin/delete_topics. The topic
// can still get more partitions.
func TestDisabledDeletionQueuesNothing(t *testing.T) {
	s := newSimulation(t, func(cfg *engine.Config) { cfg.DeleteTopicEnable = false }, 1, 2, 3)
	createOrders(s) // with two partitions

	s.markForDeletion("orders")
	s.addPartitions("orders", []int32{1, 2, 3})
	s.run()

	s.checkInvariants("after adding a partition")
	s.wantNoZnode(znode.DeleteTopicPath("orders"))
	s.wantPartitionState(model.TP("orders", 2), model.OnlinePartition)
}

// A replica can't go offline if its partition's state znode is missing. The controller logs that, unless
// the topic is queued for deletion.
func TestMissingStateZnodeIsLoggedUnlessTopicIsBeingDeleted(t *testing.T) {
	const message = "the leader and isr path in ZooKeeper is empty"
	newSimulationWithoutStateZnode := func(t *testing.T) *simulation {
		s := newSimulation(t, defaultConfig, 1, 2)
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.relaxInvariants("a state znode is gone")
		s.deleteZnode(znode.TopicPartitionStatePath(orders0))
		s.forgetSteps()
		return s
	}

	t.Run("broker dies", func(t *testing.T) {
		s := newSimulationWithoutStateZnode(t)

		s.killBroker(2)
		s.run()

		s.wantSteps(message)
		wantEqual(t, "state of the replica on broker 2", s.replicaState(orders0, 2), model.OnlineReplica)
	})

	t.Run("topic is deleted", func(t *testing.T) {
		s := newSimulationWithoutStateZnode(t)

		s.markForDeletion("orders")
		s.run()

		s.wantNoStep(message)
		wantEqual(t, "state of the replica on broker 2", s.replicaState(orders0, 2), model.OnlineReplica)
	})
}

// The controller retries failed deletions before it starts new ones.
func TestDeletionRetriesComeBeforeNewDeletions(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 3)
	s.putTopic("a", []int32{3})
	s.putTopic("b", []int32{1})
	s.run()
	s.killBroker(3)
	s.run()
	s.markForDeletion("a") // it fails, because broker 3 is down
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

// When a deletion resumes because a broker has returned, the replicas that are already deleted stay as they are.
func TestDeletionRetryLeavesOutDeletedReplicas(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.putTopic("t", []int32{1, 2, 3})
	s.run()
	s.killBroker(3)
	s.markForDeletion("t")
	s.run() // brokers 1 and 2 delete their replicas
	s.forgetSteps()

	s.startBroker(3)
	s.run()

	var retried []int32
	for _, move := range engine.OfType[*model.MoveReplica](s.steps) {
		if move.To == model.ReplicaDeletionStarted {
			retried = append(retried, move.Broker)
		}
	}
	wantEqual(t, "brokers on which the deletion is retried", retried, []int32{3})
	wantEqual(t, "illegal transitions", engine.OfType[*model.RefuseReplica](s.steps), nil)
	s.wantNoZnode(znode.TopicPath("t"))
}

// The topic's znodes are deleted first, then its config, and the marker last.
func TestDeletionRemovesMarkerLast(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	s.putTopic("orders", []int32{1})
	s.setTopicConfig("orders", "retention.ms", "1000")
	s.run()
	s.forgetSteps()

	s.markForDeletion("orders")
	s.run()

	s.wantSteps(
		"delete "+znode.TopicPartitionStatePath(orders0),
		"delete "+znode.TopicConfigPath("orders"),
		"delete "+znode.DeleteTopicPath("orders"),
	)
}
