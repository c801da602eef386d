package ui

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/ui/internal/story"
)

// uncleanChoice pauses the lab before the unclean election of broker 1, while broker 3 has the most records.
func uncleanChoice(t *testing.T) *operator {
	text, _ := script.Text("unclean-choice")
	o, _ := startScenario(t, "unclean-choice", text)
	o.play("~broker 3 is down|V|3|~at least 300 offsets lost.*s step|s|~Next ═  Elect broker 1.*NO WAY BACK  At least 300 offsets lost.*Q abandon")
	return o
}

func TestTheRestOfAnElectionAnnouncesNoLoss(t *testing.T) {
	t.Parallel()
	o := uncleanChoice(t)
	o.play("u|u|right|~already written.*PAUSED|u|u|~Next") // one call, and then whole phases again
	if !o.narrator().NextPhase().IsRemainder || strings.Contains(o.text(), "NO WAY BACK") {
		t.Errorf("the leader is written, and the screen still warns:\n%s", o.text())
	}
}

func TestARemedyBeginsByAbandoningTheHeldElection(t *testing.T) {
	t.Parallel()
	o := uncleanChoice(t)
	o.play("1|~abandon the unclean election of orders-0,\\s+then start broker 3  tested on a copy: no data loss|f|y|~is abandoned")
	o.waitFor("broker 3", func() bool { return o.frame.IsRegistered(3) && o.frame.Run == model.Paused })
	o.play("space|in sync")
	if leader := o.frame.View.Partition(model.TP("orders", 0)).Leader(); leader != 3 {
		t.Errorf("broker %d leads", leader)
	}
}

var calledDown = regexp.MustCompile(`3 +(is |\()?down|orders-0 .*✗ down`)

func TestNoPanelCallsAReturnedBrokerDown(t *testing.T) {
	t.Parallel()
	o := uncleanChoice(t)
	o.play("S|y|~broker 3  in the ISR; came back.*OUTDATED  broker 3 is back: the step would now lose records from orders-0")
	o.play("w|~Cause: the controller is paused at an outdated step")
	if text := o.text(); strings.Contains(text, "move the controller") || strings.Contains(text, "restart broker") {
		t.Errorf("the pause is taken for a stuck controller:\n%s", text)
	}
	for _, name := range viewNames() {
		if text := o.showView(name).text(); calledDown.MatchString(text) {
			t.Errorf("%s:\n%s", name, text)
		}
	}
	o.play("4|Q|~abandon the unclean election of orders-0.*leader none → 3.*y abandon|y|~is abandoned|5|~unclean election \\(dropped\\)")
}

func TestQSaysWhyItCannotAbandon(t *testing.T) {
	t.Parallel()
	o := uncleanChoice(t)
	o.play("right|~✓ written|Q|~too late to abandon the election|space|~RUNNING|Q|~the controller is not paused")
}

func TestOnARealClusterAKeyDropsAnOutdatedStep(t *testing.T) {
	changes := func(s *screen) (list []model.Command) {
		for _, c := range s.commands {
			if _, drops := c.(model.DropStep); drops || story.LetsRun(c) {
				list = append(list, c)
			}
		}
		return list
	}
	for _, key := range []string{"right", "space", "c", "s", ":next event"} {
		f := outdatedFrame(model.NoDataLoss)
		want := []model.Command{model.DropStep{Position: f.Position}}
		s := newScreen(f, 80, 24).pressKeys("4")
		checkContains(t, key, s.text(), "OUTDATED  broker 1 is down", "Then orders-0: leader 3 → 2", "broker 1  went down after the leader", "Next ═  Drop the outdated step", "dropping the step in 20 s")
		if got := changes(s.skipReadingTime().pressKeys(key)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s sends %v", key, got)
		}

		s = newScreen(outdatedFrame(model.MayLoseData), 80, 24).pressKeys("4").skipReadingTime().pressKeys(key, "y", "backspace")
		if got := changes(s); got != nil {
			t.Errorf("%s sends %v, although the new term can lose data", key, got)
		}
		if got := changes(s.pressKeys("'drop", "enter")); !reflect.DeepEqual(got, want) {
			t.Errorf("the confirmation sends %v", got)
		}
	}
}

// The question is about one step. If the timer has ended the pause, it must not abandon another.
func TestTheQuestionClosesWhenTheStepIsGone(t *testing.T) {
	f := outdatedFrame(model.MayLoseData)
	s := newScreen(f, 80, 24).pressKeys("space")
	later := *f
	later.Position++
	if s.setFrame(&later); s.dialogs.len() != 0 {
		t.Errorf("it is still open:\n%s", s.text())
	}
}

// The partitions get leaders that had left their ISRs, as in an unclean election.
func TestAnAbandonedDeletionLeavesNoFinding(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "kept", "topic orders 3x3\nstart:\n wait idle\n")
	o.play("4|space|~PAUSED|D|'orders|enter|y|~Next ═  Handle|right|~Next ═  Take 3 partitions|right|~erases the consumers' committed offsets|right|~Next ═  Take 9|right|~NO WAY BACK")
	o.waitFor("the findings", func() bool { return o.frame.Attention.View.Partition(model.TP("orders", 0)).Leader() == model.NoLeader })
	o.play("Q|~WARNING: The consumers' committed offsets.*y abandon|y|~is abandoned.*PAUSED|space|1|~No problems found")
}

// A broker repeats its request to shut down while the controller is held. By then its replicas have left their ISRs.
func TestARepeatedShutdownAnnouncesNoWrite(t *testing.T) {
	s := newOrdersCluster(slices.Repeat([][]int32{{1, 2, 3}}, model.MembersKept+1)...)
	defer s.engine.Close()
	s.requestShutdown(3)
	s.runUntilIdle()
	s.requestShutdown(3)
	s.runUntil(func(at model.Step) bool { _, moves := at.(*model.MoveReplica); return moves })
	if text := newScreen(s.frame(), 80, 24).pressKeys("4").text(); !strings.Contains(text, "Next ═  Take") || strings.Contains(text, "in ZooKeeper;") {
		t.Errorf("got:\n%s", text)
	}
}

func TestQAbandonsAnElectionOfEachStrategy(t *testing.T) {
	t.Parallel()
	for strategy, trigger := range map[string]string{"offline": "K|'1|enter|y", "controlled-shutdown": "d|'1|enter|y", "reassignment": ">Partitions|R|'2,3|enter|y|4"} {
		t.Run(strategy, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "abandoned", "topic orders assignment 1,2,3\nstart:\n wait idle\n")
			o.play("4|space|~PAUSED|" + trigger + "|~Next ═  Handle")
			for !strings.Contains(o.text(), "Next ═  Elect broker 2") {
				seen := o.frame.Position
				o.play("right")
				o.waitFor("the next step", func() bool { return o.frame.Position > seen && o.frame.Run == model.Paused && o.frame.At != nil })
			}
			o.play("Q|~abandon the " + strategy + ".*y abandon|y|~is abandoned.*PAUSED")
			want := int32(1)
			if strategy == "offline" { // any controller replaces a dead leader
				want = 2
			}
			if leader := o.frame.View.Partition(model.TP("orders", 0)).Leader(); leader != want {
				t.Errorf("broker %d leads:\n%s", leader, o.text())
			}
		})
	}
}
