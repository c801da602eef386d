package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
)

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
			check(t, newSimulation(t, func(c *engine.Config) { c.Fix = m }, 1, 2, 3), m == fix)
		})
	}
}

// If a topic is deleted from outside and created again, it gets no leader, because
// its old states are still in memory. With the fix, it gets one.
func TestGhostStates(t *testing.T) {
	withAndWithoutFix(t, engine.Fixes{GhostStates: true}, func(t *testing.T, s *simulation, fixed bool) {
		createOrders(s)
		s.killBroker(3) // so that the old states differ from those of a new topic
		s.run()
		s.deleteZnode(model.TopicPath("orders"))
		s.run()
		if !s.hasStep("the states of 2 partitions stay in memory", 0) {
			t.Error("the outside deletion is not said")
		}
		createOrders(s)
		if has := s.exists(model.TopicPartitionStatePath(orders0)); has != fixed {
			t.Fatalf("orders-0 has a state znode: %t", has)
		}
		p := s.engine.View().Partition(orders0)
		if (p.Leadership != nil) != fixed {
			t.Errorf("leadership %v", p.Leadership)
		}
		if r, _ := p.Replica(1); fixed && (p.State != model.OnlinePartition || r.State != model.OnlineReplica) {
			t.Errorf("partition in %s, replica in %s", p.State, r.State)
		}
		if n := s.engine.View().OfflinePartitionCount; fixed && n != 0 {
			t.Errorf("%d partitions count as offline", n)
		}
		if fixed != s.hasStep("are forgotten (--fix ghost-states)", 0) {
			t.Error("the log does not say what the fix did, or says it without the fix")
		}
	})
}

// If a topic's deletion was completed while it was marked as ineligible, the mark
// stays. When a topic of that name is created and deleted again, its deletion can't
// start. With the fix, it can.
func TestGhostMarks(t *testing.T) {
	withAndWithoutFix(t, engine.Fixes{GhostStates: true}, func(t *testing.T, s *simulation, fixed bool) {
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.deletionErrors[2] = model.ErrKafkaStorageError
		s.markForDeletion("orders")
		s.run()
		if !s.engine.View().TopicsIneligibleForDeletion.Has("orders") {
			t.Fatal("a failed deletion does not mark the topic")
		}
		s.deleteZnode(model.TopicPath("orders"))
		s.run()
		s.putTopic("orders", []int32{1})
		s.run()
		if has := s.engine.View().TopicsIneligibleForDeletion.Has("orders"); has == fixed {
			t.Errorf("the new topic is marked: %t", has)
		}
	})
}

// An event for the znode of a deleted topic can still be in the queue when a topic of the
// same name is created. That event then finds the new topic before the event of its
// creation does, so what is in memory belongs to the new topic. If it were dropped, the
// partition would be created a second time and never come online. Seed 30192 of the
// simulation has found this.
func TestGhostsAreNotTheStatesOfATopicThatLives(t *testing.T) {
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
		p := s.engine.View().Partition(orders0)
		if fixed && (p == nil || p.State != model.OnlinePartition) {
			t.Errorf("the partition is %+v", p)
		}
		s.checkInvariants("in the end")
	})
}

// If a partition without a state znode is being reassigned, every new
// controller fails. With the fix, it skips that partition and continues with the others.
func TestHalfDeletedTopics(t *testing.T) {
	half := topicAssignment("half", []int32{9, 1})
	half.Partitions[0].Adding = []int32{1}
	for _, fixed := range []bool{false, true} {
		s := newEmptySimulation(t, func(c *engine.Config) { c.Fix.HalfDeletedTopics = fixed })
		for _, p := range model.PersistentPaths() {
			s.putZnode(p, nil)
		}
		// None of its replicas is live, so its partition never gets a state znode.
		half.Partitions[0].Replicas, half.Partitions[0].Adding = []int32{9, 8}, []int32{8}
		s.putZnode(model.TopicPath("half"), model.EncodeTopic(half))
		s.putTopic("whole", []int32{1})
		s.startBroker(1)
		s.world.Push(&model.Started{Session: s.world.Session})
		if rests := s.runAtMost(2000); rests != fixed {
			t.Fatalf("fixed %t: it comes to rest: %t", fixed, rests)
		}
		if fixed != s.hasStep("HALF-DELETED TOPIC", 0) || fixed == s.hasStep("no controller can start", 0) {
			t.Errorf("fixed %t: it is not said", fixed)
		}
		if p := s.engine.View().Partition(partition0("whole")); fixed && (p == nil || p.State != model.OnlinePartition) {
			t.Error("the other topic is not online")
		}
	}
}

// If a topic znode can't be read, every new controller fails. With the fix, it skips
// the topic and does not change the znode. When somebody repairs the znode, the
// controller reads it.
func TestUnreadableTopics(t *testing.T) {
	for _, fixed := range []bool{false, true} {
		s := newEmptySimulation(t, func(c *engine.Config) { c.Fix.HalfDeletedTopics = fixed })
		for _, p := range model.PersistentPaths() {
			s.putZnode(p, nil)
		}
		s.putZnode(model.TopicPath("torn"), nil)
		s.putTopic("whole", []int32{1})
		s.startBroker(1)
		s.world.Push(&model.Started{Session: s.world.Session})
		if rests := s.runAtMost(2000); rests != fixed {
			t.Fatalf("fixed %t: it comes to rest: %t", fixed, rests)
		}
		if !fixed {
			continue
		}
		if data, stat, _ := s.readZnode(model.TopicPath("torn")); data != nil || stat.Version != 0 {
			t.Errorf("the torn znode was written: %q, version %d", data, stat.Version)
		}
		s.putTopic("torn", []int32{1})
		s.run()
		if p := s.engine.View().Partition(partition0("torn")); p == nil || p.State != model.OnlinePartition {
			t.Error("the topic is not taken in once its znode was written")
		}
	}
}
