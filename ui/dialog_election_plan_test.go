package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The dialog closes after the consent, so the reason must appear along with Home's state graphs.
func TestFailureOfConfirmedElectionIsShown(t *testing.T) {
	s := plannedElectionScreen(frame.AdminMode, command.NoDataLoss).pressKeys("y")

	failure := &command.PlanProgress{
		Number: 1,
		State:  command.PlanFailed,
		Lines:  []command.PlanLine{{Text: "nothing was written"}},
	}
	failed := withPlan(s.frame, s.frame.Plan, failure)
	failed.Notices = frame.Notices{{Seq: 1, Level: model.Error, Text: "elect leaders: nothing was written"}}
	s.setFrame(failed)

	checkContains(t, "the reason", s.text(), "nothing was written")
	checkContains(t, "the graphs", s.text(), "Partitions", "Replicas")
}

// The key s steps through the election. It needs the same confirmation as y, and pauses the controller
// only once that is given.
func TestSConfirmsElectionAndPauses(t *testing.T) {
	pause := command.Pause{ForPlan: true}

	t.Run("no data loss", func(t *testing.T) {
		s := plannedElectionScreen(frame.ControlMode, command.NoDataLoss).pressKeys("s")

		checkSentExactly(t, s.commands, command.PreviewElection{}, electPreferred,
			pause, command.Consent{Number: 1, Typed: "y"})
		checkStepViewIsOpen(t, s)
		checkDialogsOpen(t, s, 0)
	})

	t.Run("data loss needs the name first", func(t *testing.T) {
		s := plannedElectionScreen(frame.ControlMode, command.MayLoseData).pressKeys("s")
		checkContains(t, "after s", s.text(), "To confirm, type all")
		checkNoneSent[command.Consent](t, s)

		s.typeText("all").pressKeys("enter")
		checkSentExactly(t, s.commands, command.PreviewElection{}, electPreferred,
			pause, command.Consent{Number: 1, Typed: "all"})
		checkStepViewIsOpen(t, s)
	})

	t.Run("admin mode cannot step Kafka's controller", func(t *testing.T) {
		s := plannedElectionScreen(frame.AdminMode, command.NoDataLoss).pressKeys("s")

		checkNoneSent[command.Consent](t, s)
	})
}
