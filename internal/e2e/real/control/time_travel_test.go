//go:build real

package control_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// These tests move through a controller's past in the dashboard, and fork it into a simulated copy.
// press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts (see
// dashboard_test.go). The screen's header has its mode: RUNNING, PAUSED, PAST, REPLAY or COPY.

// The size of the terminal in these tests.
const timeTravelWidth, timeTravelHeight = 160, 50

// A deletion hangs on a dead broker. The replay of its journal must lead back to the cause, and a
// fork must show that starting the broker would complete the deletion.
func TestRealHangIsReplayedAndForked(t *testing.T) {
	journal := recordHangingDeletion(t)

	history := clitest.Kstate(t, "history", "partition", "orders-2", journal)
	if history.Code != clitest.ExitOK {
		t.Errorf("kstate history: got exit code %d, want 0\n%s", history.Code, history.Err)
	}
	checkContains(t, "the history of orders-2", history.Out, "the controller  leader 3 -> 1")

	replay := openDashboard(t, timeTravelWidth, timeTravelHeight, "replay", journal,
		"--break", "state=ReplicaDeletionIneligible partition=orders-0", "--break", `"link down broker 3"`)
	replay.waitFor("REPLAY", "the deletion of orders is waiting for broker 3")

	// Jump back and forth between the breakpoints.
	replay.press(keyPreviousStop).waitFor("next: Mark 3 replicas on broker 3 ineligible")
	replay.press(keyPreviousStop).waitFor("next: Link down broker 3")
	replay.press(keyNextStop).waitFor("next: Mark 3 replicas on broker 3 ineligible")

	// Fork there, apply the suggested fix, and compare the copy with the original.
	replay.press(keyFork).waitFor("COPY", "paused before the same step")
	replay.press(keyResume).waitFor("RUNNING", "f start broker 3")
	replay.StopTyping()
	replay.press(keyFix).waitFor("Fix")
	replay.press(keyYes).waitFor("0 topics")
	replay.press(keyCompareFork).waitFor("is being deleted", "does not exist") // in the original, in the copy
}

// recordHangingDeletion runs kstate as the controller while "orders" is deleted with broker 3 dead.
// It returns the path of the journal.
func recordHangingDeletion(t *testing.T) string {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		NoAutoStart: true, // the brokers start after kstate
	})
	journal := filepath.Join(t.TempDir(), "journal")
	kstate := realtest.TakeControl(t, cluster, "--journal", journal)
	kstate.AwaitStderr(time.Minute, "is the controller, epoch 1")
	cluster.StartAll()

	const allReplicas, replicasOnBroker3 = 9, 3
	waitForTransitions := func(count int, transition string) {
		t.Helper()
		wait.For(t, transition, func() bool {
			log, _ := os.ReadFile(kstate.Log)
			return strings.Count(string(log), transition) >= count
		})
	}
	cluster.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	waitForTransitions(allReplicas, "to OnlineReplica")
	cluster.KillBroker(3)
	waitForTransitions(replicasOnBroker3, "to OfflineReplica")
	cluster.Put("/admin/delete_topics/orders", "")
	waitForTransitions(replicasOnBroker3, "from ReplicaDeletionIneligible to OfflineReplica")

	kstate.Signal(syscall.SIGTERM)
	if err := kstate.Wait(); err != nil {
		t.Fatal(err)
	}
	return journal
}

// A deletion on real brokers stops at a breakpoint, is stepped in both directions, and ends in slow
// motion.
func TestRealDeletionIsSteppedOnTheScreen(t *testing.T) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		NoAutoStart: true, // the brokers start after kstate
	})
	op := newOperator(t, cluster)
	op.startKstate(timeTravelWidth, timeTravelHeight, "--take-over",
		pauseTimeoutFlag, "120", "--break", "state=NonExistentPartition partition=orders-0")
	op.waitFor("kstate epoch")
	cluster.StartAll()
	cluster.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	op.waitFor("3 partitions", "No problems found")

	op.markForDeletion("orders")
	op.waitFor("PAUSED", "stopped at breakpoint 1")
	op.press(keyStepView).waitFor("0 of 9", "Remove 3 partitions") // the replicas deleted so far, and the next step

	// Take a step, and look back at it.
	op.takeStep()
	op.waitFor("PAUSED", "Take 9 replicas on brokers 1, 2 and 3 offline")
	op.press(keyLookBack).waitFor("PAST", "Remove 3 partitions")

	// Fork the past, let the copy finish the deletion, and return to the present.
	op.press(keyFork).waitFor("COPY", "paused before the same step; press F", "the real controller is paused")
	op.press(keyResume).waitFor("COPY", "0 topics")
	op.press(keyDiscardFork).waitFor("PAST")
	op.press(keyPresent).waitFor("PAUSED")

	// Finish the real deletion at 20 steps per second.
	op.StopTyping()
	op.press(keySlower).waitFor("PAUSED 20/s")
	op.press(keyResume).waitFor("RUNNING 20/s", "orders was deleted")

	// With a smaller step size, looking back shows a single replica's transition.
	op.press(keyStepSize)
	op.press(keyLookBack).waitFor("PAST", "Remove replica orders-")
}
