package ui

import (
	"slices"
	"testing"

	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
)

// In control mode, a pause ends by itself when it times out, or when it was only for stepping through a
// request and that request has ended. These tests check that this doesn't take the operator by surprise.

func TestSteppingThroughPlanPausesOnlyForThatPlan(t *testing.T) {
	running := pausedFrame()
	running.Mode = frame.ControlMode
	running.Run = frame.Running
	running.PendingStep = nil

	// Ask to delete orders, confirm the plan by typing the name again, and press s to step through it.
	s := newScreen(running, 80, 24).pressKeys("D").typeText("orders").pressKeys("enter")
	s.answerPlanRequest(samplePlan(1))
	s.commands = nil
	s.typeText("orders").pressKeys("enter", "s")

	var want command.Command = command.Pause{ForPlan: true}
	if !slices.Contains(s.commands, want) {
		t.Errorf("got commands %#v, want %#v among them", s.commands, want)
	}
}

// Space and the right arrow would pause a running controller. Just after a pause has ended, they were
// probably meant to resume it or to take another step.
func TestKeysMeantForEndedPauseDoNotPauseAgain(t *testing.T) {
	tests := []struct {
		name      string
		keys      []string
		wantPause bool
	}{
		{"space", []string{"space"}, false},
		{"space twice", []string{"space", "space"}, true},
		{"a held arrow", []string{"right", "right", "right"}, false},
		{"a held arrow and space", []string{"right", "right", "space"}, false},
		{"space after another key", []string{"1", "space"}, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := screenAfterPauseEndedWithRequest()
			checkContains(t, "before the keys", s.text(),
				"RUNNING", "The controller is running again, because your request has ended")

			s.pressKeys(tt.keys...)

			gotPause := slices.Contains(s.commands, command.Command(command.Pause{}))
			if gotPause != tt.wantPause {
				t.Errorf("got pause %t, want %t; the commands are %#v", gotPause, tt.wantPause, s.commands)
			}
			if !tt.wantPause {
				checkContains(t, "after the keys", s.text(), "key ignored: your request has ended")
			}
		})
	}
}

// screenAfterPauseEndedWithRequest returns the Step view of a controller that has just resumed by itself.
func screenAfterPauseEndedWithRequest() *screen {
	paused := pausedFrame()
	paused.Mode = frame.ControlMode
	s := newScreen(paused, 80, 24).pressKeys("4")

	resumed := *paused
	resumed.Run = frame.Running
	resumed.PendingStep = nil
	resumed.Pause.ContinuedAt = resumed.Now
	resumed.Pause.ContinuedBecause = command.RequestEnded
	s.setFrame(&resumed)

	s.commands = nil
	return s
}

// The operator may have been away, so the notice starts to expire only with the next key.
func TestPauseTimeoutNoticeStaysUntilOperatorReturns(t *testing.T) {
	const message = "the pause timed out"
	f := labFrame()
	f.Pause.ContinuedAt = f.Now - 10*errorNoticeMillis

	s := newScreen(f, 120, 24).pressKeys("2")
	checkContains(t, "at the first key", s.text(), message)

	later := *f
	later.Now += errorNoticeMillis
	s.setFrame(&later)
	checkOmits(t, "some time after that key", s.text(), message)
}

func TestMessageAboutResumingExpiresWithoutKeypress(t *testing.T) {
	s := screenAfterPauseEndedWithRequest()

	later := *s.frame
	later.Now += noticeMillis
	s.setFrame(&later)

	checkOmits(t, "the screen", s.text(), command.RequestEnded)
}

func TestHealthStripDoesNotRepeatPause(t *testing.T) {
	f := pausedFrame()
	f.Attention = &finding.Attention{Concerns: []finding.Concern{
		{Key: pauseCause, Kind: pauseCause, Severity: finding.SeverityWarning, Text: "the controller is paused"},
	}}

	step := newScreen(f, 120, 36).pressKeys("4").text()

	checkContains(t, "Step", step, "0 offline")
	checkOmits(t, "Step", step, "the controller is paused")
}
