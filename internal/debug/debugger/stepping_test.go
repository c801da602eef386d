package debugger_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the commands Pause, Continue, StepBy and RunUntil. A frame's At is the step that the
// controller will take next, and its Position is that step's number among all inputs and steps. A grain is
// a step size, from whole events down to single I/O operations. See testSession in helpers_test.go.

func TestPauseHoldsEventUntilContinue(t *testing.T) {
	const existingTopics = 2 // of one partition each
	cluster, session := startActiveController(t, existingTopics)

	frame := session.pause()
	if frame.StopReason == "" {
		t.Error("got no stop reason for the pause, want one")
	}
	checkEqual(t, "pending step of an idle controller", frame.At, nil)

	cluster.createTopics("extra")
	frame = session.waitFor("a pause before the event", isPausedAtStep)
	if begin, ok := frame.At.(*model.Begin); !ok || begin.Event.Event.String() != "TopicChange" {
		t.Fatalf("paused at %v, want the beginning of TopicChange", frame.At)
	}
	if frame.View.KnowsTopic("extra") {
		t.Error("the paused controller already knows the new topic")
	}

	session.Do(model.Continue{})
	frame = session.waitFor("the new partition to be online", func(f *model.Frame) bool {
		return isIdle(f) && onlinePartitions(f) == existingTopics+1
	})
	checkEqual(t, "run state after Continue", frame.Run, model.Running)
	checkEqual(t, "stop reason after Continue", frame.StopReason, "")
}

func TestStepByStopsAtItsGrain(t *testing.T) {
	t.Parallel()
	tests := []struct {
		stepBy      model.Grain
		wantStopsAt []model.Grain // every step of these grains, and no other
	}{
		{model.EventGrain, []model.Grain{model.EventGrain}},
		{model.BatchGrain, []model.Grain{model.EventGrain, model.BatchGrain}},
		{model.TransitionGrain, []model.Grain{model.TransitionGrain}},
		{model.IOGrain, []model.Grain{
			model.EventGrain, model.BatchGrain, model.TransitionGrain, model.NoteGrain, model.IOGrain,
		}},
	}
	for _, tt := range tests {
		t.Run(tt.stepBy.String(), func(t *testing.T) {
			pauses := stepThroughStartup(t, tt.stepBy)

			// Leave out the initial pause, which no command caused, and the last, whose step is yet to be taken.
			var got []model.Grain
			for _, pause := range pauses[1 : len(pauses)-1] {
				got = append(got, pause.At.Grain())
			}
			var want []model.Grain
			stepsTaken := stepsInHistory[model.Step](&pauses[len(pauses)-1])
			for _, step := range stepsTaken[1:] {
				if slices.Contains(tt.wantStopsAt, step.Grain()) {
					want = append(want, step.Grain())
				}
			}

			if !slices.Equal(got, want) {
				t.Errorf("got stops at %v, want %v", got, want)
			}
			if !slices.Contains(got, tt.stepBy) {
				t.Errorf("got stops at %v, want some at %s", got, tt.stepBy)
			}
		})
	}
}

func TestStepByEventStaysPausedAfterLastEvent(t *testing.T) {
	t.Parallel()
	pauses := stepThroughStartup(t, model.EventGrain)

	last := &pauses[len(pauses)-1]
	checkEqual(t, "is paused", isPaused(last), true)
	checkEqual(t, "is active and idle", isActiveAndIdle(last), true)
}

func TestStepByIOAdvancesOnePosition(t *testing.T) {
	t.Parallel()
	pauses := stepThroughStartup(t, model.IOGrain)

	for i := 1; i < len(pauses); i++ {
		checkEqual(t, "position after a step", pauses[i].Position, pauses[i-1].Position+1)
	}
}

// stepThroughStartup steps a new controller until it is idle, but at most 30 times. It returns the frame of
// each pause, starting with the one before the first step.
func stepThroughStartup(t *testing.T, grain model.Grain) []model.Frame {
	const maxSteps = 30
	session, frame := startPausedAtFirstStep(t)

	pauses := []model.Frame{frame}
	for i := 0; i < maxSteps && frame.At != nil; i++ {
		from := frame.Position
		session.Do(model.StepBy{Grain: grain, Position: from})
		frame = session.waitFor("the next pause", func(f *model.Frame) bool { return isPaused(f) && f.Position > from })
		pauses = append(pauses, frame)
	}
	return pauses
}

func startPausedAtFirstStep(t *testing.T) (*testSession, model.Frame) {
	t.Helper()
	cluster := newFakeCluster(1)
	options := cluster.sessionOptions()
	options.Paused = true
	session := startSession(t, cluster, options)

	frame := session.waitFor("a pause at the first step", isPausedAtStep)
	if _, ok := frame.At.(*model.Begin); !ok || frame.Position != 1 {
		t.Fatalf("paused at %v, position %d; want the beginning of an event, position 1", frame.At, frame.Position)
	}
	return session, frame
}

func startActiveController(t *testing.T, topics int) (*fakeCluster, *testSession) {
	t.Helper()
	cluster := newFakeCluster(topics)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()
	return cluster, session
}

// A step command names the position that the operator saw, so that it can't take a step unseen.
func TestStepFromWrongPositionIsRejected(t *testing.T) {
	session, first := startPausedAtFirstStep(t)

	// Pressing the key twice on the same screen takes only one step.
	session.Do(model.StepBy{Grain: model.IOGrain, Position: first.Position})
	session.Do(model.StepBy{Grain: model.IOGrain, Position: first.Position})
	notice := session.waitForFirstNotice()
	checkNotice(t, notice, model.Warn, "can't step")
	second := session.waitForPauseAfter(first.Position)
	checkEqual(t, "position after two keypresses", second.Position, first.Position+1)

	// A position that is ahead of the controller is rejected too.
	session.Do(model.StepBy{Grain: model.IOGrain, Position: second.Position + 5})
	checkContains(t, "notice", session.waitForNoticeAfter(notice).Text, "moved on")
	checkEqual(t, "position after the rejected step", session.lastPublished().Position, second.Position)
}

func TestRunUntil(t *testing.T) {
	cluster, session := startActiveController(t, 0)

	// The controller pauses before the first step that matches.
	session.mustExecute(model.RunUntil{Step: "move partition b-0*OnlinePartition"})
	cluster.createTopics("a", "b")
	frame := session.waitFor("a pause at the matching step", isPausedAtStep)
	if move, ok := frame.At.(*model.MovePartition); !ok || move.Topic != "b" || move.To != model.OnlinePartition {
		t.Fatalf("paused at %v, want the move of b-0 to OnlinePartition", frame.At)
	}
	checkContains(t, "stop reason", frame.StopReason, "until")

	// The next search skips that step, although it matches.
	session.mustExecute(model.RunUntil{Step: "move"})
	frame = session.waitForPauseAfter(frame.Position)
	if _, ok := frame.At.(*model.MoveReplica); !ok {
		t.Errorf("paused at %v, want a replica transition", frame.At)
	}

	// A search needs a pattern.
	if err := session.tryExecute(model.RunUntil{}); err == nil {
		t.Error("RunUntil without a pattern succeeded, want an error")
	}

	// A pause ends the search, with a notice.
	session.mustExecute(model.RunUntil{Step: "never"})
	session.mustExecute(model.Pause{})
	session.waitFor("a notice that the search has ended", func(f *model.Frame) bool {
		return isPaused(f) && strings.Contains(lastNotice(f).Text, "no longer running until a step contains: never")
	})
}

// An event that arrives during an idle pause races with the operator's RunUntil. The search must find its
// first step whichever of them came first.
func TestRunUntilFindsStepThatArrivedDuringPause(t *testing.T) {
	cluster, session := startActiveController(t, 0)
	session.waitFor("an empty event queue", func(f *model.Frame) bool {
		return isActiveAndIdle(f) && len(f.Queue) == 0
	})
	session.mustExecute(model.Pause{})
	cluster.createTopics("a")
	session.waitFor("a pause before the event", isPausedAtStep)

	for _, step := range []model.Pattern{"begin TopicChange", "open batch"} {
		session.mustExecute(model.RunUntil{Step: step})
		session.waitFor("a pause at "+string(step), func(f *model.Frame) bool {
			return isPaused(f) && isAtStep(f, step) && strings.HasPrefix(f.StopReason, "ran until")
		})
	}

	// A step that one search has found is skipped by the next.
	firstBatch := session.currentFrame().Position
	session.mustExecute(model.RunUntil{Step: "open batch"})
	frame := session.waitForPauseAfter(firstBatch)
	checkContains(t, "pending step", frame.At.String(), "open batch")
}
