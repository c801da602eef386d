package ui

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

func listScreen(mode model.Mode, tab string) *screen {
	f := frameWithCluster(sampleCluster())
	f.Mode = mode
	f.Connection.Connected = true
	return newScreen(f, 80, 24).pressKeys("V", tab)
}

func TestDigitsSwitchEveryElectionTab(t *testing.T) {
	s := listScreen(model.LabMode, "7")
	for _, tab := range []string{"8", "9", "4", "7", "9", "2", "5", "7"} {
		if text := s.pressKeys(tab).text(); s.dialogs.len() != 1 || !strings.Contains(text, "["+tab+" ") {
			t.Errorf("after %s:\n%s", tab, text)
		}
	}
}

func TestBrokerListActsOnlyOnTheDrawnPreview(t *testing.T) {
	for _, tab := range []string{"7", "9"} {
		s := listScreen(model.LabMode, tab).answerLeaderPreview()
		first := s.frame
		s.pressKeys("down")
		late := *first
		late.LeaderPreview = new(*first.LeaderPreview)
		s.setFrame(&late)
		for _, key := range []string{"y", "s"} {
			if _, previews := s.pressKeys(key).lastCommand().(model.PreviewLeaders); !previews {
				t.Errorf("tab %s: before broker 2's preview, %s sends %#v", tab, key, s.lastCommand())
			}
		}
		s.answerLeaderPreview().dialogs.top().(*leaderElectionDialog).guard = confirmGuard{}
		c, _ := s.pressKeys("y").lastCommand().(model.MoveLeaders)
		if c.Leader != 2 && !slices.Equal(c.Brokers, []int32{2}) {
			t.Errorf("tab %s: y sends %#v", tab, s.lastCommand())
		}
	}
}

func TestBrokerListNeedsThePlansOwnConfirmation(t *testing.T) {
	for _, c := range []struct {
		mode     model.Mode
		tab, key string
	}{
		{model.AdminMode, "7", "y"}, {model.AdminMode, "9", "y"}, {model.AdminMode, "7", "p"},
		{model.ControlMode, "7", "y"}, {model.ControlMode, "7", "s"}, {model.ControlMode, "9", "s"},
	} {
		s := listScreen(c.mode, c.tab).answerLeaderPreview().pressKeys("down").answerLeaderPreview().pressKeys("up").answerLeaderPreview()
		if slices.ContainsFunc(s.commands, model.IsPlanned) {
			t.Errorf("%v: moving the cursor has asked for a plan: %#v", c, s.commands)
		}
		move, ok := s.pressKeys(c.key).lastCommand().(model.MoveLeaders)
		if !ok {
			t.Fatalf("%v: it sends %#v", c, s.lastCommand())
		}
		f := withPlan(s.frame, &model.Plan{Number: 1, What: "change broker 1", Risk: model.NoDataLoss}, nil)
		f.Planned = move
		s.setFrame(f)
		checkContains(t, "the plan", s.text(), "Confirm", "change broker 1")
		plan := s.dialogs.top().(*planDialog)
		if plan.stage == planConfirmed || !plan.guard.hasIgnoredKey() {
			t.Errorf("%v: a held key could confirm the plan", c)
		}
		plan.guard.lastIgnoredAt = time.Time{}
		if got := s.pressKeys("y").lastCommand(); got != model.Command(model.Consent{Number: 1, Typed: "y"}) {
			t.Errorf("%v: the second key sends a %T:\n%s", c, got, s.text())
		}
		if paused := slices.ContainsFunc(s.commands, func(c model.Command) bool { return c == model.Pause{ForPlan: true} }); paused != (c.key == "s") {
			t.Errorf("%v: paused: %t", c, paused)
		}
	}
}

func TestDrainFormOverridesTheListUntilTheCursorMoves(t *testing.T) {
	s := listScreen(model.LabMode, "7").pressKeys("b", "'2,3", "enter").answerLeaderPreview()
	checkContains(t, "the form's brokers", s.text(), "► broker 2", "► broker 3")
	if c := s.pressKeys("up").lastCommand().(model.PreviewLeaders); !slices.Equal(c.Brokers, []int32{1}) {
		t.Errorf("after ↑ it previews %v", c.Brokers)
	}
}

func TestReassignmentConfirmationNamesTheLeader(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "move", "brokers 4\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	o.play("idle|V|4|enter|enter|~orders-0 +on 1,2|enter|'2,1|enter|~Broker 1 will remain the leader")
	o.play("esc|ctrl+u|'3,2|enter|~The leader will change from broker 1 to broker 3|y")
	o.waitFor("the announced leader", func() bool { return o.frame.View.Partition(model.TP("orders", 0)).Leader() == 3 })
}

func TestCancelledReassignmentIsNotCalledAccepted(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "cancel", "brokers 2\ntopic orders assignment 1\nstart:\n wait idle\n make broker 2 lagging\n reassign orders-0 to 2\n")
	o.waitFor("the reassignment", func() bool { return o.frame.View.ReassigningCount() == 1 })
	o.play("R|'orders-0|enter|enter|~Broker 1 will remain the leader|y|~request to cancel the reassignment of orders-0 was accepted")
}

func TestDrainOfADownBrokerSaysThatItLeadsNothing(t *testing.T) {
	stage := newSimCluster()
	defer stage.engine.Close()
	stage.killBroker(1).runUntilIdle()
	old := leaders.Cluster{View: stage.frame().View, Release: model.Release{}.Until(model.IBP_2_2_IV0)} // it can't reorder them
	p := leaders.Plan(old, model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})
	if p.Outcome != "no partition is led by broker 1 now" {
		t.Errorf("%+v", p)
	}
}

func TestCrashPreviewWarnsOfTheStall(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "crash", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")
	o.play("idle|V|2|~would move.*A crash stalls acks=all writes|5|~shuts down.*would move")
	if strings.Contains(o.text(), "stalls") {
		t.Errorf("a shutdown:\n%s", o.text())
	}
}
