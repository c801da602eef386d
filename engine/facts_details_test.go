package engine_test

import (
	"fmt"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests check details that other tests don't: the order of steps, the limits of
// conditions, and what remains after a failure.

// Real brokers write to ZooKeeper, too. The controller watches everything that
// they write, with the old and the new way to change ISRs. It never overwrites a state
// that it has not read.
func TestControllerWatchesAndKeepsBrokersWrites(t *testing.T) {
	for _, ibp := range []model.InterBrokerProtocol{model.IBP_2_6_IV0, model.IBP_3_9_IV0} {
		s := newEmptySimulation(t, func(c *engine.Config) { c.IBP = ibp })
		for _, p := range model.PersistentPaths() {
			s.putZnode(p, nil)
		}
		for b := range int32(3) {
			s.startBroker(b + 1)
		}
		s.putTopic("orders", []int32{1, 2})
		s.startController()

		// The failover watches everything that brokers and operators write.
		watches := map[string]bool{}
		for _, c := range s.calls {
			for i := range c.Ops {
				if op := &c.Ops[i]; op.Watch {
					watches[op.Kind.String()+" "+op.Path] = true
				}
			}
		}
		wantWatches := []string{
			"exists " + model.ControllerPath,
			"children " + model.BrokerIDsPath,
			"exists " + model.BrokerIDPath(1),
			"children " + model.TopicsPath,
			"get " + model.TopicPath("orders"),
			"children " + model.DeleteTopicsPath,
			"children " + model.LogDirEventNotificationPath,
			"children " + model.IsrChangeNotificationPath,
			"exists " + model.PreferredReplicaElectionPath,
			"exists " + model.ReassignPartitionsPath,
		}
		for _, want := range wantWatches {
			if !watches[want] {
				t.Errorf("%v: no watch by %s", ibp, want)
			}
		}

		// The leader writes between the controller's read and its write.
		tp := orders0
		s.setFault(&callFault{purpose: "update_state", act: func(*model.Call) *model.Result {
			data, stat, _ := s.readZnode(model.TopicPartitionStatePath(tp))
			shrunk, _, err := model.DecodePartitionState("", data)
			if err != nil {
				t.Fatal(err)
			}

			shrunk.ISR = []int32{1}
			s.apply(server.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(shrunk), stat.Version))
			return nil
		}})
		s.send(reassignRequest(tp, []int32{1, 3}))
		s.run()

		s.wantISR(tp, []int32{1})
		wantEqual(t, "leader epoch", s.engine.View().Leadership(tp).LeaderEpoch, 1) // bumped only once

		// Writes to the state are conditional. Without AlterPartition, it is also watched during the reassignment.
		watched := false
		for _, c := range s.calls {
			for i := range c.Ops {
				op := &c.Ops[i]
				isState := model.ParsePath(op.Path).Kind == model.PartitionStateZnode
				watched = watched || (isState && op.Watch)
				if isState && op.Kind == model.OpSet && op.Version < 0 {
					t.Errorf("%v: the write to %s is unconditional", ibp, op.Path)
				}
			}
		}
		wantEqual(t, fmt.Sprint("the state is watched with ", ibp), watched, !ibp.AlterPartition())
	}
}

// If a topic znode changes or omits partitions that the controller knows, it
// ignores that.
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

// If a watched parent znode is deleted, that is no event for its children.
func TestDeletedParentZnodeQueuesNoEvent(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.forgetSteps()

	s.apply(server.Delete(model.DeleteTopicsPath, server.AnyVersion))
	s.run()

	s.wantEvents("TopicDeletion", 0)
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
