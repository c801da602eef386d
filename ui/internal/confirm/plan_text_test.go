package confirm

import (
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/ui/internal/dialogtest"
)

// On a real cluster, a command such as DeleteTopic only requests a plan, which arrives in a later frame. These
// tests cover what the plan dialog shows, before and after the operator confirms the plan.
//
// sample.DeletionPlan(n) is plan number n. It deletes orders, and is confirmed by typing that name.

func TestPlanDialogShowsProgress(t *testing.T) {
	s := requestPlan(command.Reassign{TopicPartition: model.TP("orders", 0)}).Resize(160, 50)
	plan := &command.Plan{Number: 2, What: "reassign orders-0", Confirm: "orders", Risk: command.MayLoseData}
	s.AnswerPlan(plan)
	showProgress := func(progress command.PlanProgress, lines ...string) {
		for _, text := range lines {
			progress.Lines = append(progress.Lines, command.PlanLine{At: sample.Now, Text: text})
		}
		f := *s.Env.Frame
		f.Outcome = &progress
		s.SetFrame(&f)
	}

	s.Type("orders").Press("enter")
	dialogtest.CheckContains(t, "after the consent", s.Text(), "writing …")

	showProgress(command.PlanProgress{Number: 1}, "a line of plan 1")
	dialogtest.CheckOmits(t, "the progress of another plan", s.Text(), "a line of plan 1")

	showProgress(command.PlanProgress{Number: 2, State: "waiting"}, "written", "waiting: broker 2 is down")
	dialogtest.CheckContains(t, "while waiting", s.Text(), "waiting: broker 2 is down", "keeps watching")

	showProgress(command.PlanProgress{Number: 2, State: "done", Done: true}, "done: gone")
	dialogtest.CheckContains(t, "when done", s.Text(), "done: gone")
	dialogtest.CheckOmits(t, "when done", s.Text(), "keeps watching")

	sentBefore := len(s.Commands)
	s.Press("esc")
	dialogtest.CheckDialogsOpen(t, s, 0)
	dialogtest.CheckNothingSent(t, s.Commands[sentBefore:])
}

func TestPlanDialogSaysWhyPlanningFailed(t *testing.T) {
	s := requestControllerMovePlan()

	s.Refuse("the connection is lost")
	dialogtest.CheckContains(t, "the dialog", s.Text(), "No plan", "The connection is lost.")
	dialogtest.CheckOmits(t, "the dialog", s.Text(), "planning …")

	// There is no plan to withdraw.
	s.Press("esc")
	dialogtest.CheckDialogsOpen(t, s, 0)
	dialogtest.CheckSentExactly(t, s.Commands, command.MoveController{})
}

func TestPlanDialogSaysWhyConsentWasRefused(t *testing.T) {
	s := requestControllerMovePlan().AnswerPlan(controllerMovePlan(command.NoDataLoss)).Press("y")

	s.Refuse("nothing was written: there is a newer plan")

	dialogtest.CheckContains(t, "the dialog", s.Text(), "Refused", "there is a newer plan")
	dialogtest.CheckOmits(t, "the dialog", s.Text(), "writing …", "keeps watching")
}

func TestPlanDialogKeepsShowingConfirmedPlan(t *testing.T) {
	s := requestDeletionPlan().AnswerPlan(sample.DeletionPlan(2))
	s.Type("orders").Press("enter")

	later := sample.DeletionPlan(3)
	later.What = "delete topic clicks"
	f := *s.Env.Frame
	f.Plan = later
	s.SetFrame(&f)

	dialogtest.CheckContains(t, "the dialog", s.Text(), "Confirmed", "delete topic orders")
}

// The question has the topic's whole name. The title, "delete topic NAME", repeats it only if that fits into
// the dialog's 76 columns. The name may be wrapped, so the test counts its letters.
func TestPlanDialogShowsLongNameWhole(t *testing.T) {
	tests := []struct {
		name        string
		length      int
		wantInTitle bool
	}{
		{name: "long name", length: 34, wantInTitle: true},
		{name: "title just fits", length: 63, wantInTitle: true},
		{name: "title is just too long", length: 64, wantInTitle: false},
		{name: "name fills a row", length: 76, wantInTitle: false},
		{name: "longest name in Kafka", length: 249, wantInTitle: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			name := strings.Repeat("Q", tt.length) // no other text on the screen has a Q
			plan := sample.DeletionPlan(2)
			plan.What = "delete topic " + name
			plan.Confirm = name

			s := requestPlan(command.DeleteTopic{Topic: name})
			s.AnswerPlan(plan)

			wantTitle := "delete the topic"
			wantLetters := tt.length
			if tt.wantInTitle {
				wantTitle = plan.What
				wantLetters = 2 * tt.length
			}
			dialogtest.CheckContains(t, "the plan", s.Text(), wantTitle, "enter delete")
			dialogtest.CheckPhraseCount(t, s.Text(), "Q", wantLetters)
		})
	}
}

// The summary counts the leader changes of each topic, and puts internal topics last.
func TestPlanDialogGroupsManyLeaderChangesByTopic(t *testing.T) {
	plan := &command.Plan{
		Risk:    command.NoDataLoss,
		Leaders: &command.LeaderPlan{},
		Expect:  []command.Expectation{{Text: "broker 1: 20 -> 0 leaders"}},
	}
	for _, topic := range []string{"__consumer_offsets", "orders"} {
		for n := range int32(10) {
			change := command.LeaderChange{TopicPartition: model.TP(topic, n), OldLeader: 1, Leader: 2}
			plan.Leaders.Changes = append(plan.Leaders.Changes, change)
			plan.Expect = append(plan.Expect, command.ExpectationFor(change.TopicPartition, change.Result()))
		}
	}
	s := requestPlan(command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}}).Resize(120, 40)
	s.AnswerPlan(plan)

	above, below, _ := strings.Cut(s.Text(), "__consumer_offsets")
	dialogtest.CheckContains(t, "above the internal topic", above, "broker 1: 20 → 0", "orders: 10 new leaders")
	dialogtest.CheckOmits(t, "below the internal topic", below, "orders-0")

	s.Press("tab")
	dialogtest.CheckContains(t, "the details", s.Text(), "orders-9: leader 1 -> 2")
}
