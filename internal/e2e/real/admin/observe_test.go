//go:build real

package admin_test

import (
	"slices"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// The "tour" (realkafka.Tour) is a script of broker failures, deletions, elections and a
// reassignment. Its golden recording holds the znodes and state transitions that Kafka's own
// controller produced at each step.

// This test runs the tour under Kafka's controller while kstate watches. The dashboard must keep up
// with ZooKeeper, and both "kstate state" and "kstate observe" must match the recording after each
// step.
func TestRealObserveAndStateBesideKafka(t *testing.T) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Debuggable: true})
	golden := realkafka.Golden(t, "3.9.2")
	observers := startObservers(t, cluster)

	fromState, fromObserve := runObservedTour(t, cluster, observers)

	checkObserveMatchesRecording(t, fromObserve, golden)
	for _, line := range observers.headless.UnmarkedInferences() {
		t.Errorf("not marked as inferred: %s", line)
	}
	checkStateMatchesRecording(t, fromState, golden)

	// Starting a cluster is slow, so the tests in observe_controller_test.go and changes_test.go reuse it.
	checkUnresponsiveController(t, cluster, observers.dashboard, observers.headless)
	checkControllerShutdown(t, cluster, observers.headless)
	observers.headless.Stop()
	checkAdminChanges(t, cluster)
}

// tourObservers are the three ways in which kstate watches the cluster.
type tourObservers struct {
	watcher   *realtest.Watcher          // through the Go API
	dashboard *clitest.Pane              // in a terminal
	headless  *clitest.RedirectedCommand // prints the state transitions that it infers
}

func startObservers(t *testing.T, cluster *realkafka.Cluster) tourObservers {
	const sessionTimeout = 6 * time.Second
	watcher := realtest.Watch(t, cluster.Connect(), sessionTimeout)
	dashboard := clitest.OpenPane(t, 160, 50, "observe", "--zookeeper", cluster.Connect())
	watcher.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
	dashboard.AwaitHome()
	dashboard.Await(clitest.Timeout, "the dashboard",
		clitest.ContainsAll("OBSERVE", "READ-ONLY", "connected", "State machines", "Deletion queue"))

	headless := clitest.StartRedirected(t, "observe", "--headless", "--zookeeper", cluster.Connect(),
		"--state-change-log", "-")
	headless.AwaitStderr(clitest.Timeout, "kstate is following the controller")
	return tourObservers{watcher: watcher, dashboard: dashboard, headless: headless}
}

// runObservedTour runs the tour, and records what "kstate state" and "kstate observe" report after each
// step. Meanwhile, a screenChecker compares the watcher and the dashboard with ZooKeeper.
func runObservedTour(
	t *testing.T, cluster *realkafka.Cluster, observers tourObservers,
) (fromState, fromObserve realkafka.Recording) {
	checker := startScreenChecker(t, cluster, observers.watcher, observers.dashboard)
	record := func(_ int, actual realkafka.Step) {
		checker.waitUntilCaughtUp()

		reported := runKstateState(t, cluster)
		reported.Name = actual.Name
		fromState = append(fromState, reported)

		// The observer contributes only the transitions. It gets some time to print those that Kafka logged.
		observed := actual
		observed.Transitions = observers.headless.Transitions(actual.Transitions)
		fromObserve = append(fromObserve, observed)
	}

	realkafka.Run(t, cluster, realkafka.Tour(), realkafka.RunOptions{After: record})
	checker.stopAndReport()
	return fromState, fromObserve
}

// checkObserveMatchesRecording lets one step differ, because an observer can miss some transitions
// (see docs/fidelity.md).
func checkObserveMatchesRecording(t *testing.T, got, golden realkafka.Recording) {
	diffs := realkafka.Compare(golden, got)
	for _, diff := range diffs {
		t.Logf("kstate observe differs from the recording: %v", diff)
	}
	if len(diffs) > 1 {
		t.Errorf("kstate observe differs in %d of %d steps, want at most 1", len(diffs), len(golden))
	}
	t.Logf("kstate observe: %d of %d steps as recorded", len(golden)-len(diffs), len(golden))
}

// checkStateMatchesRecording ignores the transitions and the pending admin requests, which
// "kstate state" doesn't show.
func checkStateMatchesRecording(t *testing.T, got, golden realkafka.Recording) {
	want := slices.Clone(golden)
	for i := range want {
		want[i].Transitions = nil
		want[i].Reassign = nil
		want[i].Preferred = nil
	}

	diffs := realkafka.Compare(want, got)
	for _, diff := range diffs {
		t.Errorf("kstate state differs from the recording: %v", diff)
	}
	t.Logf("kstate state: %d of %d steps as recorded", len(want)-len(diffs), len(want))
}
