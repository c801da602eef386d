package ui

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
)

// In control mode, a pause holds up a real cluster, whose other clients go on sending requests. These tests
// check what the operator is told about that. The key 4 opens the Step view, and space ends the pause.

func TestPauseNamesWaitingRequest(t *testing.T) {
	f := noWayBackFrame() // paused in the deletion of orders
	f.ClientWaits = true
	f.ClientRequest = "to delete clicks"

	s := newScreen(f, 80, 24).pressKeys("4")
	checkContains(t, "paused in the operator's request", s.text(), "client waiting to delete clicks")

	f.Stepped = nil
	s = newScreen(f, 80, 24).pressKeys("4")
	checkContains(t, "paused in a request that is not stepped", s.text(), "resuming in 120 s; will delete orders")
}

func TestPauseAdvisesResumingOnceRequestHasEnded(t *testing.T) {
	const advice = "Press space to resume the controller"
	tests := []struct{ name, confirmKey string }{
		{"step through the plan", "s"},
		{"run the plan", "y"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// Ask to delete orders, and confirm the plan by typing the topic's name again.
			paused := pausedFrame()
			paused.Mode = model.ControlMode
			s := newScreen(paused, 80, 24).pressKeys("D").typeText("orders").pressKeys("enter")
			s.setFrame(withPlan(paused, samplePlan(1), nil))
			s.typeText("orders").pressKeys("enter", tt.confirmKey)

			showProgress := func(progress model.PlanProgress, nextStep model.Step) {
				progress.Number = 1
				f := withPlan(paused, samplePlan(1), &progress)
				f.At = nextStep
				s.setFrame(f)
			}

			showProgress(model.PlanProgress{State: "running"}, nil)
			checkOmits(t, "while the plan runs", s.text(), advice)

			showProgress(model.PlanProgress{State: "done", Done: true}, paused.At)
			checkOmits(t, "while the controller has steps left", s.text(), advice)

			showProgress(model.PlanProgress{State: "abandoned", Done: true}, nil)
			checkContains(t, "abandoned", s.text(), "Your request has ended. "+advice)

			showProgress(model.PlanProgress{State: "done", Done: true}, nil)
			checkContains(t, "done", s.text(), "Your request is complete. "+advice)
			checkContains(t, "done, in Home", s.pressKeys("1").text(), advice)
		})
	}
}

// Dropping an outdated step usually needs a typed confirmation if it may lose data. y is enough if the
// only loss is a topic that would be deleted anyway.
func TestDropNeedsOnlyYIfTopicIsDeletedAnyway(t *testing.T) {
	f := outdatedFrame(model.MayLoseData)
	f.Drop.Plan.DeletedAnyway = []string{"clicks"}

	s := newScreen(f, 80, 24).pressKeys("4", "space")
	checkContains(t, "the prompt", s.text(), "A pending request will delete clicks", "y drop")

	s.pressKeys("y")
	var want model.Command = model.DropStep{Position: f.Position}
	if !slices.Contains(s.commands, want) {
		t.Errorf("got commands %#v, want %#v among them", s.commands, want)
	}
}

// A dialog may close by itself while the operator types the answer. The letters must not run commands.
func TestLateAnswerToClosedDialogIsIgnored(t *testing.T) {
	f := outdatedFrame(model.MayLoseData)
	tests := []struct {
		name      string
		endAnswer func(*screen)
	}{
		{"until enter", func(s *screen) { s.pressKeys("enter") }},
		{"until esc", func(s *screen) { s.pressKeys("esc") }},
		{"until typing stops", func(*screen) { time.Sleep(lateKeyWindow) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				// The dialog opens, and closes again because the next frame is no longer paused.
				s := newScreen(f, 80, 24).pressKeys("4", "space")
				s.setFrame(labFrame())
				s.commands = nil

				for _, letter := range "abandon" {
					time.Sleep(lateKeyWindow - time.Millisecond)
					s.pressKeys(string(letter))
					checkContains(t, string(letter), s.text(), "key ignored")
				}
				checkScreenSentNothing(t, "after the letters", s)
				checkScreenHasNoDialog(t, "after the letters", s)

				// Then keys work again.
				tt.endAnswer(s)
				s.pressKeys("?")
				if got := s.dialogs.len(); got != 1 {
					t.Errorf("after ?: got %d dialogs, want the help", got)
				}
			})
		})
	}
}
