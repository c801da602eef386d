package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

func TestChoosingTheShownStrategyKeepsItsPreview(t *testing.T) {
	s := newScreen(needsUncleanElectionFrame(), 80, 24).pressKeys("V").answerElectionPreview()
	checkContains(t, "the strategy that helps", s.text(), "[3 unclean]")
	if run, ok := s.pressKeys("3", "y").lastCommand().(model.RunElection); !ok || run.Strategy != model.OfflineUncleanStrategy || s.dialogs.len() > 0 {
		t.Errorf("3 and y give %#v:\n%s", s.lastCommand(), s.text())
	}
}

func TestTheElectionDialog(t *testing.T) {
	big := electionFrame()
	for _, size := range [][2]int{{60, 16}, {80, 24}, {120, 36}, {160, 50}} {
		var b strings.Builder
		shoot := func(what string, s *screen) { fmt.Fprintf(&b, "%s\n%s\n", what, s.text()) }
		s := newScreen(big, size[0], size[1]).pressKeys("V").answerElectionPreview()
		shoot("three brokers are down", s)
		shoot("those that cannot change, and why", s.pressKeys("enter", "w"))
		shoot("healthy", newScreen(frameWithCluster(sampleCluster()), size[0], size[1]).pressKeys("V").answerElectionPreview())
		shoot("unclean", newScreen(needsUncleanElectionFrame(), size[0], size[1]).pressKeys("V").answerElectionPreview())
		checkGolden(t, fmt.Sprintf("election_%dx%d", size[0], size[1]), b.String())
	}
}

func TestTheElectionBeginsOnWhatHelps(t *testing.T) {
	s := newScreen(electionFrame(), 80, 24).pressKeys("V").answerElectionPreview()
	checkContains(t, "preferred", s.text(), "[1 preferred]", "leaders will change.", "No data loss.", "prefer broker 5, which is down")
	if s.pressKeys("y"); s.lastCommand() != model.Command(model.RunElection{Strategy: model.PreferredStrategy}) {
		t.Errorf("V y gives %#v", s.lastCommand())
	}
	checkContains(t, "unclean", newScreen(needsUncleanElectionFrame(), 80, 24).pressKeys("V").answerElectionPreview().text(), "[3 unclean]", "orders-0 will lose records.")
	healthy := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V").answerElectionPreview()
	checkContains(t, "healthy", healthy.pressKeys("y").text(), "No leaders would change. 6 unchanged.", "There is nothing to do.")
	checkContains(t, "offline, when healthy", healthy.pressKeys("2").text(), "what if broker 1 fails?")
}

// The selected row is the scope, unless only other partitions need an election.
func TestTheScopeOfAnElection(t *testing.T) {
	c := sampleCluster()
	c.PutLeadership(model.TP("orders", 2), leadership(1, 1, 1, 2, 3))
	f, orders := frameWithCluster(c), model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}}
	s := newScreen(f, 80, 24).pressKeys("2", "V").answerElectionPreview()
	checkContains(t, "on clicks", s.text(), "for all 6 partitions", "No election is needed for topic clicks")
	if s = newScreen(f, 80, 24).pressKeys("2", "down", "V").answerElectionPreview().pressKeys("y"); s.lastCommand() != model.Command(model.RunElection{Strategy: model.PreferredStrategy, Scope: orders}) {
		t.Errorf("on orders: %#v", s.lastCommand())
	}
	s = newScreen(f, 80, 24).pressKeys("V").answerElectionPreview().pressKeys("/", "'nope", "enter")
	checkContains(t, "a wrong name", s.text(), "there is no topic, partition or broker nope")
	checkContains(t, "a broker", s.pressKeys("ctrl+u", "'broker 3", "enter").answerElectionPreview().text(), "for the partitions on broker 3", "1 leader will change. 3 unchanged.")
	checkContains(t, "tab", s.pressKeys("tab").answerElectionPreview().text(), "for all 6 partitions")
}

// y runs only the preview that is on the screen.
func TestAnElectionIsPreviewedFirst(t *testing.T) {
	s := newScreen(electionFrame(), 80, 24).pressKeys("V").answerElectionPreview().pressKeys("3").answerElectionPreview().pressKeys("1")
	ran := func() bool { _, is := s.lastCommand().(model.RunElection); return is }
	if s.setFrame(s.frame); s.pressKeys("y").lastCommand() != model.Command(model.PreviewElection{Strategy: model.PreferredStrategy}) {
		t.Fatalf("an election ran on the preview of another strategy: %#v", s.commands)
	}
	e := s.dialogs.top().(*leaderElectionDialog)
	e.guard.lastIgnoredAt = time.Time{}
	if s.answerElectionPreview().press(keyPress("y")); ran() {
		t.Fatal("an election ran before its preview was drawn")
	}
	e.guard.lastIgnoredAt = time.Now().Add(time.Minute)
	if s.pressKeys("y"); ran() {
		t.Fatal("a key that is held down ran an election")
	}
	e.guard.lastIgnoredAt = time.Time{}
	if s.pressKeys("y"); !ran() {
		t.Errorf("y gives %#v", s.lastCommand())
	}
	if s.pressKeys("V", "y"); ran() {
		t.Error("an election ran on the preview of the last one")
	}
}

func TestThePreviewFollowsTheCluster(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V").answerElectionPreview()
	if s.setFrame(s.frame); len(s.commands) != 1 {
		t.Errorf("a cluster at rest is previewed again: %#v", s.commands)
	}
	f := needsUncleanElectionFrame()
	f.History = deletionFrame().History
	s.setFrame(f)
	checkContains(t, "after a change", s.answerElectionPreview().text(), "1 prefers broker 9, which is down")
}

// A preview of very many partitions does not hide the last one, which loses records.
func TestALossIsOnlyThatWhichWasShown(t *testing.T) {
	c := sampleCluster()
	addTopic(c, "wide", slices.Repeat([][]int32{{1, 9}}, 3000)...)
	c.PutLeadership(model.TP("wide", 2999), leadership(model.NoLeader, 1, 9))
	c.PutPartitionState(model.TP("wide", 2999), model.OfflinePartition)
	s := newScreen(frameWithCluster(c), 80, 24).pressKeys("V", "3").answerElectionPreview()
	checkContains(t, "the rest", s.pressKeys("enter", "end").text(), "2999 more not shown")
	checkContains(t, "the loss", s.text(), "wide-2999 will lose records.")
	only := model.Scope{Subject: model.PartitionAsSubject(model.TP("wide", 2999))}
	if s.pressKeys("y").lastCommand() != model.Command(model.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: only}) {
		t.Errorf("y gives %#v", s.lastCommand())
	}
}

// If there is no preview, the dialog says why.
func TestRefusedPreview(t *testing.T) {
	f := offlineFrame()
	f.Notices = []model.Notice{{Seq: 3, At: testNow, Level: model.Warn, Text: "an older notice"}}
	s := newScreen(f, 80, 24).pressKeys("V")
	if strings.Contains(s.text(), "an older notice") {
		t.Errorf("an older notice is taken for the refusal:\n%s", s.text())
	}
	g := offlineFrame()
	g.Notices = append(f.Notices, model.Notice{Seq: 4, At: testNow, Level: model.Warn, Text: "refused: there is no controller to ask"})
	s.setFrame(g)
	checkContains(t, "the refusal", s.pressKeys("down").text(), "refused: there is no controller to ask")
}

func TestPreviewInReadOnlyMode(t *testing.T) {
	f := electionFrame()
	f.Mode, f.ReadOnly = model.ObserveMode, true
	s := newScreen(f, 80, 24).pressKeys("V").answerElectionPreview()
	if text := s.text(); !strings.Contains(text, "Preview only: observe mode is read-only.") || strings.Contains(text, " y elect") {
		t.Errorf("the election is offered:\n%s", text)
	}
	if s.pressKeys("y"); len(s.commands) != 1 {
		t.Errorf("commands %#v", s.commands)
	}
}

// However it is reached, a setting that allows unclean elections has to be confirmed.
func TestTheUncleanSettingIsGuarded(t *testing.T) {
	on := model.ChangeSetting{Topic: "orders", Name: model.UncleanSetting, Value: "TRUE"}
	s := newScreen(needsUncleanElectionFrame(), 80, 24)
	s.applyOutcome(outcome{command: on})
	checkContains(t, "the prompt", s.text(), "They are already down", "orders-0.", "y change the config")
	if s.pressKeys("enter"); len(s.commands) > 0 || s.pressKeys("y").lastCommand() != model.Command(on) {
		t.Errorf("commands %#v", s.commands)
	}
	f := labFrame()
	f.Settings = []model.SettingValue{{Name: model.UncleanSetting, Value: "true"}}
	for c, asks := range map[model.ChangeSetting]bool{{Name: on.Name, Value: "true"}: true, {Name: on.Name, Value: "false"}: false, {Name: on.Name, Unset: true}: false,
		{Name: on.Name, Topic: "orders", Unset: true}: true, {Name: "delete.topic.enable", Value: "true"}: false} {
		if (dataLossWarning(f, c) != nil) != asks {
			t.Errorf("%+v: want a question: %v", c, asks)
		}
	}
}

func BenchmarkElectionDialog(b *testing.B) {
	s := newScreen(hugeFrame(), 160, 50).pressKeys("V")
	b.Run("preview", func(b *testing.B) {
		for b.Loop() {
			s.answerElectionPreview()
		}
	})
	b.Run("frame", func(b *testing.B) {
		for b.Loop() {
			s.setFrame(s.frame)
			s.draw()
		}
	})
}

func TestTheElectionSaysWhatNoElectionHelps(t *testing.T) {
	checkContains(t, "all replicas down", newScreen(electionFrame(), 160, 50).pressKeys("V").answerElectionPreview().text(), "partitions will stay offline", "no live replica to elect. Start brokers 4, 5 and 12.")
	if text := newScreen(needsUncleanElectionFrame(), 160, 50).pressKeys("V").answerElectionPreview().text(); strings.Contains(text, "no live replica to elect") {
		t.Errorf("an unclean one does:\n%s", text)
	}
}

func TestElectionForgetsThatThereWasNothingToDo(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "return", "brokers 2\ntopic orders 2x2\nstart:\n wait idle\n kill broker 1\n expect eventually broker 1 down\n wait idle\n")
	o.play("V|1|~prefers broker 1")
	o.dialogs.top().(*leaderElectionDialog).message = span{plain, "There is nothing to do."}

	o.sendCommand(model.StartBroker{Broker: 1})
	o.play("~1 leader will change")

	if text := o.text(); strings.Contains(text, "nothing to do") {
		t.Errorf("the old message contradicts the new preview:\n%s", text)
	}
}
