//go:build real

package control_test

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// This part of TestRealControlAbandonsElectionDeletionAndReassignment abandons topic deletions.
//
// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.
// A paused controller works one step at a time, and a "stop" is the point between two steps.

// Each topic has this committed offset before its deletion.
const (
	readersGroup  = "readers"
	readersOffset = 3
)

// testAbandonedDeletions abandons a deletion at each of its stops, up to the last one at which the logs
// still exist. The records must survive. So must a committed offset, unless a step has announced that
// it erases it.
func testAbandonedDeletions(op *operator) {
	const maxSteps = 12
	for steps := range maxSteps {
		topic := fmt.Sprint("doomed", steps)
		op.t.Logf("abandoning the deletion of %s after %d steps", topic, steps)
		writes := op.createTopicWithProducer(topic, []int32{1, 2, 3})
		admin := kadm.NewClient(op.cluster.Client())
		commitOffset(op, admin, topic)

		pauseAndRequestDeletion(op, topic)
		offsetsErased := takeDeletionSteps(op, steps)
		nextStepErasesLogs := strings.Contains(op.screen(), "Next ═  Ask")

		op.press(keyAbandon).waitFor("abandon the deletion of "+topic, "the logs stay")
		checkWarnsOfLostOffsets(op, offsetsErased)
		op.confirmAbandon()
		op.resume()

		writes.waitForNewAcks()
		writes.checkNothingLost()
		op.waitForISR(topic, 1, 2, 3)
		checkOffsetKept(op, admin, topic, !offsetsErased)

		if nextStepErasesLogs {
			return
		}
	}
	op.t.Fatalf("none of a deletion's first %d steps erases the logs", maxSteps)
}

func commitOffset(op *operator, admin *kadm.Client, topic string) {
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: topic, Partition: 0, At: readersOffset, LeaderEpoch: -1})
	wait.For(op.t, "a commit", func() bool {
		return admin.CommitAllOffsets(clitest.TimeoutContext(op.t), readersGroup, offsets) == nil
	})
}

// pauseAndRequestDeletion leaves the controller paused before it has handled the request.
func pauseAndRequestDeletion(op *operator, topic string) {
	op.waitUntilIdle("RUNNING")
	op.pause()

	op.press(keyDeleteTopic).waitFor("Delete a topic")
	op.press(clitest.ClearLine)
	op.press(topic)
	op.press("Enter").waitFor("To confirm, type " + topic)
	op.press(topic)
	op.press("Enter").waitFor("stays paused")
	op.press(keyYes).waitFor("Handle event", "Q abandon")
}

// takeDeletionSteps takes some steps, and reports whether one of them announced that it erases the
// committed offsets.
func takeDeletionSteps(op *operator, steps int) (offsetsErased bool) {
	for range steps {
		op.waitUntilIdle("PAUSED")
		if strings.Contains(op.screen(), "erases the consumers' committed offsets") {
			offsetsErased = true
		}
		op.takeStep()
	}
	op.waitUntilIdle("PAUSED")
	return offsetsErased
}

func checkWarnsOfLostOffsets(op *operator, want bool) {
	op.t.Helper()
	prompt := op.screen()
	if got := strings.Contains(prompt, "WARNING: The consumers' committed offsets"); got != want {
		op.t.Errorf("the prompt warns of lost offsets: got %v, want %v\n%s", got, want, prompt)
	}
}

func checkOffsetKept(op *operator, admin *kadm.Client, topic string, want bool) {
	op.t.Helper()
	fetched, err := admin.FetchOffsets(clitest.TimeoutContext(op.t), readersGroup)
	if err != nil {
		op.t.Errorf("FetchOffsets for %s: %v", topic, err)
	}
	offset, found := fetched.Lookup(topic, 0)
	if got := found && offset.At == readersOffset; got != want {
		op.t.Errorf("the offset of %s is kept: got %v, want %v; offsets: %+v", topic, got, want, fetched)
	}
}
