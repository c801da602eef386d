package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
)

// The engine reproduces Kafka's bugs unless engine.Fixes turns on a fix. These tests show each bug with and
// without its fix, on a simulation (see simulation_test.go). orders0 is the partition orders-0.

func TestParseFixes(t *testing.T) {
	for list, want := range map[string]engine.Fixes{
		"":                                    {},
		"clear-batches":                       {ClearBatches: true},
		"ghost-states, half-deleted-topics":   {GhostStates: true, HalfDeletedTopics: true},
		"clear-batches,ghost-states,":         {ClearBatches: true, GhostStates: true},
		"half-deleted-topics,ghost-states,  ": {GhostStates: true, HalfDeletedTopics: true},
	} {
		got, err := engine.ParseFixes(list)
		if err != nil || got != want {
			t.Errorf("%q: %+v, %v", list, got, err)
		}
		if again, err := engine.ParseFixes(got.String()); err != nil || again != want {
			t.Errorf("%q reads as %+v, %v", got, again, err)
		}
	}

	if _, err := engine.ParseFixes("clear-batches,ghosts"); err == nil {
		t.Error("a fix that does not exist is accepted")
	}
}

// withAndWithoutFix runs a check twice: without any fix, as Kafka is, and with this one.
func withAndWithoutFix(t *testing.T, fix engine.Fixes, check func(t *testing.T, s *simulation, fixed bool)) {
	for name, m := range map[string]engine.Fixes{"as Kafka": {}, "fixed": fix} {
		t.Run(name, func(t *testing.T) {
			check(t, newSimulation(t, func(cfg *engine.Config) { cfg.Fix = m }, 1, 2, 3), m == fix)
		})
	}
}

// If a topic is deleted from outside and created again, it gets no leader, because
// its old states are still in memory. With the fix, it gets one.
func TestGhostStatesKeepRecreatedTopicLeaderless(t *testing.T) {
	withAndWithoutFix(t, engine.Fixes{GhostStates: true}, func(t *testing.T, s *simulation, fixed bool) {
		createOrders(s)
		s.killBroker(3) // so that the old states differ from those of a new topic
		s.run()
		s.deleteZnode(model.TopicPath("orders"))
		s.run()

		s.wantSteps("the states of 2 partitions stay in memory")

		createOrders(s)
		wantEqual(t, "the new topic has a state znode", s.exists(model.TopicPartitionStatePath(orders0)), fixed)

		wantEqual(t, "the new topic has a leader", s.engine.View().Leadership(orders0) != nil, fixed)

		if fixed {
			s.wantPartitionState(orders0, model.OnlinePartition)
			wantEqual(t, "state of the replica on broker 1", s.replicaState(orders0, 1), model.OnlineReplica)

			wantEqual(t, "offline partitions", s.engine.View().OfflinePartitionCount, 0)
		}

		wantEqual(t, "the log mentions the fix", s.findStep("are forgotten (--fix ghost-states)") >= 0, fixed)
	})
}

// If a topic's deletion was completed while it was marked as ineligible, the mark
// stays. When a topic of that name is created and deleted again, its deletion can't
// start. With the fix, it can.
func TestGhostStatesKeepRecreatedTopicIneligible(t *testing.T) {
	withAndWithoutFix(t, engine.Fixes{GhostStates: true}, func(t *testing.T, s *simulation, fixed bool) {
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.deletionErrors[2] = model.ErrKafkaStorageError
		s.markForDeletion("orders")
		s.run()

		wantEqual(t, "the old topic is ineligible", s.engine.View().TopicsIneligibleForDeletion.Has("orders"), true)

		s.deleteZnode(model.TopicPath("orders"))
		s.run()
		s.putTopic("orders", []int32{1})
		s.run()

		wantEqual(t, "the new topic is ineligible", s.engine.View().TopicsIneligibleForDeletion.Has("orders"), !fixed)
	})
}

// An event for the znode of a deleted topic can still be in the queue when a topic of the
// same name is created. That event then finds the new topic before the event of its
// creation does, so what is in memory belongs to the new topic. If it were dropped, the
// partition would be created a second time and never come online.
func TestGhostStatesFixKeepsStatesOfNewTopic(t *testing.T) {
	withAndWithoutFix(t, engine.Fixes{GhostStates: true}, func(t *testing.T, s *simulation, fixed bool) {
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.holdResponses = true
		s.markForDeletion("orders")
		s.run()
		s.releaseAllResponses()
		s.world.Push(&model.WatchFired{Path: model.TopicPath("orders"), Kind: model.NodeDataChanged})
		for s.exists(model.DeleteTopicPath("orders")) { // until the topic is deleted, while the other event still waits
			s.runAtMost(1)
		}
		s.putTopic("orders", []int32{2, 1})
		s.run()
		if fixed {
			s.wantPartitionState(orders0, model.OnlinePartition)
		}

		s.checkInvariants("in the end")
	})
}

// If a partition without a state znode is being reassigned, every new
// controller fails. With the fix, it skips that partition and continues with the others.
func TestHalfDeletedTopicStopsFailover(t *testing.T) {
	half := topicAssignment("half", []int32{9, 8})
	half.Partitions[0].Adding = []int32{8}
	for _, fixed := range []bool{false, true} {
		s := newEmptySimulation(t, func(cfg *engine.Config) { cfg.Fix.HalfDeletedTopics = fixed })
		s.createRootZnodes()
		// None of its replicas is live, so its partition never gets a state znode.
		s.putZnode(model.TopicPath("half"), model.EncodeTopic(half))
		s.putTopic("whole", []int32{1})
		s.startBroker(1)
		s.world.Push(&model.Started{Session: s.world.Session})
		wantEqual(t, "the controller becomes idle", s.runAtMost(2000), fixed)

		if !fixed {
			s.wantSteps("no controller can start")
			s.wantNoStep("HALF-DELETED TOPIC")
			continue
		}
		s.wantSteps("HALF-DELETED TOPIC")
		s.wantNoStep("no controller can start")

		s.wantPartitionState(partition0("whole"), model.OnlinePartition)
	}
}

// If a topic znode can't be read, every new controller fails. With the fix, it skips
// the topic and does not change the znode. When somebody repairs the znode, the
// controller reads it.
func TestEmptyTopicZnodeStopsFailover(t *testing.T) {
	for _, fixed := range []bool{false, true} {
		s := newEmptySimulation(t, func(cfg *engine.Config) { cfg.Fix.HalfDeletedTopics = fixed })
		s.createRootZnodes()
		s.putZnode(model.TopicPath("torn"), nil)
		s.putTopic("whole", []int32{1})
		s.startBroker(1)
		s.world.Push(&model.Started{Session: s.world.Session})
		wantEqual(t, "the controller becomes idle", s.runAtMost(2000), fixed)

		if !fixed {
			continue
		}
		data, stat, _ := s.readZnode(model.TopicPath("torn"))
		wantEqual(t, "data of the empty znode", data, nil)
		wantEqual(t, "version of the empty znode", stat.Version, 0)

		s.putTopic("torn", []int32{1})
		s.run()

		s.wantPartitionState(partition0("torn"), model.OnlinePartition)
	}
}
