package ui

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model/command"
	"kstate/model/frame"
)

// In control mode, kstate is the controller of a real cluster. A pause holds up that cluster, whose other
// clients go on sending requests. These tests check what the operator is told about that.

// waitingClientFrame is paused in the operator's own deletion of orders, and the pause times out in 120 s.
// Another client is waiting to delete clicks.
func waitingClientFrame() *frame.Frame {
	f := noWayBackFrame()
	f.Pause.ClientWaits = true
	f.Pause.ClientRequest = "to delete clicks"
	return f
}

func TestPauseNamesWaitingRequest(t *testing.T) {
	s := newStepViewScreen(waitingClientFrame(), 80, 24)

	checkContains(t, "Step", s.text(), "client waiting to delete clicks")
}

// When a pause times out, a deletion that the operator is stepping through is abandoned. Any other goes ahead.
func TestPauseWarnsThatTimeoutFinishesUnsteppedDeletion(t *testing.T) {
	f := waitingClientFrame()
	f.Pause.Stepped = nil // the operator is not stepping through the deletion of orders

	s := newStepViewScreen(f, 80, 24)

	checkContains(t, "Step", s.text(), "resuming in 120 s; will delete orders")
}

func TestPauseAdvisesResumingOnceRequestHasEnded(t *testing.T) {
	const advice = "Press space to resume the controller"
	tests := []struct{ name, confirmKey string }{
		{"step through the plan", keyStepThrough},
		{"run the plan", keyYes},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreenAskingHowToDeleteOrders().pressKeys(tt.confirmKey)
			running := command.PlanProgress{Number: ordersPlanNumber, State: "running"}
			abandoned := command.PlanProgress{Number: ordersPlanNumber, State: "abandoned", Done: true}
			done := command.PlanProgress{Number: ordersPlanNumber, State: "done", Done: true}

			s.setFrame(idleFrameWithProgress(running))
			checkOmits(t, "while the plan runs", s.text(), advice)

			s.setFrame(busyFrameWithProgress(done))
			checkOmits(t, "while the controller has steps left", s.text(), advice)

			s.setFrame(idleFrameWithProgress(abandoned))
			checkContains(t, "abandoned", s.text(), "Your request has ended. "+advice)

			s.setFrame(idleFrameWithProgress(done))
			checkContains(t, "done", s.text(), "Your request is complete. "+advice)

			s.openPage("Home")
			checkContains(t, "done, in Home", s.text(), advice)
		})
	}
}

// busyFrameWithProgress reports the progress of the plan to delete orders. The controller is paused before a step.
func busyFrameWithProgress(progress command.PlanProgress) *frame.Frame {
	return withPlan(pausedRealControllerFrame(), samplePlan(ordersPlanNumber), &progress)
}

// idleFrameWithProgress is like busyFrameWithProgress, but the paused controller has no step to take.
func idleFrameWithProgress(progress command.PlanProgress) *frame.Frame {
	f := busyFrameWithProgress(progress)
	f.PendingStep = nil
	return f
}

// In outdatedFrame, the controller is paused before it elects a broker that has died during the pause. That
// step must not be taken, so the key to resume opens a dialog that offers to drop it.
//
// Dropping a step usually needs a typed confirmation if it may lose data. y is enough if the only loss is a
// topic that would be deleted anyway.
func TestDropNeedsOnlyYIfTopicIsDeletedAnyway(t *testing.T) {
	f := outdatedFrame(command.MayLoseData)
	f.Drop.Plan.DeletedAnyway = []string{"clicks"}

	s := newStepViewScreen(f, 80, 24).pressKeys(keyPauseOrResume)
	checkContains(t, "the prompt", s.text(), "A pending request will delete clicks", "y drop")

	s.pressKeys(keyYes)
	var want command.Command = command.DropStep{Position: f.Position}
	if !slices.Contains(s.commands, want) {
		t.Errorf("got commands %#v, want %#v among them", s.commands, want)
	}
}

// A dialog may close by itself while the operator types the answer. The letters must not run commands.
func TestLateAnswerToClosedDialogIsIgnored(t *testing.T) {
	f := outdatedFrame(command.MayLoseData)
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
				// The dialog to drop the step opens, and closes again because the controller resumes by itself.
				s := newStepViewScreen(f, 80, 24).pressKeys(keyPauseOrResume)
				s.setFrame(labFrame())
				s.commands = nil

				// Each letter comes just before the dashboard would stop expecting more of the answer.
				for _, letter := range "abandon" {
					time.Sleep(lateKeyWindow - time.Millisecond)
					s.pressKeys(string(letter))
					checkContains(t, string(letter), s.text(), "key ignored")
				}
				checkScreenSentNothing(t, "after the letters", s)
				checkScreenHasNoDialog(t, "after the letters", s)

				// Then keys work again.
				tt.endAnswer(s)
				s.pressKeys(keyHelp)
				if got := s.dialogs.len(); got != 1 {
					t.Errorf("after ?: got %d dialogs, want the help", got)
				}
			})
		})
	}
}
