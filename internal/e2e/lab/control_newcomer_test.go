package lab_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// A broker restarts while kstate, as the controller, is paused at a random step of a topic deletion.
// The broker must cache the same partitions as the other brokers, both during the pause and however
// the deletion ends.
func TestBrokerStartedDuringPauseGetsSameMetadata(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			testRestartDuringDeletion(t, rand.New(rand.NewPCG(seed, 0)))
		})
	}
}

func testRestartDuringDeletion(t *testing.T, random *rand.Rand) {
	const brokers = 4
	cluster := startLabWith(t, lab.Options{Brokers: brokers, Topics: []model.CreateTopic{
		{Topic: "orders", Partitions: 1, ReplicationFactor: 2},
		{Topic: "unrelated", Partitions: 1, ReplicationFactor: brokers},
	}})
	cluster.AwaitOnline(2, 2+brokers) // partitions and replicas

	id := 1 + random.Int32N(brokers)
	restarted := cluster.broker(id)
	other := cluster.broker(1 + id%brokers)
	haveSamePartitions := func() bool { return slices.Equal(restarted.Snapshot().Cached, other.Snapshot().Cached) }

	runPausedDeletion(t, cluster, func(dash dashboard) {
		for range random.IntN(3) {
			dash.step(dash.waitForPausedStep(), model.PhaseGrain)
		}
		killAndExpire(cluster.store(), restarted)
		if err := restarted.Start(t.Context()); err != nil {
			t.Fatal(err)
		}

		// During the pause, the broker gets metadata, but no replicas.
		wait.For(t, "the same metadata during the pause", haveSamePartitions)
		got := restarted.Snapshot()
		if len(got.Hosted) > 0 {
			t.Errorf("the restarted broker hosts %v, want no replicas", got.Hosted)
		}
		if want := other.Snapshot().Alive; !slices.Equal(got.Alive, want) {
			t.Errorf("the restarted broker knows the brokers %v, want %v", got.Alive, want)
		}

		endDeletionAtRandom(dash, random)
	})

	topicExists := znodeExists(cluster.store(), model.TopicPath("orders"))
	wait.For(t, "the same metadata as in ZooKeeper", func() bool {
		topicCached := slices.Contains(restarted.Snapshot().Cached, model.TP("orders", 0))
		return haveSamePartitions() && topicCached == topicExists
	})
}

// endDeletionAtRandom abandons the paused deletion, completes it, or leaves it for kstate's exit.
func endDeletionAtRandom(dash dashboard, random *rand.Rand) {
	outdated := dash.waitForPausedStep().Outdated != nil // the restart has invalidated the paused step
	choice := random.IntN(4)
	switch {
	case choice == 0:
		return
	case choice == 1 || outdated:
		dash.Do(model.DropStep{})
	default:
		dash.Do(model.Continue{})
	}
	dash.waitFor("the end of the deletion", func(f *model.Frame) bool { return f.Outcome.Done })
}
