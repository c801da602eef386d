package lab_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A broker restarts at some step of a deletion. During the pause and after any ending, it tells clients the same
// partitions as the other brokers.
func TestABrokerThatStartsDuringAPauseHasTheOthersMetadata(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			restartDuringDeletion(t, rand.New(rand.NewPCG(seed, 0)))
		})
	}
}

func restartDuringDeletion(t *testing.T, random *rand.Rand) {
	const brokers = 4
	l := labtest.Start(t, lab.Options{Brokers: brokers, Topics: []model.CreateTopic{
		{Topic: "orders", Partitions: 1, ReplicationFactor: 2},
		{Topic: "unrelated", Partitions: 1, ReplicationFactor: brokers},
	}})
	l.Online(2, 2+brokers)
	id := 1 + random.Int32N(brokers)
	newcomer := l.Cluster().Cluster().Broker(id)
	other := l.Cluster().Cluster().Broker(1 + id%brokers)
	agree := func() bool { return slices.Equal(newcomer.Snapshot().Cached, other.Snapshot().Cached) }

	afterSteppedDeletion(t, l, func(d controlDesk) {
		for range random.IntN(3) {
			d.stepPhase()
		}
		session := newcomer.SessionID()
		newcomer.Kill()
		l.Cluster().Store().Expire(session)
		if err := newcomer.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		wait.For(t, "the same metadata during the pause", agree)
		if s := newcomer.Snapshot(); len(s.Hosted) > 0 || !slices.Equal(s.Alive, other.Snapshot().Alive) {
			t.Errorf("the broker hosts %v, and knows the brokers %v", s.Hosted, s.Alive)
		}

		isOutdated := d.held().Outdated != nil
		switch ending := random.IntN(4); {
		case ending == 0:
			return // kstate quits
		case ending == 1 || isOutdated:
			d.Do(model.DropStep{})
		default:
			d.Do(model.Continue{})
		}
		d.await("the end of the deletion", func(f *model.Frame) bool { return f.Outcome.Done })
	})

	_, topic := l.Cluster().Store().Exists(model.TopicPath("orders"))
	wait.For(t, "the same metadata as in ZooKeeper", func() bool {
		isCached := slices.Contains(newcomer.Snapshot().Cached, model.TP("orders", 0))
		return agree() && isCached == (topic == server.OK)
	})
}

// held waits until the controller is paused at a step.
func (d controlDesk) held() *model.Frame {
	d.Do(model.KeepPaused{})
	return d.await("a held step", func(f *model.Frame) bool { return f.Run == model.Paused && f.At != nil })
}

func (d controlDesk) stepPhase() {
	from := d.held().Position
	d.Do(model.StepBy{Grain: model.PhaseGrain, Position: from})
	d.await("the next phase", func(f *model.Frame) bool { return f.Run == model.Paused && f.Position > from })
}
