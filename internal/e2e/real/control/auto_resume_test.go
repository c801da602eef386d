//go:build real

package control_test

import (
	"strings"
	"testing"
	"time"
)

// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

// When a request that the operator is stepping is complete, the controller must resume by itself,
// so that clients don't have to wait for the pause to time out.
func TestRealControlResumesWhenSteppedRequestEnds(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	kept := op.createTopicWithProducer("kept", []int32{1, 2, 3})
	for _, topic := range []string{"doomed", "first", "second"} {
		cluster.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	}
	op.reorderReplicas("kept", "3,1,2") // broker 1 still leads, but broker 3 is preferred
	op.takeOverAndStepDeletion("doomed")

	testHeldKeyDoesNotEraseLogs(op, "doomed")
	testResumesAfterDeletion(op, "doomed")
	testResumesAfterElection(op, "kept")
	testStaysPausedForSecondDeletion(op, "first", "second")

	kept.checkNothingLost()
}

// testHeldKeyDoesNotEraseLogs leaves a stepped deletion at the question about its logs.
func testHeldKeyDoesNotEraseLogs(op *operator, topic string) {
	op.stepUpToNoWayBack()
	op.holdStepKeyFor(2 * time.Second)
	for range 3 { // the same key on a link that stalls
		op.pressSlowly(keyStep)
	}

	if got := op.countLogsOnDisk(topic); got != 3 || op.isMarkedForDeletion(topic) {
		op.t.Fatalf("got %d logs after holding the key down, want 3 and no marker", got)
	}
}

// testResumesAfterDeletion steps that deletion to its end.
func testResumesAfterDeletion(op *operator, topic string) {
	op.pressSlowly(keyFinishDeletion)
	op.holdStepKeyUntilRequestEnds()

	// Keys that were still meant for the deletion must not start a new pause.
	op.holdStepKeyFor(time.Second)
	op.press(keyResume).waitFor("key ignored", "RUNNING", topic+" was deleted")

	// Nor may a look at the past.
	op.press(keyLookBack).waitFor("PAST")
	op.press(keyPresent).waitFor("RUNNING")

	createTopicWithoutDelay(op, "after-deletion")
}

func testResumesAfterElection(op *operator, topic string) {
	op.requestSteppedPreferredElection().waitFor("Elect broker 3 for " + topic)
	op.holdStepKeyUntilRequestEnds()

	createTopicWithoutDelay(op, "after-election")
}

// testStaysPausedForSecondDeletion steps two overlapping deletions. The end of the first must not
// resume the controller, which would run the second unattended.
func testStaysPausedForSecondDeletion(op *operator, first, second string) {
	// Step the first deletion past the erasure of its logs.
	op.press(keyHomeView)
	op.requestSteppedDeletion(first).waitFor("no client impact yet")
	op.stepUpToLogErasure()
	op.takeStep()
	op.waitFor("Record that") // the next step: "Record that broker N deleted ..."

	op.requestSteppedDeletion(second).waitFor("abandoning")
	holdStepKeyUntilDeleted(op, first)

	op.waitUntilIdle("PAUSED")
	if !strings.Contains(op.screen(), "abandoning") {
		op.t.Error("the second deletion has ended, want it still pending")
	}
	op.checkLogsOnDisk(second, 3)
}

func holdStepKeyUntilDeleted(op *operator, topic string) {
	op.t.Helper()
	op.pressUntil(keyStep, "the end of the deletion of "+topic, func(string) bool {
		return !op.isMarkedForDeletion(topic)
	})
}

// createTopicWithoutDelay creates a topic as a client. It fails the test if a pause had to time out
// first.
func createTopicWithoutDelay(op *operator, topic string) {
	op.t.Helper()
	op.waitUntilIdle("RUNNING")

	start := time.Now()
	op.cluster.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	op.t.Logf("creating %s took %v", topic, time.Since(start))

	screen := op.waitUntilIdle("RUNNING")
	what := "the screen after creating " + topic
	checkLacks(op.t, what, screen, "timed out") // as in "the pause timed out at 12:00:00"
	checkLacks(op.t, what, screen, "without a") // as in "paused for 20s without a command"
}
