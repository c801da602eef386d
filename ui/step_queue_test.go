package ui

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The right arrow steps a paused controller. If the screen doesn't show the next step yet, the key waits
// in a stepQueue, but only in the lab. On a real cluster, a key must never take a step that the
// operator has not seen.

func TestWaitingKeyStepsOnlyInPresentOfLab(t *testing.T) {
	// These options for frameInMode pause the controller, without or with a step to take.
	idle := func(f *frame.Frame) { f.Run = frame.Paused }
	beforeStep := func(f *frame.Frame) {
		f.Run = frame.Paused
		f.PendingStep = deletionFrame().PendingStep
	}

	tests := []struct {
		name      string
		frame     *frame.Frame
		keys      []string
		nextFrame *frame.Frame
		wantStep  bool
	}{
		{
			name:      "in the lab",
			frame:     frameInMode(frame.LabMode, idle),
			keys:      []string{keyStep},
			nextFrame: frameInMode(frame.LabMode, beforeStep),
			wantStep:  true,
		},
		{
			name:      "on a real cluster",
			frame:     frameInMode(frame.ControlMode, idle),
			keys:      []string{keyStep},
			nextFrame: frameInMode(frame.ControlMode, beforeStep),
		},
		{
			name:      "cancelled by another key",
			frame:     frameInMode(frame.LabMode, idle),
			keys:      []string{keyStep, keyZoom},
			nextFrame: frameInMode(frame.LabMode, beforeStep),
		},
		{
			name:      "in the past",
			frame:     frameInMode(frame.LabMode, beforeStep, inHistory),
			keys:      []string{keyStep},
			nextFrame: frameInMode(frame.LabMode, beforeStep, inHistory),
		},
		{
			name:      "on the way to the past",
			frame:     frameInMode(frame.LabMode, beforeStep),
			keys:      []string{keyStepBack, keyStep},
			nextFrame: frameInMode(frame.LabMode, beforeStep),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(tt.frame, 80, 24)

			for _, key := range tt.keys {
				s.pressWithoutDrawing(key)
			}
			s.setFrame(tt.nextFrame)

			_, gotStep := s.lastCommand().(command.StepBy)
			if gotStep != tt.wantStep {
				t.Errorf("got step %t, want %t; the commands are %#v", gotStep, tt.wantStep, s.commands)
			}
		})
	}
}

func TestSecondKeyWaitsForNextFrameOnlyInLab(t *testing.T) {
	const seen, unseen = 4711, 4720 // positions of the controller
	tests := []struct {
		mode          frame.Mode
		wantPositions []uint64 // in the step commands
	}{
		// The second key waits, and then steps from the position in the next frame.
		{frame.LabMode, []uint64{seen, unseen}},

		// The second key repeats the command for the step on the screen, so it can't take a later one.
		{frame.ControlMode, []uint64{seen, seen}},
	}
	for _, tt := range tests {
		t.Run(string(tt.mode), func(t *testing.T) {
			pausedAt := func(position uint64) *frame.Frame {
				f := pausedFrame()
				f.Mode = tt.mode
				f.Position = position
				return f
			}

			s := newStepViewScreen(pausedAt(seen), 80, 24).pressKeys(keyStep, keyStep)
			s.setFrame(pausedAt(unseen))

			var got []uint64
			for _, cmd := range s.commands {
				got = append(got, cmd.(command.StepBy).Position)
			}
			if !slices.Equal(got, tt.wantPositions) {
				t.Errorf("got steps from positions %v, want %v", got, tt.wantPositions)
			}
		})
	}
}

// Waiting keys are dropped once the controller has been idle for keyWaitMillis. The time that a broker takes
// to respond doesn't count.
func TestWaitingKeyOutlastsSlowBrokerButNotIdleController(t *testing.T) {
	// The controller's positions, which grow as it takes steps.
	const start, afterFirstStep, afterResponse, afterSecondStep = 1, 2, 3, 4

	// The first arrow takes a step, and two have to wait.
	s := newStepViewScreen(frameWithStepReady(start), 80, 24)
	s.pressRepeatedly(keyStep, 3)

	// A broker is slow. Its response gives the second arrow a step to take.
	showForLongTime(s, frameAwaitingBroker(afterFirstStep))
	showAfterLongDelay(s, frameWithNothingToStep(afterFirstStep))
	showAfterLongDelay(s, frameWithStepReady(afterResponse))
	if len(s.commands) != 2 {
		t.Fatalf("after the response: got commands %v, want two steps", s.commands)
	}

	// The controller stays idle, so the third arrow expires, and doesn't step a later event.
	showForLongTime(s, frameWithNothingToStep(afterSecondStep))
	checkContains(t, "while idle", s.text(), "nothing to step")
	showAfterLongDelay(s, frameWithStepReady(afterSecondStep))
	if len(s.commands) != 2 {
		t.Errorf("after a new event: got commands %v, want still two steps", s.commands)
	}
}

// showAfterLongDelay shows f, dated well over keyWaitMillis after the previous frame.
func showAfterLongDelay(s *screen, f *frame.Frame) {
	f.Now = s.frame.Now + 2*keyWaitMillis
	s.setFrame(f)
}

// showForLongTime makes the state in f last well over keyWaitMillis. The dashboard tells the time from its
// frames, so that takes two of them.
func showForLongTime(s *screen, f *frame.Frame) {
	later := *f
	showAfterLongDelay(s, f)
	showAfterLongDelay(s, &later)
}

// frameWithNothingToStep shows an idle lab that is paused at the given position.
func frameWithNothingToStep(position uint64) *frame.Frame {
	f := labFrame()
	f.Run = frame.Paused
	f.Position = position
	f.Channels = nil
	return f
}

func frameAwaitingBroker(position uint64) *frame.Frame {
	f := frameWithNothingToStep(position)
	f.Channels = []model.Channel{{Depth: 1}} // one request has no response yet
	return f
}

func frameWithStepReady(position uint64) *frame.Frame {
	f := frameWithNothingToStep(position)
	f.PendingStep = &model.Log{} // any step will do, and logging a line is the simplest
	return f
}

// Keys that come before the frames have caught up take the same steps as slow ones.
func TestBurstOfArrowsLosesNoStep(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "burst", deadBrokerScenario)
	o.pauseInStepView()
	o.deleteTopicInLab("orders")
	o.waitForInOrder("► orders", "○ queued", "Next ═  Handle")

	// Three steps queue the topic, take its partitions offline, and remove them. The fourth would mark the
	// replicas on the dead broker as ineligible for deletion.
	o.pressRepeatedly(keyStep, 3)
	o.waitForText("Next ═  Mark")

	// Two steps back and three forward take that fourth step, and end in the present.
	o.pressRepeatedly(keyStepBack, 2)
	o.pressRepeatedly(keyStep, 3)
	o.waitForInOrder("Last ━  Marked", "PAUSED")
}

// When the operator steps through a request, the dashboard skips ahead to its first effect.
func TestFastForwardSkipsOnlyReadsInPresent(t *testing.T) {
	tests := []struct {
		name  string
		frame *frame.Frame
		want  stepDecision
	}{
		{"a read", frameBeforeRead(), fastForward},
		{"a read in the past", frameBeforePastRead(), keepWaiting},
		{"a write", inspectedFrame(), keepWaiting}, // that frame is paused before a call that sets a znode
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			queue := newFastForwardQueue()
			got, _ := queue.next(tt.frame)
			if got != tt.want {
				t.Errorf("got decision %d, want %d", got, tt.want)
			}
		})
	}
}

// frameBeforeRead shows a real controller that is paused before it reads a znode.
func frameBeforeRead() *frame.Frame {
	f := frameInMode(frame.ControlMode)
	f.Run = frame.Paused
	f.PendingStep = &model.Call{Ops: []model.Op{{Kind: model.OpGet, Path: "/controller"}}}
	return f
}

// frameBeforePastRead shows the past moment between two reads.
func frameBeforePastRead() *frame.Frame {
	f := frameBeforeRead()
	read := f.PendingStep
	inHistory(f) // goes to just after the history's first record
	f.History = frameAfterSteps(read, read).History
	return f
}
