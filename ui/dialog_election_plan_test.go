package ui

import (
	"testing"

	"kstate/model"
)

// On a real cluster, the election dialog shows a plan along with its preview, and y confirms that plan.
// These tests start from plannedElectionScreen (see dialog_election_fixtures_test.go), which has already
// requested the preview and the plan. While electPreferred is its last command, nothing is confirmed.

// sentAfterPlanRequest returns the commands that a plannedElectionScreen has sent since those two requests.
func sentAfterPlanRequest(s *screen) []model.Command { return s.commands[2:] }

func TestYConfirmsPlanShownWithPreview(t *testing.T) {
	s := plannedElectionScreen(keepElectionPlan)
	checkContains(t, "the preview", s.text(),
		"1 leader will change", "Tested on a copy: no data loss.", "broker 11 is slow")

	s.pressKeys("y")
	checkSentExactly(t, s.commands, model.PreviewElection{}, electPreferred, model.Consent{Number: 1, Typed: "y"})

	// If the plan then fails, the reason appears along with the graphs.
	failure := &model.PlanProgress{
		Number: 1,
		State:  model.PlanFailed,
		Lines:  []model.PlanLine{{Text: "nothing was written"}},
	}
	failed := withPlan(s.frame, s.frame.Plan, failure)
	failed.Notices = model.Notices{{Seq: 1, Level: model.Error, Text: "elect leaders: nothing was written"}}
	s.setFrame(failed)
	checkContains(t, "after the failure", s.text(), "nothing was written", "Partitions", "Replicas")
}

func TestYConfirmsOnlySafePlanShownInFull(t *testing.T) {
	changes := map[string]func(*model.Frame){
		"no plan yet":               func(f *model.Frame) { f.Plan = nil },
		"plan of another command":   func(f *model.Frame) { f.Planned = model.MoveController{} },
		"failed check":              func(f *model.Frame) { f.Plan.Checks = []model.PlanCheck{{Saw: "no"}} },
		"safety is only assumed":    func(f *model.Frame) { f.Plan.Risk = model.NoDataLossAssumed },
		"warning that does not fit": func(f *model.Frame) { f.Plan.Warnings = []string{tooLongElectionWarning} },
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			s := plannedElectionScreen(change).pressKeys("y")
			checkLastSent(t, s, electPreferred)
		})
	}

	t.Run("plan not drawn yet", func(t *testing.T) {
		s := plannedElectionScreen(keepElectionPlan)
		s.press(keyPress("y")) // unlike pressKeys, press doesn't draw first
		checkLastSent(t, s, electPreferred)
	})
}

func TestYDoesNotConfirmReplacedElectionPlan(t *testing.T) {
	replacements := map[string]func(*screen){
		"another strategy": func(s *screen) { s.pressKeys(uncleanTab).answerElectionPreview().draw() },
		"a newer plan": func(s *screen) {
			newer := *s.frame.Plan
			newer.Number++
			s.setFrame(withPlan(s.frame, &newer, nil))
		},
	}
	for name, replace := range replacements {
		t.Run(name, func(t *testing.T) {
			s := plannedElectionScreen(keepElectionPlan)
			s.draw()

			replace(s)
			s.press(keyPress("y"))

			checkLastSentIsNot[model.Consent](t, s)
		})
	}
}

// If a warning doesn't fit, y opens the whole plan. That y may be held down, and must not also confirm it.
func TestHeldYDoesNotConfirmPlanThatItOpened(t *testing.T) {
	s := plannedElectionScreen(func(f *model.Frame) { f.Plan.Warnings = []string{tooLongElectionWarning} })

	s.pressKeys("y")

	if !s.dialogs.top().(*planDialog).guard.hasIgnoredKey() {
		t.Error("the plan would accept a repeat of y, want it ignored")
	}
}

func TestYSaysWhyThereIsNoElectionPlan(t *testing.T) {
	t.Run("not ready", func(t *testing.T) {
		s := plannedElectionScreen(func(f *model.Frame) { f.Plan = nil })
		checkContains(t, "after y", s.pressKeys("y").text(), "the preview wasn't ready. Press the key")
	})

	t.Run("planning failed", func(t *testing.T) {
		s := plannedElectionScreen(func(f *model.Frame) {
			f.Plan = nil
			f.Notices.Add(testNow, model.Error, "the brokers do not answer")
		})
		checkContains(t, "after y", s.pressKeys("y").text(), "Nothing was done: the brokers do not answer.")
	})
}

// The key s steps through the election. It needs the same confirmation as y, and pauses the controller
// only once that is given.
func TestSConfirmsElectionAndPauses(t *testing.T) {
	inControlMode := func(risk model.Risk) *screen {
		return plannedElectionScreen(func(f *model.Frame) {
			f.Mode = model.ControlMode
			f.Plan.Risk = risk
		})
	}
	pause := model.Pause{ForPlan: true}

	t.Run("no data loss", func(t *testing.T) {
		s := inControlMode(model.NoDataLoss).pressKeys("s")

		checkSentExactly(t, sentAfterPlanRequest(s), pause, model.Consent{Number: 1, Typed: "y"})
		checkStepViewIsOpen(t, s)
		checkDialogsOpen(t, s, 0)
	})

	t.Run("data loss needs the name first", func(t *testing.T) {
		s := inControlMode(model.MayLoseData).pressKeys("s")
		checkContains(t, "after s", s.text(), "To confirm, type all")
		checkNothingSent(t, sentAfterPlanRequest(s))

		s.typeText("all").pressKeys("enter")
		checkSentExactly(t, sentAfterPlanRequest(s), pause, model.Consent{Number: 1, Typed: "all"})
		checkStepViewIsOpen(t, s)
	})

	t.Run("admin mode cannot step Kafka's controller", func(t *testing.T) {
		s := plannedElectionScreen(keepElectionPlan).pressKeys("s")

		checkNothingSent(t, sentAfterPlanRequest(s))
	})
}

func TestElectionWarnsOnceOfLessEvenLeaders(t *testing.T) {
	f := electionFrame()
	f.Mode = model.AdminMode
	unevenPreview := *openElectionDialog(f).frame.Preview
	unevenPreview.Uneven = true

	// Both the preview and the plan say that leaders become less even.
	s := newScreen(f, 80, 24).pressKeys("V")
	previewed := *s.frame
	previewed.Preview = &unevenPreview
	s.setFrame(&previewed)
	warning := lessEvenPrefix + ": 0 to 12 leaders per broker"
	plan := &model.Plan{Number: 1, Confirm: "all", Risk: model.NoDataLoss, Warnings: []string{warning}}
	planned := withPlan(s.frame, plan, nil)
	planned.Planned = electPreferred
	s.setFrame(planned)

	checkContains(t, "the dialog", s.text(), "[1 preferred]", "Tested on a copy", "choose balance")
	checkPhraseCount(t, s.text(), "less balanced", 1)
}
