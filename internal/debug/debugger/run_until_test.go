package debugger_test

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The RunUntil command searches for a step: it lets the controller run, and pauses it before the next step
// whose text matches a pattern. In a pattern, * matches any text. A frame's PendingStep is the pending step.
// See testSession in helpers_test.go.

const noTopics = 0

// runUntilTopicBGoesOnline creates the topics a and b during a search for the step that puts b-0 online.
// It returns the frame of the resulting pause.
func runUntilTopicBGoesOnline(t *testing.T) (*testSession, frame.Frame) {
	t.Helper()
	cluster, session := startActiveController(t, noTopics)
	session.mustExecute(command.RunUntil{Step: "move partition b-0*OnlinePartition"})
	cluster.createTopics("a", "b")
	return session, session.waitFor("a pause at the matching step", isPausedAtStep)
}

func TestRunUntil(t *testing.T) {
	_, f := runUntilTopicBGoesOnline(t)

	move, ok := f.PendingStep.(*model.MovePartition)
	if !ok {
		t.Fatalf("paused at %v, want a partition's transition", f.PendingStep)
	}
	checkEqual(t, "topic of the transition", move.Topic, "b")
	checkEqual(t, "target state", move.To, model.OnlinePartition)
	checkContains(t, "stop reason", f.Pause.Reason, "until")
}

func TestRunUntilSkipsPendingStep(t *testing.T) {
	session, f := runUntilTopicBGoesOnline(t)

	session.mustExecute(command.RunUntil{Step: "move"}) // the pending step matches this too

	f = session.waitForPauseAfter(f.Position)
	if _, ok := f.PendingStep.(*model.MoveReplica); !ok {
		t.Errorf("paused at %v, want a replica transition", f.PendingStep)
	}
}

func TestRunUntilNeedsPattern(t *testing.T) {
	session, _ := runUntilTopicBGoesOnline(t)

	err := session.tryExecute(command.RunUntil{})

	if err == nil {
		t.Error("RunUntil without a pattern succeeded, want an error")
	}
}

func TestPauseEndsRunUntilWithNotice(t *testing.T) {
	session, _ := runUntilTopicBGoesOnline(t)
	session.mustExecute(command.RunUntil{Step: "never"})

	session.mustExecute(command.Pause{})

	session.waitFor("a notice that the search has ended", func(f *frame.Frame) bool {
		return isPaused(f) && strings.Contains(lastNotice(f).Text, "no longer running until a step contains: never")
	})
}

// An event that arrives during an idle pause races with the operator's RunUntil. The search must find its
// first step whichever of them came first.
func TestRunUntilFindsStepThatArrivedDuringPause(t *testing.T) {
	cluster, session := startActiveController(t, noTopics)
	session.waitFor("an empty event queue", func(f *frame.Frame) bool {
		return isActiveAndIdle(f) && len(f.Queue) == 0
	})
	session.mustExecute(command.Pause{})
	cluster.createTopics("a")
	session.waitFor("a pause before the event", isPausedAtStep)

	for _, step := range []command.Pattern{"begin TopicChange", "open batch"} {
		session.mustExecute(command.RunUntil{Step: step})
		session.waitFor("a pause at "+string(step), func(f *frame.Frame) bool {
			return isPaused(f) && isAtStep(f, step) && strings.HasPrefix(f.Pause.Reason, "ran until")
		})
	}

	// A step that one search has found is skipped by the next.
	firstBatch := session.currentFrame().Position
	session.mustExecute(command.RunUntil{Step: "open batch"})
	shown := session.waitForPauseAfter(firstBatch)
	checkContains(t, "pending step", shown.PendingStep.String(), "open batch")
}
