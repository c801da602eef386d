package debugger_test

import (
	"maps"
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the commands Pause, Continue, StepBy and RunUntil. A frame's At is the step that the
// controller will take next, and its Position is that step's number among all inputs and steps. A grain is
// a step size, from whole events down to single I/O operations. See testSession in helpers_test.go.

func TestPauseHoldsEventUntilContinue(t *testing.T) {
	cluster := newFakeCluster(2)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()

	frame := session.pause()
	if frame.StopReason == "" {
		t.Error("got no stop reason for the pause, want one")
	}
	checkEqual(t, "pending step of an idle controller", frame.At, nil)

	cluster.createTopics("late")
	frame = session.waitFor("a pause before the event", isPausedAtStep)
	if begin, ok := frame.At.(*model.Begin); !ok || begin.Event.Event.String() != "TopicChange" {
		t.Fatalf("paused at %v, want the beginning of TopicChange", frame.At)
	}
	if frame.View.KnowsTopic("late") {
		t.Error("the paused controller already knows the new topic")
	}

	session.Do(model.Continue{})
	frame = session.waitFor("three online partitions", func(f *model.Frame) bool {
		return isIdle(f) && onlinePartitions(f) == 3
	})
	checkEqual(t, "run state after Continue", frame.Run, model.Running)
	checkEqual(t, "stop reason after Continue", frame.StopReason, "")
}

// StepBy stops at every step of its grain or a coarser one, and nowhere else. The exception is
// TransitionGrain, which stops only at transitions.
func TestStepByStopsAtItsGrain(t *testing.T) {
	t.Parallel()
	for _, grain := range []model.Grain{model.EventGrain, model.BatchGrain, model.TransitionGrain, model.IOGrain} {
		t.Run(grain.String(), func(t *testing.T) {
			stops, last := stepThroughStartup(t, grain)

			for stopGrain, count := range stops {
				if stopGrain > grain {
					t.Errorf("got %d stops at the finer grain %s, want none", count, stopGrain)
				}
			}
			if stops[grain] == 0 {
				t.Errorf("got stops %v, want some at %s", stops, grain)
			}

			wantStops := map[model.Grain]int{}
			for _, step := range stepsInHistory[model.Step](&last) {
				if step.Grain() == grain || (step.Grain() < grain && grain != model.TransitionGrain) {
					wantStops[step.Grain()]++
				}
			}
			if !maps.Equal(stops, wantStops) {
				t.Errorf("got stops %v, want %v", stops, wantStops)
			}

			// Only the steps by event are large enough to be sure to finish the startup.
			if grain == model.EventGrain && !(isPaused(&last) && isActiveAndIdle(&last)) {
				t.Errorf("got %s at %v after the last event, want a paused, idle controller", last.Run, last.At)
			}
		})
	}
}

// stepThroughStartup steps a new controller by grain, up to 30 times. It returns the number of stops at
// steps of each grain, and the last frame.
func stepThroughStartup(t *testing.T, grain model.Grain) (map[model.Grain]int, model.Frame) {
	cluster := newFakeCluster(1)
	options := cluster.sessionOptions()
	options.Paused = true
	session := startSession(t, cluster, options)
	frame := session.waitFor("a pause at the first step", isPausedAtStep)
	if _, ok := frame.At.(*model.Begin); !ok || frame.Position != 1 {
		t.Fatalf("paused at %v, position %d; want the beginning of an event, position 1", frame.At, frame.Position)
	}

	stops := map[model.Grain]int{}
	for i := 0; i < 30 && frame.At != nil; i++ {
		// The initial pause is at an event, where TransitionGrain would not have stopped.
		if i > 0 || grain != model.TransitionGrain {
			stops[frame.At.Grain()]++
		}

		from := frame.Position
		session.Do(model.StepBy{Grain: grain, Position: from})
		frame = session.waitFor("the next pause", func(f *model.Frame) bool { return isPaused(f) && f.Position > from })
		if grain == model.IOGrain && frame.Position != from+1 {
			t.Fatalf("a step by I/O went from position %d to %d, want %d", from, frame.Position, from+1)
		}
	}
	return stops, frame
}

// A step command names the position that the operator saw, so that it can't take a step unseen.
func TestStepFromWrongPositionIsRejected(t *testing.T) {
	cluster := newFakeCluster(1)
	options := cluster.sessionOptions()
	options.Paused = true
	session := startSession(t, cluster, options)
	first := session.waitFor("a pause at the first step", isPausedAtStep)

	// Pressing the key twice on the same screen takes only one step.
	session.Do(model.StepBy{Grain: model.IOGrain, Position: first.Position})
	session.Do(model.StepBy{Grain: model.IOGrain, Position: first.Position})
	notice := session.waitForNotice(0)
	checkNotice(t, notice, model.Warn, "can't step")
	second := session.waitForPauseAfter(first.Position)
	checkEqual(t, "position after two keypresses", second.Position, first.Position+1)

	// A position that is ahead of the controller is rejected too.
	session.Do(model.StepBy{Grain: model.IOGrain, Position: second.Position + 5})
	checkContains(t, "notice", session.waitForNotice(notice.Seq).Text, "moved on")
	checkEqual(t, "position after the rejected step", session.lastPublished().Position, second.Position)
}

func TestRunUntil(t *testing.T) {
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()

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
	cluster := newFakeCluster(0)
	session := startSession(t, cluster, cluster.sessionOptions())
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
