package ui

import (
	"slices"
	"testing"

	"kstate/model"
)

// resumedAfterRequest returns the Step view of a real cluster whose pause has just ended with the operator's request,
// and the commands that it sends from now on.
func resumedAfterRequest() (*screen, *[]model.Command) {
	before := pausedFrame()
	before.Mode = model.ControlMode
	s := newScreen(before, 80, 24).pressKeys("4")

	after := *before
	after.Run = model.Running
	after.At = nil
	after.ContinuedAt = after.Now
	after.ContinuedBecause = model.RequestEnded
	s.setFrame(&after)

	var sent []model.Command
	s.onCommand = func(c model.Command) { sent = append(sent, c) }
	return s, &sent
}

func TestKeysMeantForAnEndedPauseStartNoNewOne(t *testing.T) {
	for name, test := range map[string]struct {
		keys   []string
		pauses bool
	}{
		"space":                   {[]string{"space"}, false},
		"space twice":             {[]string{"space", "space"}, true},
		"a held arrow":            {[]string{"right", "right", "right"}, false},
		"a held arrow and space":  {[]string{"right", "right", "space"}, false},
		"space after another key": {[]string{"1", "space"}, true},
	} {
		s, sent := resumedAfterRequest()
		checkContains(t, name, s.text(), "RUNNING", "The controller is running again, because your request has ended")

		s.pressKeys(test.keys...)
		if pauses := slices.Contains(*sent, model.Command(model.Pause{})); pauses != test.pauses {
			t.Errorf("%s: the commands are %#v", name, *sent)
		}
		if !test.pauses {
			checkContains(t, name, s.text(), "key ignored: your request has ended")
		}
	}
}

func TestOnlyAPlanGivesAPauseItsPurpose(t *testing.T) {
	f := pausedFrame()
	f.Mode = model.ControlMode
	f.Run = model.Running
	f.At = nil
	s := newScreen(f, 80, 24).pressKeys("D", "'orders", "enter")
	s.setFrame(withPlan(f, samplePlan(1), nil))

	var sent []model.Command
	s.onCommand = func(c model.Command) { sent = append(sent, c) }
	s.pressKeys("'orders", "enter", "s")

	if !slices.Contains(sent, model.Command(model.Pause{ForPlan: true})) {
		t.Errorf("the commands are %#v", sent)
	}
}
