package confirm

import (
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/sample"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/dialogtest"
)

// On a real cluster, a command such as DeleteTopic only requests a plan, which arrives in a later frame. The
// plan dialog shows it, and sends a Consent when the operator confirms it: with y, or by typing a name if data
// may be lost. These tests cover what counts as a confirmation.
//
// sample.DeletionPlan(n) is plan number n. It deletes orders, and is confirmed by that name.

// requestPlan returns an 80x24 screen in admin mode, on which the dialog has requested the plan for c.
func requestPlan(c command.Command) *dialogtest.Screen {
	f := sample.LabFrame()
	f.Mode = frame.AdminMode
	plan := NewPlan(c)
	request, receipt := plan.Request()
	return dialogtest.Begin(dialogtest.EnvOf(f), dialog.Outcome{Open: plan, Request: request, Receipt: receipt})
}

func requestDeletionPlan() *dialogtest.Screen {
	return requestPlan(command.DeleteTopic{Topic: "orders"})
}
func requestControllerMovePlan() *dialogtest.Screen { return requestPlan(command.MoveController{}) }

// controllerMovePlan returns plan number 2. If it may lose data, it is confirmed by the name "controller".
func controllerMovePlan(risk command.Risk) *command.Plan {
	return &command.Plan{Number: 2, What: "move the controller", Confirm: "controller", Risk: risk}
}

func TestRiskyPlanIsConfirmedByTypedName(t *testing.T) {
	request := command.DeleteTopic{Topic: "orders"}

	// This plan answers another request, so it can't be confirmed.
	s := requestDeletionPlan()
	s.SetFrame(dialogtest.WithPlan(s.Env.Frame, sample.DeletionPlan(1), request, s.LastRequest()+1))
	dialogtest.CheckContains(t, "before the plan", s.Text(), "planning …")
	dialogtest.CheckOmits(t, "before the plan", s.Text(), "To confirm")
	s.Type("orders").Press("enter")

	// The right plan arrives.
	s.AnswerPlan(sample.DeletionPlan(2))

	// Neither y nor a part of the name confirms it.
	s.Press("y", "enter")
	s.Press("backspace") // the y has landed in the name's field
	s.Type("order").Press("enter")
	dialogtest.CheckContains(t, "after a wrong name", s.Text(), "Type orders to confirm.")
	dialogtest.CheckSentExactly(t, s.Commands, request)

	// The whole name confirms it, once.
	s.Type("s") // this completes "orders"
	s.Press("enter", "enter")
	dialogtest.CheckSentExactly(t, s.Commands, request, command.Consent{Number: 2, Typed: "orders"})
}

func TestImpossibleOrNeedlessPlanCannotBeConfirmed(t *testing.T) {
	impossible := sample.DeletionPlan(2)
	impossible.Checks[0] = command.PlanCheck{
		What: "the topic is not being deleted",
		Saw:  "topic orders is being deleted",
	}
	needless := sample.DeletionPlan(2)
	needless.Nothing = "it is so already"

	tests := []struct {
		name       string
		plan       *command.Plan
		wantReason string
	}{
		{"failed check", impossible, "Not possible: topic orders is being deleted"},
		{"nothing to do", needless, "nothing to do: it is so already"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := requestDeletionPlan()
			s.AnswerPlan(tt.plan)
			dialogtest.CheckContains(t, "the plan", s.Text(), tt.wantReason)

			s.Type("orders").Press("enter")

			dialogtest.CheckSentExactly(t, s.Commands, command.DeleteTopic{Topic: "orders"})
			dialogtest.CheckDialogsOpen(t, s, 0)
		})
	}
}

func TestYTypedAheadDoesNotConfirmPlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := requestControllerMovePlan()

		// Press y before the plan has arrived, and again before it is drawn.
		s.Press("y")
		dialogtest.LetGoOfKey()
		s.AnswerPlan(controllerMovePlan(command.NoDataLoss))
		s.PressWithoutDrawing("y")
		dialogtest.CheckContains(t, "after an early y", s.Text(), "y was pressed before the plan", "y apply")

		// A pasted y doesn't count either.
		dialogtest.LetGoOfKey()
		s.Paste("y")
		s.Press("enter")
		dialogtest.CheckSentExactly(t, s.Commands, command.MoveController{})

		s.Press("y")
		dialogtest.CheckLastSent(t, s, command.Consent{Number: 2, Typed: "y"})
	})
}

// A consent is for one plan, which the operator has seen.
func TestStrayInputSendsNoConsent(t *testing.T) {
	tests := []struct {
		name  string
		risk  command.Risk
		input func(*dialogtest.Screen)
	}{
		{
			name: "y before a newer plan is drawn",
			risk: command.NoDataLoss,
			input: func(s *dialogtest.Screen) {
				s.RenumberPlan()
				s.PressWithoutDrawing("y")
			},
		},
		{
			name:  "a name in place of y",
			risk:  command.NoDataLoss,
			input: func(s *dialogtest.Screen) { s.Type("controller").Press("enter") },
		},
		{
			name: "a name typed for an older plan",
			risk: command.MayLoseData,
			input: func(s *dialogtest.Screen) {
				s.Type("controller")
				s.RenumberPlan()
				s.Press("enter")
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := requestControllerMovePlan().AnswerPlan(controllerMovePlan(tt.risk))
			s.Draw() // the operator sees the plan

			tt.input(s)

			dialogtest.CheckSentExactly(t, s.Commands, command.MoveController{})
		})
	}
}

func TestSecondYSendsNoSecondConsent(t *testing.T) {
	s := requestControllerMovePlan().AnswerPlan(controllerMovePlan(command.NoDataLoss))

	s.Press("y", "y")

	dialogtest.CheckSentExactly(t, s.Commands, command.MoveController{}, command.Consent{Number: 2, Typed: "y"})
}

func TestQClosesPlanDialogOnlyAfterConsent(t *testing.T) {
	plan := sample.DeletionPlan(2)
	plan.Confirm = "q"

	// Until the consent, q is a letter of the name.
	s := requestDeletionPlan().Press("q") // the plan has not arrived yet
	s.AnswerPlan(plan)
	s.Press("q", "enter")
	dialogtest.CheckDialogsOpen(t, s, 1)
	dialogtest.CheckLastSent(t, s, command.Consent{Number: 2, Typed: "q"})

	s.Press("q")
	dialogtest.CheckDialogsOpen(t, s, 0)
}

// An open dialog would swallow the operator's next keys.
func TestDialogClosesOnceCreationIsConfirmed(t *testing.T) {
	for _, c := range []command.Command{command.CreateTopic{Topic: "new"}, command.AddPartitions{Topic: "orders"}} {
		s := requestPlan(c).AnswerPlan(&command.Plan{Number: 1, Risk: command.NoDataLoss})

		s.Press("y")

		dialogtest.CheckLastSent(t, s, command.Consent{Number: 1, Typed: "y"})
		dialogtest.CheckDialogsOpen(t, s, 0)
	}
}
