package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// scenarioFrame is a lab that runs a scenario and is paused before a fenced write, with an armed
// fault and a response held back.
func scenarioFrame() *model.Frame {
	f := inspectedFrame()
	f.Scenario = &model.Scenario{Name: "deletion-dead-broker", Title: "A deletion that waits", Goal: "Unblock the deletion of orders, which is waiting for broker 3",
		Teaches: []string{"A topic with a replica on a dead broker is not eligible for deletion"}, Hints: []string{"Press 5", "Start broker 3 (S)"}, Solution: []string{"start broker 3", "expect eventually topic orders absent"},
		Goals: []model.GoalCheck{{Text: "topic orders is gone", Found: "exists"}, {Text: "broker 3 is up", Holds: true, Found: "live"}}}
	f.Faults = []model.ArmedFault{{ID: 4, Seen: 1, Fault: model.Fault{Match: model.FaultMatch{At: model.AtOp, Op: model.AnyWrite, Path: "/admin/*", Nth: 2}, Effect: model.FaultEffect{Kind: model.LostAfter}}}}
	f.Held = []model.HeldAnswer{{Broker: 2, Request: "StopReplica orders-0 epoch=-2 delete", Since: testNow - 900}}
	f.Settings = []model.SettingValue{{Name: "unclean.leader.election.enable", Value: "false"}, {Name: "delete.topic.enable", Value: "true", AtStart: true}}
	f.Brokers[1].Behavior = "silent"
	return f
}

// A scenario without a goal shows its title.
func TestAScenarioWithoutAGoal(t *testing.T) {
	f := scenarioFrame()
	f.Scenario.Goal, f.Scenario.Goals = "", nil
	if text := newScreen(f, 80, 24).text(); !strings.Contains(text, "Scenario: A deletion that waits") || strings.Contains(text, "Goal:") {
		t.Errorf("with a title only:\n%s", text)
	}
	f.Scenario.Title = ""
	if text := newScreen(f, 80, 24).text(); !strings.Contains(text, "Scenario: deletion-dead-broker") {
		t.Errorf("with neither:\n%s", text)
	}
}

// The goal of a scenario hides neither the tabs nor a graph, in any view.
func TestTheGoalTakesNothingsPlace(t *testing.T) {
	for _, size := range []struct{ w, h int }{{60, 16}, {80, 24}, {100, 30}, {160, 50}} {
		for said, change := range map[string]func(*model.Scenario){"Goal: ": func(*model.Scenario) {}, "Setting up: ": func(s *model.Scenario) { s.Doing = "kill broker 3" },
			"✓ Goal reached: ": func(s *model.Scenario) { s.Reached = true }, "Setup failed: ": func(s *model.Scenario) { s.Failed = "line 3" }} {
			for _, v := range viewNames() {
				f := scenarioFrame()
				change(f.Scenario)
				s := newScreen(f, size.w, size.h)
				s.showView(v)
				text := s.text()
				rows := strings.Split(text, "\n")
				if !strings.Contains(rows[0], "5 Log") || !strings.HasPrefix(rows[2], said) || !strings.HasSuffix(rows[2], "H hints") {
					t.Errorf("%dx%d, view %s: the views, or %q, are not there:\n%s", size.w, size.h, v, said, text)
				}
				if v == "Step" && size.w >= 80 {
					checkContains(t, "the graphs", text, "DeletionSuccessful", "Offline")
				}
			}
		}
	}
}

func TestTheScreenOfAScenario(t *testing.T) {
	var a album
	a.add("the banner above Home", newScreen(scenarioFrame(), 80, 24).text())
	for _, keys := range [][]string{{"H"}, {"H", "h", "s"}, {"F"}, {"3", "down", "Z"}, {"2", "O"}, {"U"}} {
		a.add(strings.Join(keys, " "), dialogText(newScreen(scenarioFrame(), 80, 24).pressKeys(keys...)))
	}
	a.add("H h s at 60x16", dialogText(newScreen(scenarioFrame(), 60, 16).pressKeys("H", "h", "s")))
	a.add("F at 60x16", dialogText(newScreen(scenarioFrame(), 60, 16).pressKeys("F")))
	send := scenarioFrame()
	send.At = &model.Send{Broker: 2, Request: &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{{TopicPartition: model.TP("orders", 0), Delete: true}}}}
	send.Forecast = nil
	a.add("F at a request", dialogText(newScreen(send, 80, 24).pressKeys("F")))
	checkGolden(t, "scenario", a.String())
}

// The list of faults arms one for the step that the operator saw.
func TestAFaultByKey(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).pressKeys("F", "y")
	want := model.InjectFault{Position: s.frame.Position, Fault: model.Fault{
		Match:  model.FaultMatch{At: model.AtOp, Op: model.SetOp, Path: "/brokers/topics/orders/partitions/1/state", Nth: 1},
		Effect: model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeBadVersion}}}
	if got := s.lastCommand(); got != model.Command(want) {
		t.Errorf("%#v", got)
	}
	s = newScreen(scenarioFrame(), 80, 24).pressKeys("F", "end", "y")
	if got := s.lastCommand(); got != model.Command(model.ClearFault{ID: 4}) {
		t.Errorf("the last choice: %#v", got)
	}
	s = newScreen(scenarioFrame(), 80, 24).pressKeys("F", "end", "up", "y")
	if got := s.lastCommand(); got != model.Command(model.ReleaseAnswers{Broker: 2}) {
		t.Errorf("the last but one: %#v", got)
	}
	f := scenarioFrame()
	f.Run = model.Running
	if got := newScreen(f, 80, 24).pressKeys("F", "y").lastCommand(); got != model.Command(model.InjectFault{Fault: model.Fault{
		Match: model.FaultMatch{At: model.AtOp, Op: model.AnyWrite, Path: "*", Nth: 1}, Effect: model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeBadVersion}}}) {
		t.Errorf("of a controller that runs: %#v", got)
	}
	f.Mode, f.NoFaults = model.ControlMode, "not without --allow-faults"
	if s := newScreen(f, 80, 24).pressKeys("F"); !strings.Contains(s.text(), "not without --allow-faults") || s.dialogs.len() != 0 {
		t.Errorf("faults where none may be:\n%s", s.text())
	}
	f.NoFaults, f.Run = "", model.Paused
	s = newScreen(f, 160, 50).pressKeys("F")
	if text := s.text(); strings.Contains(text, "lost in transit") || !strings.Contains(text, "session expired") || !strings.Contains(text, "fails the epoch check") {
		t.Errorf("the lab's faults in control mode:\n%s", text)
	}
}

func TestFailuresAndSettingsByKey(t *testing.T) {
	if got := newScreen(scenarioFrame(), 80, 24).pressKeys("3", "down", "Z", "enter", "y").lastCommand(); got != model.Command(model.HealBroker{Broker: 2}) {
		t.Errorf("%#v", got)
	}
	if got := newScreen(scenarioFrame(), 80, 24).pressKeys("1", "Z", "right", "y").lastCommand(); got != model.Command(model.ExpireSession{Broker: -1}) {
		t.Errorf("%#v", got)
	}
	s := newScreen(scenarioFrame(), 80, 24).pressKeys("Z", "left", "enter", "ctrl+u", "'/a/", "tab", "'{}", "enter")
	if s.dialogs.len() != 1 || s.lastCommand() != nil || !strings.Contains(s.text(), "it ends in a slash") {
		t.Fatalf("a path that ends in /:\n%s", s.text())
	}
	s.pressKeys("shift+tab", "backspace", "enter", "y")
	if got, ok := s.lastCommand().(model.WriteZnode); !ok || got.Path != "/a" || string(got.Data) != "{}" || got.Delete {
		t.Errorf("%#v", s.lastCommand())
	}
	s = newScreen(scenarioFrame(), 80, 24).pressKeys("Z", "left", "end", "enter", "ctrl+u", "'/a", "enter", "y")
	if got, ok := s.lastCommand().(model.WriteZnode); !ok || got.Path != "/a" || !got.Delete {
		t.Errorf("%#v", s.lastCommand())
	}
	if got := newScreen(scenarioFrame(), 80, 24).pressKeys("O", "enter", "y").lastCommand(); got != model.Command(model.ChangeSetting{Name: "unclean.leader.election.enable", Value: "true"}) {
		t.Errorf("%#v", got)
	}
	s = newScreen(scenarioFrame(), 80, 24).pressKeys("2", "down", "O", "down", "down", "down", "enter")
	if s.dialogs.len() != 1 || !strings.Contains(s.text(), "orders") {
		t.Fatalf("no form for another setting:\n%s", s.text())
	}
	s.pressKeys("'ret", "tab", "'5", "enter", "y")
	if got := s.lastCommand(); got != model.Command(model.ChangeSetting{Topic: "orders", Name: "ret", Value: "5"}) {
		t.Errorf("%#v", got)
	}
}

// The menu offers only illegal transitions of the selected partition or replica.
func TestForcedTransitionsByKey(t *testing.T) {
	for _, keys := range [][]string{{">Partitions", "Z"}, {">Partitions", "right", "Z"}} {
		s := newScreen(scenarioFrame(), 160, 50).pressKeys(keys...)
		text := s.text()
		if !strings.Contains(text, "to NonExistentPartition") || strings.Contains(text, "to OfflinePartition") || strings.Contains(text, "to NonExistentReplica") != (len(keys) == 3) {
			t.Errorf("%v:\n%s", keys, text)
		}
	}
	s := newScreen(scenarioFrame(), 160, 50).pressKeys(">Partitions", "Z", "y")
	if c, ok := s.lastCommand().(model.ForceMove); !ok || !c.Illegal(s.frame.View) {
		t.Errorf("%#v", s.lastCommand())
	}
}
