package ui

import (
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/model"
)

func TestBreakpointFormTakesABareMethod(t *testing.T) {
	f := labFrame()
	f.Methods = engine.Methods()
	for typed, want := range map[string]string{
		"onPartitionDeletion":   "method=onPartitionDeletion",
		"KafkaController.elect": "method=KafkaController.elect",
		"onpartitiondeletion":   "method=onPartitionDeletion",
		"onPartitionDeletion()": "method=onPartitionDeletion",
		"elect":                 "elect",
		"StopReplica":           "StopReplica",
		`"userEvents"`:          `"userEvents"`,
	} {
		if got, _ := newScreen(f, 80, 24).pressKeys("U", "'"+typed, "enter").lastCommand().(model.SetBreakpoint); got.When != want {
			t.Errorf("%s sets %q, want %s", typed, got.When, want)
		}
	}
	checkContains(t, "a typo", newScreen(f, 80, 24).pressKeys("U", "'leaderForOfline", "enter").text(), "try leaderForOffline")
	checkContains(t, "no stacks", newScreen(labFrame(), 80, 24).pressKeys("U", "'leaderForOffline", "enter").text(), "no call stacks")

	f.Breakpoints = []model.Breakpoint{{ID: 1, When: "onPartitionDeletion"}}
	if got, _ := newScreen(f, 80, 24).pressKeys("*", "G", "e", "enter").lastCommand().(model.SetBreakpoint); got.When != "onPartitionDeletion" {
		t.Errorf("a saved text becomes %q", got.When)
	}
}

func TestBreakpointAtAMethodOfAnElection(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "methods", threeByThreeScenario)
	o.resize(120, 36)
	o.play(`4|U|'leaderForOffline|enter|~\*1`)
	o.onCommand(model.Sequence{Commands: []model.Command{model.KillBroker{Broker: 3}, model.ExpireSession{Broker: 3}}})
	o.play(`~► leaderForOffline.*PAUSED|right|~► onReplicasBecomeOffline.*triggerOnlinePartitionStateChange.*\(OnlinePartition\).*after leaderForOffline`)
	o.play(`*|~stop at method=KafkaController.onBrokerFailure.*stop at method=Election.leaderForOffline.*1 hit|esc`)
	o.play(`[|~► leaderForOffline.*PAST`)
}

func TestBreakpointFlagWithABareMethodGetsAHint(t *testing.T) {
	t.Parallel()
	list := &debugger.Breakpoints{}
	if err := list.Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: "onPartitionDeletion"}}); err != nil {
		t.Fatal(err)
	}
	l, err := app.StartLab(t.Context(), app.LabOptions{Cluster: lab.Options{Brokers: 1}, Time: app.TimeOptions{Breakpoints: list}})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	o := newOperator(t, l.Screen(t.Context()))
	o.play("~did you mean method=onPartitionDeletion")
}

func TestBreakpointFormListsMethods(t *testing.T) {
	f := labFrame()
	f.Methods = engine.Methods()
	for typed, want := range map[string]string{
		"onpartitiondel":                  "method=onPartitionDeletion",
		"topic=orders method=leaderForOf": "topic=orders method=leaderForOffline",
		"Election.leaderForRe":            "method=leaderForReassign",
	} {
		s := newScreen(f, 80, 24).pressKeys("U", "'"+typed)
		checkContains(t, typed, s.text(), "Kafka's methods", strings.TrimPrefix(want, "topic=orders "))
		if got, _ := s.pressKeys("down", "enter").lastCommand().(model.SetBreakpoint); got.When != want {
			t.Errorf("%s sets %q, want %s", typed, got.When, want)
		}
	}
}

func TestBreakpointFormShowsAWholeRefusal(t *testing.T) {
	f := labFrame()
	f.Methods = engine.Methods()
	for _, name := range []string{"KafkaController.unregisterPartitionReassignmentIsrChangeHandlers", "KafkaController.processTopicDeletionStopReplicaResponseRecieved"} {
		checkContains(t, name, newScreen(f, 80, 24).pressKeys("U", "'"+name, "enter").text(), " quotes ")
		checkContains(t, name, newScreen(f, minWidth, minHeight).pressKeys("U", "'"+name, "enter").text(), " quotes ")
	}
}

func TestBreakpointHitIsSaidOnceAndLeadsToTheStack(t *testing.T) {
	f := labFrame()
	f.Methods = engine.Methods()
	f.Breakpoints = []model.Breakpoint{{ID: 1, When: "method=elect"}}
	f.Run = model.Paused
	f.StopReason = f.Breakpoints[0].String()
	for _, w := range []int{80, 200} {
		s := newScreen(f, w, 24).pressKeys("1")
		s.notify(model.Info, "stopped at "+f.StopReason)
		if text := s.text(); strings.Count(text, f.StopReason) != 1 || !strings.Contains(text, "4 call stack") {
			t.Errorf("on Home:\n%s", text)
		}
		if text := s.pressKeys("4").text(); strings.Contains(text, "4 call stack") {
			t.Errorf("in Step:\n%s", text)
		}
	}
}

func TestBreakpointDialogKeepsWhatIsTyped(t *testing.T) {
	for _, existing := range [][]model.Breakpoint{nil, {{ID: 1, When: "elect"}}} {
		f := labFrame()
		f.Methods = engine.Methods()
		f.Breakpoints = existing
		got, _ := newScreen(f, 80, 24).pressKeys("*", "'onPartitionDel", "enter").lastCommand().(model.SetBreakpoint)
		if got.When != "method=onPartitionDeletion" {
			t.Errorf("with %d breakpoints, it sets %q", len(existing), got.When)
		}
	}
}

func TestCallStackMarksTheMethodOfTheBreakpoint(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stops", "brokers 3\ntopic orders assignment 3,1,2\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.play(`4|*|'electLeaderForPartitions|enter|~\*1`)
	o.onCommand(model.Sequence{Commands: []model.Command{model.KillBroker{Broker: 3}, model.ExpireSession{Broker: 3}}})
	o.play(`~► electLeaderForPartitions.*PAUSED|3|~down.*Broker 3 ─ controller's memory.*registered`)
}
