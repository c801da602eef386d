package ui

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// On a real cluster, a command such as DeleteTopic only requests a plan. The plan dialog shows that plan, and
// sends a Consent when the operator confirms it: with y, or by typing a name if data may be lost.
//
// The tests supply the plan in a later frame, with withPlan. samplePlan(n) is plan number n, which deletes
// orders and is confirmed by that name.

// requestDeletionPlan returns an 80x24 screen that has requested a plan for deleting orders.
func requestDeletionPlan(f *model.Frame) *screen {
	return newScreen(f, 80, 24).openPage("Topics").pressKeys("down", "D", "enter")
}

// requestControllerMovePlan returns an 80x24 screen that has requested a plan for moving the controller.
func requestControllerMovePlan() *screen {
	return newScreen(adminFrame(), 80, 24).pressKeys("M")
}

func TestRiskyPlanIsConfirmedByTypedName(t *testing.T) {
	request := model.DeleteTopic{Topic: "orders"}

	// The plan of an earlier change is not the answer to this request, so it can't be confirmed.
	f := adminFrame()
	f.Plan = samplePlan(1)
	s := requestDeletionPlan(f)
	checkSentExactly(t, s.commands, request)
	checkContains(t, "before the plan", s.text(), "planning …")
	checkOmits(t, "before the plan", s.text(), "To confirm")
	s.typeText("orders").pressKeys("enter")

	// The right plan arrives, and tab shows its details.
	s.setFrame(withPlan(f, samplePlan(2), nil))
	summary := dialogText(s)
	details := dialogText(s.pressKeys("tab"))
	checkGolden(t, "consent80x24", summary+details)

	// Neither y nor a part of the name confirms it.
	s.pressKeys("y", "enter", "backspace")
	s.typeText("order").pressKeys("enter")
	checkContains(t, "after a wrong name", s.text(), "Type orders to confirm.")
	checkSentExactly(t, s.commands, request)

	// The whole name confirms it, once.
	s.typeText("s").pressKeys("enter", "enter")
	checkSentExactly(t, s.commands, request, model.Consent{Number: 2, Typed: "orders"})
}

func TestPlanDialogShowsProgress(t *testing.T) {
	f := adminFrame()
	plan := samplePlan(2)
	s := newScreen(f, 160, 50).openPage("Topics").pressKeys("down", "A", "enter")
	s.setFrame(withPlan(f, plan, nil))
	showProgress := func(progress model.PlanProgress, lines ...string) {
		for _, text := range lines {
			progress.Lines = append(progress.Lines, model.PlanLine{At: testNow, Text: text})
		}
		s.setFrame(withPlan(f, plan, &progress))
	}

	s.typeText("orders").pressKeys("enter")
	checkContains(t, "after the consent", s.text(), "writing …")

	showProgress(model.PlanProgress{Number: 1}, "of another")
	checkOmits(t, "the progress of another plan", s.text(), "of another")

	showProgress(model.PlanProgress{Number: 2, State: "waiting"}, "written", "waiting: broker 2 is down")
	checkContains(t, "while waiting", s.text(), "waiting: broker 2 is down", "keeps watching")

	showProgress(model.PlanProgress{Number: 2, State: "done", Done: true}, "done: gone")
	checkContains(t, "when done", s.text(), "done: gone")
	checkOmits(t, "when done", s.text(), "keeps watching")

	sentBefore := len(s.commands)
	s.pressKeys("esc")
	checkDialogsOpen(t, s, 0)
	checkNothingSent(t, s.commands[sentBefore:])
}

func TestImpossibleOrNeedlessPlanCannotBeConfirmed(t *testing.T) {
	impossible := samplePlan(2)
	impossible.Checks[0] = model.PlanCheck{What: "the topic is not being deleted", Saw: "topic orders is being deleted"}
	needless := samplePlan(2)
	needless.Nothing = "it is so already"

	tests := []struct {
		name       string
		plan       *model.Plan
		wantReason string
	}{
		{"failed check", impossible, "Not possible: topic orders is being deleted"},
		{"nothing to do", needless, "nothing to do: it is so already"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := requestDeletionPlan(adminFrame())
			s.setFrame(withPlan(s.frame, tt.plan, nil))
			checkContains(t, "the plan", s.text(), tt.wantReason)

			s.typeText("orders").pressKeys("enter")

			checkSentExactly(t, s.commands, model.DeleteTopic{Topic: "orders"})
			checkDialogsOpen(t, s, 0)
		})
	}
}

func TestYTypedAheadDoesNotConfirmPlan(t *testing.T) {
	plan := samplePlan(2)
	plan.Risk = model.NoDataLoss
	s := requestControllerMovePlan()
	guard := &s.dialogs.top().(*planDialog).guard
	releaseKey := func() { guard.lastIgnoredAt = time.Time{} } // the next y is no repeat of the last

	// Press y before the plan has arrived, and again before it is drawn.
	s.pressKeys("y")
	releaseKey()
	s.setFrame(withPlan(s.frame, plan, nil))
	s.press(keyPress("y"))
	checkContains(t, "after an early y", s.text(), "y was pressed before the plan", "y apply")

	// A pasted y doesn't count either.
	s.paste("y")
	s.pressKeys("enter")
	checkSentExactly(t, s.commands, model.MoveController{})

	releaseKey()
	s.pressKeys("y")
	checkLastSent(t, s, model.Consent{Number: 2, Typed: "y"})
}

// A consent is for one plan, which the operator has seen, and is sent once.
func TestStrayInputSendsNoConsent(t *testing.T) {
	replacePlan := func(s *screen) {
		newer := *s.frame.Plan
		newer.Number++
		s.setFrame(withPlan(s.frame, &newer, nil))
	}
	tests := []struct {
		name         string
		risk         model.Risk
		input        func(*screen)
		wantConsents int
	}{
		{
			name:         "a second y",
			risk:         model.NoDataLoss,
			input:        func(s *screen) { s.pressKeys("y", "y") },
			wantConsents: 1,
		},
		{
			name: "y before a newer plan is drawn",
			risk: model.NoDataLoss,
			input: func(s *screen) {
				replacePlan(s)
				s.press(keyPress("y"))
			},
		},
		{
			name:  "a name in place of y",
			risk:  model.NoDataLoss,
			input: func(s *screen) { s.typeText("orders").pressKeys("enter") },
		},
		{
			name: "a name typed for an older plan",
			risk: model.MayLoseData,
			input: func(s *screen) {
				s.typeText("orders")
				replacePlan(s)
				s.pressKeys("enter")
			},
		},
		{
			name: "a name pasted into a tiny terminal",
			risk: model.MayLoseData,
			input: func(s *screen) {
				s.resize(minWidth-1, 24)
				s.paste("orders")
				s.resize(80, 24)
				s.pressKeys("enter")
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := samplePlan(2)
			plan.Risk = tt.risk
			s := requestControllerMovePlan()
			s.setFrame(withPlan(s.frame, plan, nil))
			s.draw()

			tt.input(s)

			if got := s.commands[1:]; len(got) != tt.wantConsents {
				t.Errorf("after the request, got %#v, want %d consents", got, tt.wantConsents)
			}
		})
	}
}

func TestQClosesPlanDialogOnlyAfterConsent(t *testing.T) {
	plan := samplePlan(2)
	plan.Confirm = "q"

	// Until the consent, q is a letter of the name.
	s := requestDeletionPlan(adminFrame()).pressKeys("q")
	s.setFrame(withPlan(s.frame, plan, nil))
	s.pressKeys("q", "enter")
	checkDialogsOpen(t, s, 1)
	checkLastSent(t, s, model.Consent{Number: 2, Typed: "q"})

	s.pressKeys("q")
	checkDialogsOpen(t, s, 0)
}

func TestPlanDialogSaysWhyPlanningFailed(t *testing.T) {
	s := requestControllerMovePlan()

	failed := *s.frame
	failed.Notices = []model.Notice{{Seq: 1, At: testNow, Level: model.Error, Text: "no plan: the connection is lost"}}
	s.setFrame(&failed)
	checkContains(t, "the dialog", dialogText(s), "the connection is lost")

	// There is no plan to withdraw.
	s.pressKeys("esc")
	checkDialogsOpen(t, s, 0)
	checkSentExactly(t, s.commands, model.MoveController{})
}

func TestPlanDialogKeepsShowingConfirmedPlan(t *testing.T) {
	s := requestControllerMovePlan()
	s.setFrame(withPlan(s.frame, samplePlan(2), nil))
	s.typeText("orders").pressKeys("enter")

	later := samplePlan(3)
	later.What = "delete topic clicks"
	s.setFrame(withPlan(s.frame, later, nil))

	checkContains(t, "the dialog", s.text(), "Confirmed", "delete topic orders")
}

// The question has the whole name. The title repeats it only if it fits into a row.
func TestPlanDialogShowsLongNameWhole(t *testing.T) {
	tests := []struct {
		length      int
		wantInTitle bool
	}{
		{34, true},
		{63, true},
		{64, false},
		{76, false},
		{249, false}, // Kafka's limit
	}
	for _, tt := range tests {
		t.Run(fmt.Sprint(tt.length, " letters"), func(t *testing.T) {
			name := strings.Repeat("Q", tt.length) // no other text on the screen has a Q
			plan := samplePlan(2)
			plan.What = "delete topic " + name
			plan.Confirm = name

			s := newScreen(adminFrame(), 80, 24)
			s.applyOutcome(outcome{command: model.DeleteTopic{Topic: name}})
			s.setFrame(withPlan(s.frame, plan, nil))

			wantTitle := "delete the topic"
			wantLetters := tt.length
			if tt.wantInTitle {
				wantTitle = plan.What
				wantLetters = 2 * tt.length
			}
			checkContains(t, "the plan", s.text(), wantTitle, "enter delete")
			checkPhraseCount(t, s.text(), "Q", wantLetters)
		})
	}
}

// The summary counts the leader changes of each topic, and puts internal topics last.
func TestPlanDialogGroupsManyLeaderChangesByTopic(t *testing.T) {
	plan := &model.Plan{
		Risk:    model.NoDataLoss,
		Leaders: &model.LeaderPlan{},
		Expect:  []string{"broker 1: 20 -> 0 leaders"},
	}
	for _, topic := range []string{"__consumer_offsets", "orders"} {
		for n := range int32(10) {
			change := model.LeaderChange{TopicPartition: model.TP(topic, n), OldLeader: 1, Leader: 2}
			plan.Leaders.Changes = append(plan.Leaders.Changes, change)
			plan.Expect = append(plan.Expect, change.String())
		}
	}
	s := newScreen(adminFrame(), 120, 40).pressKeys("M")
	s.setFrame(withPlan(s.frame, plan, nil))

	above, below, _ := strings.Cut(s.text(), "__consumer_offsets")
	checkContains(t, "above the internal topic", above, "broker 1: 20 → 0", "orders: 10 new leaders")
	checkOmits(t, "below the internal topic", below, "orders-0")

	checkContains(t, "the details", s.pressKeys("tab").text(), "orders-9: leader 1 -> 2")
}
