package lab_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A dead broker starts while kstate, as the controller, is paused at a random step of deleting the topic
// orders. The broker must cache the same partitions as the other brokers, both during the pause and
// however the deletion ends.
func TestBrokerStartedDuringPauseGetsSameMetadata(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		tc := randomRestartCase(seed)
		t.Run(fmt.Sprintf("seed %d %+v", seed, tc), func(t *testing.T) {
			t.Parallel()
			testRestartDuringDeletion(t, tc)
		})
	}
}

const restartCaseBrokers = 4

type restartCase struct {
	brokerID    int32 // the broker that restarts
	phasesTaken int   // how far the deletion gets before the restart
	ending      deletionEnding
}

// A deletionEnding is what the operator does with the paused deletion after the restart.
type deletionEnding string

const (
	quitWhilePaused  deletionEnding = "quit"
	abandonDeletion  deletionEnding = "abandon"
	completeDeletion deletionEnding = "complete"
)

func randomRestartCase(seed uint64) restartCase {
	random := rand.New(rand.NewPCG(seed, 0))
	endings := []deletionEnding{quitWhilePaused, abandonDeletion, completeDeletion, completeDeletion} // half complete
	return restartCase{
		brokerID:    1 + random.Int32N(restartCaseBrokers),
		phasesTaken: random.IntN(3),
		ending:      endings[random.IntN(len(endings))],
	}
}

func testRestartDuringDeletion(t *testing.T, tc restartCase) {
	orders := command.CreateTopic{Topic: "orders", Partitions: 1, ReplicationFactor: 2}
	unrelated := command.CreateTopic{Topic: "unrelated", Partitions: 1, ReplicationFactor: restartCaseBrokers}
	cluster := startLabWith(t, lab.Options{
		Brokers: restartCaseBrokers,
		Topics:  []command.CreateTopic{orders, unrelated},
	})
	const partitions, replicas = 2, 6 // of both topics together
	cluster.AwaitOnline(partitions, replicas)

	restarted := cluster.broker(tc.brokerID)
	neighbor := cluster.broker(tc.brokerID%restartCaseBrokers + 1) // the next ID, wrapping around

	// A death during the pause would end it.
	killAndExpire(cluster.store(), restarted)
	wait.For(t, "the others to hear of the death", func() bool { return !slices.Contains(neighbor.Snapshot().Alive, tc.brokerID) })

	// kstate takes over as the controller, and pauses at the start of deleting orders. It quits when this
	// function returns.
	runPausedDeletion(t, cluster, func(dash dashboard) {
		for range tc.phasesTaken {
			dash.step(dash.waitForPausedStep(), model.TransitionRunGrain)
		}
		if err := restarted.Start(t.Context()); err != nil {
			t.Fatal(err)
		}

		checkMetadataButNoReplicas(t, restarted, neighbor)

		endPausedDeletion(dash, tc.ending)
	})

	// Whether or not the topic has survived, the caches must agree with each other and with ZooKeeper.
	topicExists := znodeExists(cluster.store(), znode.TopicPath("orders"))
	wait.For(t, "the same metadata as in ZooKeeper", func() bool {
		topicCached := slices.Contains(restarted.Snapshot().Cached, model.TP("orders", 0))
		return cacheSamePartitions(restarted, neighbor) && topicCached == topicExists
	})
}

func cacheSamePartitions(a, b *broker.Broker) bool {
	return slices.Equal(a.Snapshot().Cached, b.Snapshot().Cached)
}

// checkMetadataButNoReplicas checks that a broker that restarted during the pause gets the same metadata
// as its neighbor, but is given no replicas.
func checkMetadataButNoReplicas(t *testing.T, restarted, neighbor *broker.Broker) {
	wait.For(t, "the same metadata during the pause", func() bool { return cacheSamePartitions(restarted, neighbor) })
	got := restarted.Snapshot()
	if len(got.Hosted) > 0 {
		t.Errorf("the restarted broker hosts %v, want no replicas", got.Hosted)
	}
	if unknown := model.Without(neighbor.Snapshot().Alive, got.Alive); len(unknown) > 0 {
		t.Errorf("the restarted broker knows the brokers %v, want %v among them", got.Alive, unknown)
	}
}

// endPausedDeletion completes or abandons the deletion, or leaves it paused for kstate to quit.
func endPausedDeletion(dash dashboard, ending deletionEnding) {
	// If the restart has invalidated the paused step, the deletion is abandoned instead of completed.
	stepIsValid := dash.waitForPausedStep().Pause.Outdated == nil
	if ending == quitWhilePaused {
		return
	}

	if ending == completeDeletion && stepIsValid {
		dash.Submit(command.WithoutReply(command.Continue{}))
	} else {
		dash.Submit(command.WithoutReply(command.DropStep{}))
	}
	dash.waitFor("the end of the deletion", func(f *frame.Frame) bool { return f.Outcome.Done })
}
