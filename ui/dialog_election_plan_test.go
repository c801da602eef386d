package ui

import (
	"testing"
	"testing/synctest"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// On a real cluster, the election dialog shows a plan along with its preview, and y confirms that plan by
// sending a Consent. Most tests start from plannedElectionScreen (see dialog_election_fixtures_test.go). It has
// requested the preview and the plan, and has just received plan 1, which is safe and changes one leader.

// checkSentAfterPlanRequest checks what a plannedElectionScreen has sent since it requested the plan.
func checkSentAfterPlanRequest(t *testing.T, s *screen, want ...command.Command) {
	t.Helper()
	requests := []command.Command{command.PreviewElection{}, electPreferred}
	checkSentExactly(t, s.commands, append(requests, want...)...)
}

// checkElectionNotConfirmed checks that a plannedElectionScreen has sent nothing since it requested the plan.
func checkElectionNotConfirmed(t *testing.T, s *screen) {
	t.Helper()
	checkSentAfterPlanRequest(t, s)
}

func TestYConfirmsPlanShownWithPreview(t *testing.T) {
	s := plannedElectionScreen()
	checkContains(t, "the preview", s.text(),
		"1 leader will change", "Tested on a copy: no data loss.", "broker 11 is slow")

	s.pressKeys("y")
	checkSentAfterPlanRequest(t, s, command.Consent{Number: 1, Typed: "y"})
}

// The dialog closes after the consent, so the reason must appear along with Home's state graphs.
func TestFailureOfConfirmedElectionIsShown(t *testing.T) {
	s := plannedElectionScreen().pressKeys("y")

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

func TestYConfirmsOnlySafePlanShownInFull(t *testing.T) {
	failedCheck := command.PlanCheck{OK: false, Saw: "no"}
	changes := map[string]func(*frame.Frame){
		"no plan yet":             func(f *frame.Frame) { f.Plan = nil },
		"plan of another request": func(f *frame.Frame) { f.PlanRequest-- },
		"failed check":            func(f *frame.Frame) { f.Plan.Checks = []command.PlanCheck{failedCheck} },
		"safety is only assumed":  func(f *frame.Frame) { f.Plan.Risk = command.NoDataLossAssumed },
		"warning that does not fit": func(f *frame.Frame) {
			f.Plan.Warnings = command.OtherWarnings(tooLongElectionWarning)
		},
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			s := plannedElectionScreen(change).pressKeys("y")
			checkElectionNotConfirmed(t, s)
		})
	}

	t.Run("only the preview finds harm", func(t *testing.T) {
		f := needsUncleanElectionFrame()
		f.Mode = frame.AdminMode
		s := previewElectionTab(f, uncleanTab).answerPlanRequest(&command.Plan{Number: 1, Risk: command.NoDataLoss})

		s.pressKeys("y")

		checkNoneSent[command.Consent](t, s)
	})

	t.Run("plan not drawn yet", func(t *testing.T) {
		s := plannedElectionScreen()
		s.pressWithoutDrawing("y")
		checkElectionNotConfirmed(t, s)
	})
}

func TestYDoesNotConfirmReplacedElectionPlan(t *testing.T) {
	t.Run("another strategy", func(t *testing.T) {
		s := plannedElectionScreen()
		s.pressKeys(uncleanTab).answerElectionPreview() // the frame still has the preferred election's plan

		s.pressKeys("y")

		checkNoneSent[command.Consent](t, s)
	})

	t.Run("a newer plan", func(t *testing.T) {
		s := plannedElectionScreen()
		s.draw() // the operator sees the first plan
		s.receiveNewerPlan()

		s.pressWithoutDrawing("y")

		checkNoneSent[command.Consent](t, s)
	})
}

// If a warning doesn't fit, y opens the whole plan. That y may be held down, and must not also confirm it.
func TestHeldYDoesNotConfirmPlanThatItOpened(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := plannedElectionScreen(func(f *frame.Frame) {
			f.Plan.Warnings = command.OtherWarnings(tooLongElectionWarning)
		})

		s.pressKeys("y", "y")
		checkElectionNotConfirmed(t, s)

		letGoOfKey()
		s.pressKeys("y")
		checkSentAfterPlanRequest(t, s, command.Consent{Number: 1, Typed: "y"})
	})
}

// Kafka's controller takes no request for its offline strategy, even if that would elect a leader.
func TestOfflineStrategyIsOnlyPreviewedInAdminMode(t *testing.T) {
	const deadBroker, leaderEpoch = 9, 1
	orders0 := model.TP("orders", 0)
	c := needsUncleanElectionFrame().View.Thaw()
	c.PutLeadership(orders0, leadership(model.NoLeader, leaderEpoch, deadBroker, 1))
	f := frameWithCluster(c)
	f.Mode = frame.AdminMode

	s := previewElectionTab(f, offlineTab).pressKeys("y")

	checkContains(t, "the tab", s.text(), "1 leader will change", "only the controller runs this election")
	checkNothingSent(t, s.commandsWithoutPreviews())
}

func TestYSaysWhyThereIsNoElectionPlan(t *testing.T) {
	t.Run("not ready", func(t *testing.T) {
		s := plannedElectionScreen(func(f *frame.Frame) { f.Plan = nil })
		s.pressKeys("y")
		checkContains(t, "after y", s.text(), "the preview wasn't ready. Press the key")
	})

	t.Run("planning failed", func(t *testing.T) {
		s := plannedElectionScreen(func(f *frame.Frame) { f.Plan = nil }).refuseLastCommand("the brokers do not answer")
		s.pressKeys("y")
		checkContains(t, "after y", s.text(), "Nothing was done: the brokers do not answer.")
	})
}

func TestElectionKeepsPlanningDespiteUnrelatedWarning(t *testing.T) {
	s := plannedElectionScreen(func(f *frame.Frame) {
		f.Plan = nil
		f.Notices.Add(testNow, model.Warn, "broker 7 is down")
	})

	checkContains(t, "the dialog", s.text(), "Testing it on a copy …")
	checkOmits(t, "the dialog", s.text(), "No plan")
}

// The key s steps through the election. It needs the same confirmation as y, and pauses the controller
// only once that is given.
func TestSConfirmsElectionAndPauses(t *testing.T) {
	inControlMode := func(risk command.Risk) *screen {
		return plannedElectionScreen(func(f *frame.Frame) {
			f.Mode = frame.ControlMode
			f.Plan.Risk = risk
		})
	}
	pause := command.Pause{ForPlan: true}

	t.Run("no data loss", func(t *testing.T) {
		s := inControlMode(command.NoDataLoss).pressKeys("s")

		checkSentAfterPlanRequest(t, s, pause, command.Consent{Number: 1, Typed: "y"})
		checkStepViewIsOpen(t, s)
		checkDialogsOpen(t, s, 0)
	})

	t.Run("data loss needs the name first", func(t *testing.T) {
		s := inControlMode(command.MayLoseData).pressKeys("s")
		checkContains(t, "after s", s.text(), "To confirm, type all")
		checkElectionNotConfirmed(t, s)

		s.typeText("all").pressKeys("enter")
		checkSentAfterPlanRequest(t, s, pause, command.Consent{Number: 1, Typed: "all"})
		checkStepViewIsOpen(t, s)
	})

	t.Run("admin mode cannot step Kafka's controller", func(t *testing.T) {
		s := plannedElectionScreen().pressKeys("s")

		checkElectionNotConfirmed(t, s)
	})
}

// The preview and the plan may both say that leaders will be spread less evenly.
func TestElectionWarnsOnceOfLessEvenLeaders(t *testing.T) {
	f := electionFrame()
	f.Mode = frame.AdminMode
	s := newScreen(f, 80, 24).pressKeys(keyElect)

	// The preview arrives with its warning, and then the plan with the same one.
	previewed := *f
	previewed.Preview = engine.PreviewScope(f.View, model.NoIBP, 0, model.Scope{}, nil, nil)
	previewed.Preview.Uneven = true
	previewed.PreviewRequest = s.lastSent.Request
	s.setFrame(&previewed)
	warning := "leadership will be less balanced: 0 to 12 leaders per broker"
	warnings := []command.Warning{{Kind: command.LessEvenWarning, Text: warning}}
	s.answerPlanRequest(&command.Plan{Number: 1, Confirm: "all", Risk: command.NoDataLoss, Warnings: warnings})

	checkContains(t, "the dialog", s.text(), "[1 preferred]", "Tested on a copy", "choose balance")
	checkPhraseCount(t, s.text(), "less balanced", 1)
}
