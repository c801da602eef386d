package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// The right arrow steps a paused controller. If the screen doesn't show the next step yet, the key waits
// in a stepQueue, but only in the lab. On a real cluster, a key must never take a step that the
// operator has not seen. The key 4 opens the Step view.

func TestWaitingKeyStepsOnlyInPresentOfLab(t *testing.T) {
	// These are options for frameInMode.
	idle := func(f *model.Frame) { f.Run = model.Paused }
	beforeStep := func(f *model.Frame) {
		f.Run = model.Paused
		f.At = deletionFrame().At
	}

	tests := []struct {
		name      string
		frame     *model.Frame
		keys      string
		nextFrame *model.Frame
		wantStep  bool
	}{
		{
			name:      "in the lab",
			frame:     frameInMode(model.LabMode, idle),
			keys:      "right",
			nextFrame: frameInMode(model.LabMode, beforeStep),
			wantStep:  true,
		},
		{
			name:      "on a real cluster",
			frame:     frameInMode(model.ControlMode, idle),
			keys:      "right",
			nextFrame: frameInMode(model.ControlMode, beforeStep),
		},
		{
			name:      "cancelled by another key",
			frame:     frameInMode(model.LabMode, idle),
			keys:      "right z",
			nextFrame: frameInMode(model.LabMode, beforeStep),
		},
		{
			name:      "in the past",
			frame:     frameInMode(model.LabMode, beforeStep, inHistory),
			keys:      "right",
			nextFrame: frameInMode(model.LabMode, beforeStep, inHistory),
		},
		{
			name:      "on the way to the past",
			frame:     frameInMode(model.LabMode, beforeStep),
			keys:      "left right",
			nextFrame: frameInMode(model.LabMode, beforeStep),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(tt.frame, 80, 24)

			for key := range strings.FieldsSeq(tt.keys) {
				s.press(keyPress(key))
			}
			s.setFrame(tt.nextFrame)

			_, gotStep := s.lastCommand().(model.StepBy)
			if gotStep != tt.wantStep {
				t.Errorf("got step %t, want %t; the commands are %#v", gotStep, tt.wantStep, s.commands)
			}
		})
	}
}

func TestSecondKeyWaitsForNextFrameOnlyInLab(t *testing.T) {
	const seen, unseen = 4711, 4720 // positions of the controller
	tests := []struct {
		mode          model.Mode
		wantPositions []uint64 // in the step commands
	}{
		{model.LabMode, []uint64{seen, unseen}},
		{model.ControlMode, []uint64{seen, seen}},
	}
	for _, tt := range tests {
		t.Run(string(tt.mode), func(t *testing.T) {
			pausedAt := func(position uint64) *model.Frame {
				f := pausedFrame()
				f.Mode = tt.mode
				f.Position = position
				return f
			}

			s := newScreen(pausedAt(seen), 80, 24).pressKeys("4", "right", "right")
			s.setFrame(pausedAt(unseen))

			var got []uint64
			for _, command := range s.commands {
				got = append(got, command.(model.StepBy).Position)
			}
			if !slices.Equal(got, tt.wantPositions) {
				t.Errorf("got steps from positions %v, want %v", got, tt.wantPositions)
			}
		})
	}
}

func TestWaitingKeyOutlastsSlowBrokerButNotIdleController(t *testing.T) {
	anyStep := &model.Log{}
	f := labFrame()
	f.Run = model.Paused
	f.Position = 1
	f.At = anyStep

	// The first arrow takes a step, and two have to wait.
	s := newScreen(f, 80, 24).pressKeys("4", "right", "right", "right")

	// Each frame comes later than keys wait for an idle controller.
	showLater := func(position uint64, nextStep model.Step, channels ...model.Channel) {
		next := *s.frame
		next.Now += 2 * keyWaitMillis
		next.Position = position
		next.At = nextStep
		next.Channels = channels
		s.setFrame(&next)
	}

	// A broker takes long to respond, and its response gives the second arrow a step to take.
	awaitsResponse := model.Channel{Depth: 1}
	showLater(2, nil, awaitsResponse)
	showLater(2, nil, awaitsResponse)
	showLater(2, nil)
	showLater(3, anyStep)
	if len(s.commands) != 2 {
		t.Fatalf("after the response: got commands %v, want two steps", s.commands)
	}

	// The controller stays idle, so the third arrow expires, and doesn't step a later event.
	showLater(4, nil)
	showLater(4, nil)
	checkContains(t, "while idle", s.text(), "nothing to step")
	showLater(4, anyStep)
	if len(s.commands) != 2 {
		t.Errorf("after a new event: got commands %v, want still two steps", s.commands)
	}
}

// Keys that come before the frames have caught up take the same steps as slow ones.
func TestBurstOfArrowsLosesNoStep(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "burst", deadBrokerScenario)
	o.pauseInStepView()
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y") // delete orders
	o.waitForMatch("► orders.*○ queued.*Next ═  Handle")

	o.pressKeys("right", "right", "right")
	o.waitForText("Next ═  Mark")
	o.pressKeys("left", "left", "right", "right", "right")
	o.waitForMatch("Last ━  Marked.*PAUSED")
}

// When the operator steps through a request, the dashboard skips ahead to its first effect.
func TestFastForwardSkipsOnlyReadsInPresent(t *testing.T) {
	read := &model.Call{Ops: []model.Op{{Kind: model.OpGet, Path: "/controller"}}}
	beforeRead := func(f *model.Frame) {
		f.Run = model.Paused
		f.At = read
	}
	pastRead := frameInMode(model.ControlMode, beforeRead, inHistory)
	pastRead.History = frameAfterSteps(read, read).History

	tests := []struct {
		name  string
		frame *model.Frame
		want  stepDecision
	}{
		{"a read", frameInMode(model.ControlMode, beforeRead), fastForward},
		{"a read in the past", pastRead, keepWaiting},
		{"a write", inspectedFrame(), keepWaiting},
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
