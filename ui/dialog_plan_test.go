package ui

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

func TestConsentIsTyped(t *testing.T) {
	f := adminFrame()
	f.Plan = samplePlan(1) // of an earlier change: not the answer
	s := newScreen(f, 80, 24).pressKeys("2", "down", "D", "enter")
	if want := (model.DeleteTopic{Topic: "orders"}); len(s.commands) != 1 || s.commands[0] != want {
		t.Fatalf("commands %#v, want %#v", s.commands, want)
	}
	if text := s.text(); !strings.Contains(text, "planning …") || strings.Contains(text, "To confirm") {
		t.Fatalf("an old plan is taken for the answer:\n%s", text)
	}
	s.pressKeys("'orders", "enter")
	plan := samplePlan(2)
	s.setFrame(withPlan(f, plan, nil))
	checkGolden(t, "consent80x24", dialogText(s)+dialogText(s.pressKeys("tab")))
	s.pressKeys("y", "enter", "backspace")
	s.pressKeys("'order", "enter")
	if text := s.text(); len(s.commands) != 1 || !strings.Contains(text, "Type orders to confirm.") {
		t.Fatalf("commands %#v after a wrong name:\n%s", s.commands, text)
	}
	s.pressKeys("'s", "enter", "enter")
	if want := (model.Consent{Number: 2, Typed: "orders"}); len(s.commands) != 2 || s.commands[1] != want {
		t.Fatalf("commands %#v, want the second to be %#v", s.commands, want)
	}
}

func TestTheOutcomeIsShown(t *testing.T) {
	f := adminFrame()
	s := newScreen(f, 160, 50).pressKeys("2", "down", "A", "enter")
	s.setFrame(withPlan(f, samplePlan(2), nil))
	s.pressKeys("'orders", "enter")
	if !strings.Contains(s.text(), "writing …") {
		t.Errorf("nothing is said after consent:\n%s", s.text())
	}
	other := &model.PlanProgress{Number: 1, Lines: []model.PlanLine{{At: testNow, Text: "of another"}}}
	s.setFrame(withPlan(f, s.frame.Plan, other))
	if strings.Contains(s.text(), "of another") {
		t.Error("the progress of another plan is shown")
	}
	s.setFrame(withPlan(f, s.frame.Plan, &model.PlanProgress{Number: 2, State: "waiting", Lines: []model.PlanLine{{At: testNow, Text: "written"}, {At: testNow, Text: "waiting: broker 2 is down"}}}))
	if text := s.text(); !strings.Contains(text, "waiting: broker 2 is down") || !strings.Contains(text, "keeps watching") {
		t.Errorf("the progress is not shown:\n%s", text)
	}
	s.setFrame(withPlan(f, s.frame.Plan, &model.PlanProgress{Number: 2, State: "done", Done: true, Lines: []model.PlanLine{{At: testNow, Text: "done: gone"}}}))
	if text := s.text(); !strings.Contains(text, "done: gone") || strings.Contains(text, "keeps watching") {
		t.Errorf("the end is not shown:\n%s", text)
	}
	n := len(s.commands)
	s.pressKeys("esc")
	if s.dialogs.len() != 0 || len(s.commands) != n {
		t.Errorf("esc at the end gives %#v, %d dialogs", s.commands[n:], s.dialogs.len())
	}
}

func TestWhatCannotBeConsentedTo(t *testing.T) {
	refused, nothing := samplePlan(2), samplePlan(2)
	refused.Checks[0] = model.PlanCheck{What: "the topic is not being deleted", Saw: "topic orders is being deleted"}
	nothing.Nothing = "it is so already"
	for _, p := range []*model.Plan{refused, nothing} {
		f := adminFrame()
		s := newScreen(f, 80, 24).pressKeys("2", "down", "D", "enter")
		s.setFrame(withPlan(f, p, nil))
		text := s.text()
		if !strings.Contains(text, "Not possible: topic orders is being deleted") && !strings.Contains(text, "nothing to do: it is so already") {
			t.Errorf("it is not said why:\n%s", text)
		}
		if s.pressKeys("'orders", "enter"); len(s.commands) != 1 || s.dialogs.len() != 0 {
			t.Errorf("commands %#v, %d dialogs", s.commands, s.dialogs.len())
		}
	}
}

// A y that was typed before the plan was on the screen confirms nothing.
func TestYIsNotTypedAhead(t *testing.T) {
	f, plan := adminFrame(), samplePlan(2)
	plan.Risk = model.NoDataLoss
	s := newScreen(f, 80, 24).pressKeys("M", "y")
	c := s.dialogs.top().(*planDialog)
	c.guard.lastIgnoredAt = time.Time{}
	s.setFrame(withPlan(f, plan, nil))
	s.press(keyPress("y"))
	checkContains(t, "too early", s.text(), "y was pressed before the plan", "y apply")
	s.paste("y")
	if s.pressKeys("enter"); len(s.commands) != 1 {
		t.Fatalf("commands %#v", s.commands)
	}
	c.guard.lastIgnoredAt = time.Time{}
	if s.pressKeys("y"); s.lastCommand() != model.Command(model.Consent{Number: 2, Typed: "y"}) {
		t.Errorf("y gives %#v", s.lastCommand())
	}
}

// q closes the outcome, as it closes other dialogs. In the name it is a letter.
func TestQClosesTheOutcome(t *testing.T) {
	f := adminFrame()
	s := newScreen(f, 80, 24).pressKeys("2", "down", "D", "enter", "q")
	plan := samplePlan(2)
	plan.Confirm = "q"
	s.setFrame(withPlan(f, plan, nil))
	s.pressKeys("q", "enter")
	if s.dialogs.len() != 1 || s.commands[len(s.commands)-1] != (model.Consent{Number: 2, Typed: "q"}) {
		t.Fatalf("%d dialogs, commands %#v", s.dialogs.len(), s.commands)
	}
	if s.pressKeys("q"); s.dialogs.len() != 0 {
		t.Errorf("q does nothing:\n%s", s.text())
	}
}

// Keys in admin mode ask for a plan. The operator agrees to it or it is refused.
func TestAdminKeys(t *testing.T) {
	for _, c := range []struct {
		keys []string
		want model.Command
	}{
		{[]string{"C", "'new", "tab", "'2", "enter"}, model.CreateTopic{Topic: "new", Partitions: 2, ReplicationFactor: 3}},
		{[]string{"2", "down", "A", "enter"}, model.AddPartitions{Topic: "orders", Total: 4}},
		{[]string{">Partitions", "R", "'3,1", "enter"}, model.Reassign{TopicPartition: model.TP("clicks", 0), Target: []int32{3, 1}}},
		{[]string{"M"}, model.MoveController{}},
	} {
		f := adminFrame()
		s := newScreen(f, 80, 24).pressKeys(c.keys...)
		if len(s.commands) != 1 || !reflect.DeepEqual(s.commands[0], c.want) || s.dialogs.len() != 1 {
			t.Errorf("%v gives %#v, want %#v and a dialog:\n%s", c.keys, s.commands, c.want, s.text())
			continue
		}
		s.setFrame(withPlan(f, samplePlan(5), nil))
		s.pressKeys("esc")
		if len(s.commands) != 2 || s.commands[1] != (model.Withdraw{Number: 5}) || s.dialogs.len() != 0 {
			t.Errorf("%v and esc gives %#v", c.keys, s.commands)
		}
	}
	for _, f := range []*model.Frame{labFrame(), disconnectedFrame()} {
		if s := newScreen(f, 80, 24).pressKeys("M"); len(s.commands) != 0 {
			t.Errorf("%s mode: M gives %#v", f.Mode, s.commands)
		}
	}
	s := newScreen(adminFrame(), 80, 24).pressKeys("space", "right", "K", "X")
	if len(s.commands) != 0 || s.dialogs.len() != 0 || !strings.Contains(s.text(), "works only in the lab") {
		t.Errorf("admin mode takes keys of the lab: %#v\n%s", s.commands, s.text())
	}
}

// If a plan cannot be made, the dialog says why.
func TestNoPlanComes(t *testing.T) {
	f := adminFrame()
	s := newScreen(f, 80, 24).pressKeys("M")
	g := *f
	g.Notices = []model.Notice{{Seq: 1, At: testNow, Level: model.Error, Text: "no plan: the connection is lost"}}
	s.setFrame(&g)
	if text := dialogText(s); !strings.Contains(text, "the connection is lost") {
		t.Errorf("the pane does not say why:\n%s", s.text())
	}
	if s.pressKeys("esc"); s.dialogs.len() != 0 || len(s.commands) != 1 {
		t.Errorf("commands %#v", s.commands)
	}
}

// The question has the whole name. The title repeats it only if that fits into a row.
func TestALongNameIsShownWhole(t *testing.T) {
	for length, inTitle := range map[int]bool{34: true, 63: true, 64: false, 76: false, 249: false} {
		f, plan, name := adminFrame(), samplePlan(2), strings.Repeat("Q", length)
		plan.What = "delete topic " + name
		plan.Confirm = name
		s := newScreen(f, 80, 24)
		s.applyOutcome(outcome{command: model.DeleteTopic{Topic: name}})
		s.setFrame(withPlan(f, plan, nil))
		title, letters := "delete the topic", length
		if inTitle {
			title, letters = plan.What, 2*length
		}
		checkContains(t, "the plan", s.text(), title, "enter delete")
		if n := strings.Count(s.text(), "Q"); n != letters {
			t.Errorf("%d letters of %d:\n%s", n, letters, s.text())
		}
	}
}

// A consent is for one plan, which the operator has seen, and is sent once.
func TestWhatDoesNotConfirmAPlan(t *testing.T) {
	replan := func(s *screen) *screen {
		plan := *s.frame.Plan
		plan.Number++
		s.setFrame(withPlan(s.frame, &plan, nil))
		return s
	}
	for _, c := range []struct {
		name     string
		risk     model.Risk
		input    func(*screen)
		consents int
	}{
		{"a second y", model.NoDataLoss, func(s *screen) { s.pressKeys("y", "y") }, 1},
		{"y before a newer plan is drawn", model.NoDataLoss, func(s *screen) { replan(s).press(keyPress("y")) }, 0},
		{"a name in place of y", model.NoDataLoss, func(s *screen) { s.pressKeys("'orders", "enter") }, 0},
		{"a name typed for an older plan", model.MayLoseData, func(s *screen) { replan(s.pressKeys("'orders")).pressKeys("enter") }, 0},
		{"a name pasted into a tiny terminal", model.MayLoseData, func(s *screen) {
			s.resize(minWidth-1, 24)
			s.paste("orders")
			s.resize(80, 24)
			s.pressKeys("enter")
		}, 0},
	} {
		plan := samplePlan(2)
		plan.Risk = c.risk
		s := newScreen(adminFrame(), 80, 24).pressKeys("M")
		s.setFrame(withPlan(s.frame, plan, nil))
		s.draw()
		c.input(s)
		if got := s.commands[1:]; len(got) != c.consents {
			t.Errorf("%s sends %#v", c.name, got)
		}
	}
}

func TestALaterPlanIsNotShownAsConfirmed(t *testing.T) {
	s := newScreen(adminFrame(), 80, 24).pressKeys("M")
	s.setFrame(withPlan(s.frame, samplePlan(2), nil))
	later := samplePlan(3)
	later.What = "delete topic clicks"
	s.pressKeys("'orders", "enter").setFrame(withPlan(s.frame, later, nil))
	checkContains(t, "the confirmed plan", s.text(), "Confirmed", "delete topic orders")
}
