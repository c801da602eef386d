package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func TestYConfirmsThePlanOnThePreview(t *testing.T) {
	s := plannedElectionScreen(func(*model.Frame) {})
	checkContains(t, "the preview", s.text(), "1 leader will change", "Tested on a copy: no data loss.", "broker 11 is slow")
	want := []model.Command{model.PreviewElection{}, electPreferred, model.Consent{Number: 1, Typed: "y"}}
	if s.pressKeys("y"); !slices.Equal(s.commands, want) {
		t.Errorf("commands %#v", s.commands)
	}
	f := withPlan(s.frame, s.frame.Plan, &model.PlanProgress{Number: 1, State: model.PlanFailed, Lines: []model.PlanLine{{Text: "nothing was written"}}})
	f.Notices = model.Notices{{Seq: 1, Level: model.Error, Text: "elect leaders: nothing was written"}}
	s.setFrame(f)
	checkContains(t, "a failed check", s.text(), "nothing was written", "Partitions", "Replicas")
}

func TestYConfirmsNothingThatWasNotOnTheScreen(t *testing.T) {
	for name, change := range map[string]func(*model.Frame){
		"no plan yet":      func(f *model.Frame) { f.Plan = nil },
		"another plan":     func(f *model.Frame) { f.Planned = model.MoveController{} },
		"refused":          func(f *model.Frame) { f.Plan.Checks = []model.PlanCheck{{Saw: "no"}} },
		"an assumption":    func(f *model.Frame) { f.Plan.Risk = model.NoDataLossAssumed },
		"a hidden warning": func(f *model.Frame) { f.Plan.Warnings = []string{strings.Repeat("long ", 400)} },
	} {
		if s := plannedElectionScreen(change).pressKeys("y"); s.lastCommand() != model.Command(electPreferred) {
			t.Errorf("%s: y gives %#v", name, s.lastCommand())
		}
	}
	s := plannedElectionScreen(func(*model.Frame) {})
	if s.press(keyPress("y")); s.lastCommand() != model.Command(electPreferred) {
		t.Errorf("a plan that was not drawn: y gives %#v", s.lastCommand())
	}
}

func TestADrainIsRememberedAndIsOneEvent(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "drain", "brokers 3\ntopic orders 6x3\ntopic audit assignment 3\nstart:\n wait idle\n")
	o.play("3|G|V|7|~2 leaders will change|y|~up, drained.*changed as planned")
	o.play("1|~broker 3 has been drained since .*stopping it will take 1.*partition.*f restore|f|~2 leaders will change|y|~changed as planned")
	o.play("5|~broker 3 drained: 2 leaders moved.*broker 3 restored: 2 leaders moved")
	if text := o.text(); strings.Contains(text, "reassignment") || strings.Contains(text, "election") {
		t.Errorf("their parts have rows of their own:\n%s", text)
	}
}

func TestEachDrainIsRememberedAndRestored(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "drains", "brokers 4\ntopic a assignment 1,3;3,1\ntopic b assignment 2,4;4,2\nstart:\n wait idle\n")
	o.resize(160, 50)
	const run = "|~1 leader will change|y|~changed as planned|"
	o.play("3|V|7" + run + "1|~broker 1 has been drained|3|down|V|7" + run + "1|~broker 2 has been drained|~broker 1 has been drained|~undo the later change first")
	o.play("V|8" + run + "5|~broker 2 restored|1|~restore broker 1's leaders|f" + run + "5|~broker 1 restored")
}

func TestAPlanOfManyLeadersGoesByTopic(t *testing.T) {
	p := &model.Plan{Risk: model.NoDataLoss, Leaders: &model.LeaderPlan{}, Expect: []string{"broker 1: 20 -> 0 leaders"}}
	for _, topic := range []string{"__consumer_offsets", "orders"} {
		for n := range int32(10) {
			c := model.LeaderChange{TopicPartition: model.TP(topic, n), OldLeader: 1, Leader: 2}
			p.Leaders.Changes = append(p.Leaders.Changes, c)
			p.Expect = append(p.Expect, c.String())
		}
	}
	s := newScreen(adminFrame(), 120, 40).pressKeys("M")
	s.setFrame(withPlan(s.frame, p, nil))
	own, internal, _ := strings.Cut(s.text(), "__consumer_offsets")
	checkContains(t, "first", own, "broker 1: 20 → 0", "orders: 10 new leaders")
	if strings.Contains(internal, "orders-0") {
		t.Errorf("it lists partitions:\n%s", s.text())
	}
	checkContains(t, "the details", s.pressKeys("tab").text(), "orders-9: leader 1 -> 2")
}

// On a real cluster, s takes the same confirmation as y, and pauses the controller only once that is given.
func TestSConfirmsAndPauses(t *testing.T) {
	control := func(risk model.Risk) *screen {
		return plannedElectionScreen(func(f *model.Frame) { f.Mode, f.Plan.Risk = model.ControlMode, risk })
	}
	if s := control(model.NoDataLoss).pressKeys("s"); !slices.Equal(s.commands[2:], []model.Command{model.Pause{ForPlan: true}, model.Consent{Number: 1, Typed: "y"}}) || !s.showsSteps() || s.dialogs.top() != nil {
		t.Errorf("without a loss: %#v\n%s", s.commands, s.text())
	}
	s := control(model.MayLoseData).pressKeys("s")
	if checkContains(t, "with a loss", s.text(), "To confirm, type all"); len(s.commands) != 2 {
		t.Errorf("before the name: %#v", s.commands)
	}
	if s.pressKeys("'all", "enter"); !slices.Equal(s.commands[2:], []model.Command{model.Pause{ForPlan: true}, model.Consent{Number: 1, Typed: "all"}}) || !s.showsSteps() {
		t.Errorf("after the name: %#v", s.commands)
	}
	if s := plannedElectionScreen(func(*model.Frame) {}).pressKeys("s"); len(s.commands) != 2 {
		t.Errorf("Kafka's own controller cannot be stepped: %#v", s.commands)
	}
}

func TestYRepeatsWhyThereIsNoPlan(t *testing.T) {
	s := plannedElectionScreen(func(f *model.Frame) {
		f.Plan = nil
		f.Notices.Add(testNow, model.Error, "the brokers do not answer")
	})
	checkContains(t, "y", s.pressKeys("y").text(), "Nothing was done: the brokers do not answer.")
}

func TestElectionWarnsOnceOfLessEvenLeaders(t *testing.T) {
	f := electionFrame()
	f.Mode = model.AdminMode
	preview := *newScreen(f, 80, 24).pressKeys("V").answerElectionPreview().frame.Preview
	preview.Uneven = true
	s := newScreen(f, 80, 24).pressKeys("V")
	previewed := *s.frame
	previewed.Preview = &preview
	s.setFrame(&previewed)
	f = withPlan(s.frame, &model.Plan{Number: 1, Confirm: "all", Risk: model.NoDataLoss, Warnings: []string{lessEvenPrefix + ": 0 to 12 leaders per broker"}}, nil)
	f.Planned = electPreferred
	s.setFrame(f)
	text := s.text()
	checkContains(t, "the dialog", text, "[1 preferred]", "Tested on a copy", "choose balance")
	if strings.Count(text, "less balanced") != 1 {
		t.Errorf("the warning is repeated:\n%s", text)
	}
}
