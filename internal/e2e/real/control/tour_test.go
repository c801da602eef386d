//go:build real

package control_test

import (
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// The "tour" (realkafka.Tour) is a script of broker failures, deletions, elections and a
// reassignment. With kstate as the controller, each step must leave the same znodes and state
// transitions as were recorded with Kafka's own controller.

func TestRealControlTour(t *testing.T) { testTour(t, realkafka.Versions[0]) }

func TestRealControlTourOnOlderReleases(t *testing.T) {
	realkafka.Require(t, realkafka.Versions[1]) // skips the whole test if Kafka is unavailable
	for _, version := range realkafka.Versions[1:] {
		t.Run(version, func(t *testing.T) { testTour(t, version) })
	}
}

func testTour(t *testing.T, version string) {
	// kstate becomes the controller before the brokers start.
	cluster := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{NoAutoStart: true})
	kstate := realtest.TakeControl(t, cluster)
	kstate.AwaitStderr(time.Minute, "is the controller, epoch 1")
	cluster.StartAll()

	want := realkafka.Golden(t, version)
	got := realkafka.Run(t, cluster, realkafka.Tour(), realkafka.RunOptions{
		OutsideController: kstateBrokerID,
		Transitions:       realkafka.FollowLogs(kstate.Log),
	})
	diffs := realkafka.Compare(want, got)
	for _, diff := range diffs {
		t.Error(diff)
	}
	t.Logf("%d of %d steps as recorded", len(want)-len(diffs), len(want))

	if version == realkafka.Versions[0] {
		checkForkLeavesClusterUntouched(t, cluster)
	}

	// When kstate exits, one of the live brokers must take over. The tour has left broker 3 down.
	start := time.Now()
	kstate.Signal(syscall.SIGTERM)
	if err := kstate.Wait(); err != nil {
		t.Errorf("kstate control ended with %v, want success", err)
	}
	realtest.AwaitController(t, cluster, func(id int32) bool { return id == 1 || id == 2 })
	t.Logf("a broker had the role %v after SIGTERM", time.Since(start).Round(10*time.Millisecond))
}
