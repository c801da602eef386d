package election

import (
	"testing"
	"testing/synctest"

	"kstate/engine"
	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

// On a real cluster, the election dialog shows a plan along with its preview, and y confirms that plan by
// sending a Consent. Most tests start from plannedScreen (see fixtures_test.go). It has
// requested the preview and the plan, and has just received plan 1, which is safe and changes one leader.

// checkSentAfterPlanRequest checks what a plannedScreen has sent since it requested the plan.
func checkSentAfterPlanRequest(t *testing.T, s *dialogtest.Screen, want ...command.Command) {
	t.Helper()
	requests := []command.Command{command.PreviewElection{}, electPreferred}
	dialogtest.CheckSentExactly(t, s.Commands, append(requests, want...)...)
}

// checkElectionNotConfirmed checks that a plannedScreen has sent nothing since it requested the plan.
func checkElectionNotConfirmed(t *testing.T, s *dialogtest.Screen) {
	t.Helper()
	checkSentAfterPlanRequest(t, s)
}

func TestYConfirmsPlanShownWithPreview(t *testing.T) {
	s := plannedScreen()
	dialogtest.CheckContains(t, "the preview", s.Text(),
		"1 leader will change", "Tested on a copy: no data loss.", "broker 11 is slow")

	s.Press("y")
	checkSentAfterPlanRequest(t, s, command.Consent{Number: 1, Typed: "y"})
}

func TestYConfirmsOnlySafePlanShownInFull(t *testing.T) {
	failedCheck := command.PlanCheck{OK: false, Saw: "no"}
	changes := map[string]func(*frame.Frame){
		"no plan yet":             func(f *frame.Frame) { f.Plan = nil },
		"plan of another request": func(f *frame.Frame) { f.PlanRequest-- },
		"failed check":            func(f *frame.Frame) { f.Plan.Checks = []command.PlanCheck{failedCheck} },
		"safety is only assumed":  func(f *frame.Frame) { f.Plan.Risk = command.NoDataLossAssumed },
		"warning that does not fit": func(f *frame.Frame) {
			f.Plan.Warnings = command.OtherWarnings(tooLongWarning)
		},
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			s := plannedScreen(change).Press("y")
			checkElectionNotConfirmed(t, s)
		})
	}

	t.Run("only the preview finds harm", func(t *testing.T) {
		f := sample.NeedsUncleanElectionFrame()
		f.Mode = frame.AdminMode
		s := previewTab(f, uncleanTab).AnswerPlan(&command.Plan{Number: 1, Risk: command.NoDataLoss})

		s.Press("y")

		dialogtest.CheckNoneSent[command.Consent](t, s)
	})

	t.Run("plan not drawn yet", func(t *testing.T) {
		s := plannedScreen()
		s.PressWithoutDrawing("y")
		checkElectionNotConfirmed(t, s)
	})
}

func TestYDoesNotConfirmReplacedElectionPlan(t *testing.T) {
	t.Run("another strategy", func(t *testing.T) {
		s := plannedScreen()
		s.Press(uncleanTab).AnswerPreview() // the frame still has the preferred election's plan

		s.Press("y")

		dialogtest.CheckNoneSent[command.Consent](t, s)
	})

	t.Run("a newer plan", func(t *testing.T) {
		s := plannedScreen()
		s.Draw() // the operator sees the first plan
		s.RenumberPlan()

		s.PressWithoutDrawing("y")

		dialogtest.CheckNoneSent[command.Consent](t, s)
	})
}

// If a warning doesn't fit, y opens the whole plan. That y may be held down, and must not also confirm it.
func TestHeldYDoesNotConfirmPlanThatItOpened(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := plannedScreen(func(f *frame.Frame) {
			f.Plan.Warnings = command.OtherWarnings(tooLongWarning)
		})

		s.Press("y", "y")
		checkElectionNotConfirmed(t, s)

		dialogtest.LetGoOfKey()
		s.Press("y")
		checkSentAfterPlanRequest(t, s, command.Consent{Number: 1, Typed: "y"})
	})
}

// Kafka's controller takes no request for its offline strategy, even if that would elect a leader.
func TestOfflineStrategyIsOnlyPreviewedInAdminMode(t *testing.T) {
	const deadBroker, leaderEpoch = 9, 1
	orders0 := model.TP("orders", 0)
	c := sample.NeedsUncleanElectionFrame().View.Thaw()
	c.PutLeadership(orders0, sample.Leadership(model.NoLeader, leaderEpoch, deadBroker, 1))
	f := sample.FrameOf(c)
	f.Mode = frame.AdminMode

	s := previewTab(f, offlineTab).Press("y")

	dialogtest.CheckContains(t, "the tab", s.Text(), "1 leader will change", "only the controller runs this election")
	dialogtest.CheckNothingSent(t, changesSent(s))
}

func TestYSaysWhyThereIsNoElectionPlan(t *testing.T) {
	t.Run("not ready", func(t *testing.T) {
		s := plannedScreen(func(f *frame.Frame) { f.Plan = nil })
		s.Press("y")
		dialogtest.CheckContains(t, "after y", s.Text(), "the preview wasn't ready. Press the key")
	})

	t.Run("planning failed", func(t *testing.T) {
		s := plannedScreen(func(f *frame.Frame) { f.Plan = nil }).Refuse("the brokers do not answer")
		s.Press("y")
		dialogtest.CheckContains(t, "after y", s.Text(), "Nothing was done: the brokers do not answer.")
	})
}

func TestElectionKeepsPlanningDespiteUnrelatedWarning(t *testing.T) {
	s := plannedScreen(func(f *frame.Frame) {
		f.Plan = nil
		f.Notices.Add(sample.Now, model.Warn, "broker 7 is down")
	})

	dialogtest.CheckContains(t, "the dialog", s.Text(), "Testing it on a copy …")
	dialogtest.CheckOmits(t, "the dialog", s.Text(), "No plan")
}

// The preview and the plan may both say that leaders will be spread less evenly.
func TestElectionWarnsOnceOfLessEvenLeaders(t *testing.T) {
	f := sample.ElectionFrame()
	f.Mode = frame.AdminMode
	s := open(f)

	// The preview arrives with its warning, and then the plan with the same one.
	previewed := *f
	previewed.Preview = engine.PreviewScope(f.View, model.NoIBP, 0, model.Scope{}, nil, nil)
	previewed.Preview.Uneven = true
	previewed.PreviewRequest = s.LastRequest()
	s.SetFrame(&previewed)
	warning := "leadership will be less balanced: 0 to 12 leaders per broker"
	warnings := []command.Warning{{Kind: command.LessEvenWarning, Text: warning}}
	s.AnswerPlan(&command.Plan{Number: 1, Confirm: "all", Risk: command.NoDataLoss, Warnings: warnings})

	dialogtest.CheckContains(t, "the dialog", s.Text(), "[1 preferred]", "Tested on a copy", "choose balance")
	dialogtest.CheckPhraseCount(t, s.Text(), "less balanced", 1)
}
