//go:build real

package control_test

import (
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// controllerID is the id of kstate control if no broker has it.
const controllerID = 1000

// kstate is the controller before the brokers start. The tour must have the same results as
// with Kafka's own controller. At the end, the test copies the cluster of the newest
// release into a lab, and a broker must take over the role at once.
func TestRealControlTour(t *testing.T) { controlTour(t, realkafka.Versions[0]) }

func TestRealControlTourOnOlderReleases(t *testing.T) {
	realkafka.Require(t, realkafka.Versions[1])
	for _, version := range realkafka.Versions[1:] {
		t.Run(version, func(t *testing.T) { controlTour(t, version) })
	}
}

func controlTour(t *testing.T, version string) {
	c := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{Hold: true})
	r := realtest.TakeControl(t, c)
	r.Says(time.Minute, "is the controller, epoch 1")
	c.StartAll()
	golden := realkafka.Golden(t, version)
	diffs := realkafka.Compare(golden, realkafka.Run(t, c, realkafka.Tour(),
		realkafka.RunOptions{OutsideController: controllerID, Transitions: realkafka.FollowLogs(r.Log)}))
	for _, d := range diffs {
		t.Error(d)
	}
	t.Logf("%d of %d steps as recorded", len(golden)-len(diffs), len(golden))
	if version == realkafka.Versions[0] {
		tryOnAFork(t, c)
	}
	began := time.Now()
	r.Signal(syscall.SIGTERM)
	if err := r.Ends(); err != nil {
		t.Errorf("kstate control ended with %v", err)
	}
	realtest.AwaitController(t, c, func(id int32) bool { return id == 1 || id == 2 })
	t.Logf("a broker had the role %v after SIGTERM", time.Since(began).Round(10*time.Millisecond))
}
