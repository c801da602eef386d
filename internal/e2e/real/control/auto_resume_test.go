//go:build real

package control_test

import (
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// When a request that the operator is stepping is complete, the controller must resume by itself,
// so that clients don't have to wait for the pause to time out.
func TestRealControlResumesWhenSteppedRequestEnds(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	kept := op.createTopicWithProducer("kept", []int32{1, 2, 3})
	for _, topic := range []string{"doomed", "first", "second"} {
		cluster.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	}
	op.reorderReplicas("kept", "3,1,2")

	// A key that is held down must not take the step that erases the logs.
	op.takeOverAndStepDeletion("doomed")
	op.stepUpToLogErasure()
	op.holdStepKeyFor(2 * time.Second)
	if got := op.countLogsOnDisk("doomed"); got != 3 {
		t.Fatalf("got %d logs after holding the key down, want 3", got)
	}

	// Nor may it start a new pause when the deletion has ended. Looking at the past doesn't either.
	op.takeStep()
	op.holdStepKeyUntilRequestEnds()
	op.holdStepKeyFor(time.Second)
	op.press("Space").waitFor("key ignored", "RUNNING", "doomed was deleted")
	op.press(keyLookBack).waitFor("PAST")
	op.press(keyPresent).waitFor("RUNNING")
	checkCreatesTopicWithoutDelay(op, "after-deletion")

	// The controller also resumes after a stepped election.
	op.requestSteppedPreferredElection().waitFor("Elect broker 3 for kept")
	op.holdStepKeyUntilRequestEnds()
	checkCreatesTopicWithoutDelay(op, "after-election")

	checkStaysPausedForSecondDeletion(op)
	kept.checkNothingLost()
}

// checkCreatesTopicWithoutDelay checks that a client can create a topic without a pause having to
// time out first.
func checkCreatesTopicWithoutDelay(op *operator, topic string) {
	op.t.Helper()
	op.waitUntilIdle("RUNNING")

	start := time.Now()
	op.cluster.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	op.t.Logf("creating %s took %v", topic, time.Since(start))

	screen := op.waitUntilIdle("RUNNING")
	checkLacks(op.t, "the screen after creating "+topic, screen, "timed out")
	checkLacks(op.t, "the screen after creating "+topic, screen, "without a")
}

// checkStaysPausedForSecondDeletion steps two overlapping deletions. The end of the first must not
// resume the controller, which would run the second unattended.
func checkStaysPausedForSecondDeletion(op *operator) {
	// Step the first deletion past the erasure of its logs.
	op.press("1") // the Home view
	op.requestSteppedDeletion("first").waitFor("no client impact yet")
	op.stepUpToLogErasure()
	op.takeStep()
	op.waitFor("Record that")

	// Request the second, and step until the first is complete.
	op.requestSteppedDeletion("second")
	wait.For(op.t, "the second request", func() bool { return op.isMarkedForDeletion("second") })
	op.Await(clitest.Timeout, "the end of the first deletion", func(string) bool {
		op.Keys(keyStep)
		return !op.isMarkedForDeletion("first")
	})

	op.waitUntilIdle("PAUSED")
	if !op.isMarkedForDeletion("second") {
		op.t.Error("the second deletion has ended, want it still pending")
	}
	op.checkLogsOnDisk("second", 3)
}
