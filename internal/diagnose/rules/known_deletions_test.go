package rules

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Broker 2 dies before each step of a deletion in turn. The engine then shows whether the deletion needed it.
func TestUnblockedDeletionsAreThoseThatFinish(t *testing.T) {
	outcomes := map[bool]int{}
	for _, answer := range []model.KafkaError{model.ErrNone, model.ErrUnknownServerError} {
		for steps := 1; ; steps++ {
			b := newBench(t, 1, 2, 3)
			b.create("t", 1, 2, 3)
			b.answers[2] = answer
			b.put(model.DeleteTopicPath("t"), nil)
			var last model.Step
			for range steps {
				last, _ = b.world.TakeStep(b.engine)
			}
			if last == nil || b.peek(model.TopicPath("t")).Missing {
				break
			}
			b.store.Expire(b.sessions[2])
			unblocked := len(BlockersOf(b.znodesOfDeletion(), b.frame(), nil)["t"].list) == 0
			b.run()
			if finished := b.peek(model.DeleteTopicPath("t")).Missing; finished != unblocked {
				t.Errorf("answer %v, death after %v: unblocked %t, but finished %t", answer, last, unblocked, finished)
			}
			outcomes[unblocked]++
		}
	}
	if len(outcomes) != 2 {
		t.Errorf("only one outcome: %v", outcomes)
	}
}

func (b *bench) znodesOfDeletion() *state.Cluster {
	s := state.NewCluster(state.DefaultConfig())
	for id := range b.sessions {
		s.Apply(b.peek(model.BrokerIDPath(id)))
	}
	s.Apply(b.peek(model.TopicPath("t")))
	s.Apply(b.peek(model.DeleteTopicPath("t")))
	return s
}

// frame shows the controller after all that is on its way has reached its queue.
func (b *bench) frame() *model.Frame {
	for in, ok := b.world.Next(); ok; in, ok = b.world.Next() {
		b.engine.Accept(in)
	}
	m := b.memory()
	f := &model.Frame{View: m.View, Controller: m.Controller}
	f.Event = b.engine.Current()
	f.Queue, f.QueueLen = b.engine.Queue(100)
	return f
}

func TestAnUnblockedDeletionStillWaitsForAFailedLogDirectory(t *testing.T) {
	b := newBench(t, 1, 2, 3)
	b.create("t", 1, 2, 3)
	b.silent[2] = true
	b.delete("t")
	b.kill(3)
	failed := []model.PartitionError{{TopicPartition: model.TP("t", 0), Error: model.ErrKafkaStorageError}}
	b.world.Push(&model.Responded{Broker: 2, Request: &model.LeaderAndIsrRequest{}, Response: model.ControlResponse{Partitions: failed}})
	b.run()
	c := b.cluster().WithBlockers(BlockersOf(b.znodesOfDeletion(), b.frame(), nil))
	if e := explain(t, c, model.TopicSubject, "t"); !slices.Equal(e.BlockedBy, []string{logDirRoot(2)}) {
		t.Errorf("blocked by %v: %s", e.BlockedBy, e.Answer)
	}
}

func TestStartingTheBrokerOfAWithdrawnDeletionCostsItsRecords(t *testing.T) {
	b := newBench(t, 1, 2, 3)
	b.create("t", 1, 2, 3)
	b.kill(3)
	b.delete("t")
	s := b.znodesOfDeletion()
	s.Apply(model.Znode{Path: model.DeleteTopicPath("t"), Missing: true})
	state := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{3}}}
	s.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)), Data: model.EncodePartitionState(state)}) // as in any outage
	c := OfCluster(s).WithBlockers(BlockersOf(s, b.frame(), nil))
	if p := c.bringBack([]int32{3}); c.withCostOfQueuedDeletions(p).harm < model.LosesRecords {
		t.Errorf("%s is harmless", p.Words())
	}
}

func TestDeletionIsNotStuckWhileItsBrokerRegisters(t *testing.T) {
	b := newBench(t, 1, 2, 3)
	b.create("t", 1, 2, 3)
	registration := b.peek(model.BrokerIDPath(3))
	b.kill(3)
	b.delete("t")
	s := b.znodesOfDeletion()
	blocked := BlockersOf(s, b.frame(), nil)
	s.Apply(registration)
	if list := BlockersOf(s, b.frame(), blocked)["t"].list; len(blocked["t"].list) != 1 || len(list) > 0 {
		t.Errorf("blocked by %v, and then by %v", blocked["t"].list, list)
	}
}

func TestRequestOfUnknownAgeIsNotOverdue(t *testing.T) {
	const anHour = 3_600_000
	for created, want := range map[int64]int{0: 0, 1: 1} {
		s := newBench(t, 1, 2).znodesOfDeletion()
		s.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{"0":[2]},"removing_replicas":{"0":[1]}}`)})
		s.Apply(model.Znode{Path: model.DeleteTopicPath("t"), Stat: model.Stat{Ctime: created}})
		if list := OfCluster(s).blockersOnceBegun("t", anHour); len(list) != want {
			t.Errorf("created at %d: %v", created, list)
		}
	}
}
