package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func TestTheHelpIsShortAndFits(t *testing.T) {
	s, n := newScreen(labFrame(), 80, 24).pressKeys("4"), 0
	for _, g := range []helpGroup{lookHelp, anywhereHelp, stepHelp, changeHelp} {
		for _, entry := range g.keys {
			n++
			for name := range strings.FieldsSeq(strings.ReplaceAll(entry.keys, "-", " ")) {
				if !slices.ContainsFunc(s.keys, func(b binding) bool { return slices.Contains(strings.Fields(b.Help().Key), name) }) {
					t.Errorf("the help names %s, which is no key", name)
				}
			}
		}
	}
	text := s.pressKeys("?").text()
	if checkContains(t, "the help", text, "The command palette (:) lists all other commands"); n != 22 || strings.Contains(text, "more lines") {
		t.Errorf("%d keys:\n%s", n, text)
	}
	checkContains(t, "the filters", s.pressKeys("esc", "2", "?", "right").text(), "[Filters]", "field:value")
}

func TestThePaletteFindsCommands(t *testing.T) {
	for text, want := range map[string]string{"": "elect", "preferred": "preferred leader election", "leader election": "preferred leader election",
		"unclean le": "unclean leader election", "strateg": "preferred leader election", "kill -9": "kill", "automatic balancer": "leadership", "balance": "balance leaders", "orders": "topic orders"} {
		p := newScreen(brokerDownFrame(), 80, 24).pressKeys(":", "'"+text).dialogs.top().(*palette)
		if len(p.items) == 0 || p.items[0].text != want {
			t.Errorf("%q finds %+v first, want %q", text, p.items[:min(1, len(p.items))], want)
		}
	}
	if got := newScreen(labFrame(), 80, 24).pressKeys(":", "'unclean le", "enter").lastCommand(); got != model.Command(model.PreviewElection{Strategy: model.OfflineUncleanStrategy}) {
		t.Errorf("a strategy gives %#v", got)
	}
	s := newScreen(observedDeletionFrame(), 80, 24).pressKeys(":", "'delete")
	if checkContains(t, "a command of another mode", s.text(), "unavailable: observe"); s.pressKeys("enter").lastCommand() != nil || s.dialogs.len() > 0 {
		t.Errorf("it runs:\n%s", s.text())
	}
}

func TestAMenuSaysWhatItHides(t *testing.T) {
	s := newScreen(labFrame(), 80, 16).pressKeys("Z")
	if text := s.text(); !strings.Contains(text, "↓ 7 more") || strings.Contains(text, "↑ 0") {
		t.Errorf("at its beginning:\n%s", text)
	}
	checkContains(t, "at its end", s.pressKeys("end").text(), "repair a broker's log dirs", "↑ 7 more")
}

func TestBreakMenuListsEachActionOnce(t *testing.T) {
	s := newScreen(labFrame(), 120, 60).pressKeys("Z")
	if text := s.text(); strings.Count(text, "like kill -9") != 1 {
		t.Errorf("%s", text)
	}
	if got := s.pressKeys("end", "enter", "'3", "y").lastCommand(); got != model.Command(model.RepairLogDirs{Broker: 3}) {
		t.Errorf("it sends %#v", got)
	}
}

func TestAFixIsShownOnceAndWhole(t *testing.T) {
	f := brokerDownFrame()
	const do = "remove adding_replicas and removing_replicas from the topic's znode, then move the controller to another broker"
	f.Attention.Concerns[0].Fix[0].Remedy = model.Remedy{Do: do, Act: []model.Command{model.MoveController{}}}
	text := strings.Join(strings.Fields(strings.ReplaceAll(dialogText(newScreen(f, 80, 24).pressKeys("f")), "│", "")), " ")
	if strings.Count(text, do) != 1 || strings.Count(text, "remove adding") != 1 {
		t.Error(text)
	}
}

func TestNothingToFix(t *testing.T) {
	f := labFrame()
	checkContains(t, "before the findings", newScreen(f, 80, 24).pressKeys("f").text(), "health is unknown")
	f.Attention = &model.Attention{View: f.View}
	checkContains(t, "healthy", newScreen(f, 80, 24).pressKeys("f").text(), "nothing to fix")
}

func TestWritingAZnodeBeginsWithTheSelectedOne(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "write", "brokers 1\ntopic orders 1x1\nstart:\n wait idle\n")
	o.play(`2|~orders|:|'write|enter|~path +/brokers/topics/orders .*data +\{.*"partitions"`)
}

func TestUntilIsABreakpoint(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "until", "brokers 1\ntopic orders 1x1\nstart:\n wait idle\n")
	o.play(`U|'ReplicaDeletionStarted|enter|~\*1|space|~PAUSED|space|~RUNNING.*\*1|D|'orders|enter|y|~PAUSED.*ReplicaDeletionStarted`)
	if m, ok := o.frame.At.(*model.MoveReplica); o.frame.StopReason != "breakpoint 1: ReplicaDeletionStarted" || ok && m.To != model.ReplicaDeletionStarted {
		t.Errorf("paused at %v: %s", o.frame.At, o.frame.StopReason)
	}
}

func TestTheLessonComesAfterTheGoal(t *testing.T) {
	f := scenarioFrame()
	if text := newScreen(f, 80, 24).pressKeys("H").text(); strings.Contains(text, "Learn:") {
		t.Errorf("before the goal:\n%s", text)
	}
	f.Scenario.Reached = true
	checkContains(t, "after the goal", newScreen(f, 80, 24).pressKeys("H").text(), "Learn:")
}
