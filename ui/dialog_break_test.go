package ui

import (
	"slices"
	"testing"

	"kstate/model"
)

// These tests cover the "Break or repair" menu, which has five pages: Brokers, Controller, Faults,
// Configuration and Znodes. Z opens the page that suits the selection, F opens Faults, and O opens
// Configuration. The arrows ← and → turn the pages. testdata/scenario.txt has pictures of the menu.
//
// Most tests use scenarioFrame, which is paused before a write to the state of orders-1.

func TestBreakMenuCountsHiddenRows(t *testing.T) {
	s := newScreen(labFrame(), 80, 16).pressKeys("Z")
	checkContains(t, "at the top", s.text(), "↓ 7 more")
	checkOmits(t, "at the top", s.text(), "↑ 0")

	s.pressKeys("end")
	checkContains(t, "at the end", s.text(), "repair a broker's log dirs", "↑ 7 more")
}

// An action has one row for all brokers. The operator chooses the broker afterwards.
func TestBreakMenuListsEachActionOnce(t *testing.T) {
	s := newScreen(labFrame(), 120, 60).pressKeys("Z")
	checkPhraseCount(t, s.text(), "like kill -9", 1)

	s.pressKeys("end", "enter").typeText("3").pressKeys("y")
	checkLastSent(t, s, model.RepairLogDirs{Broker: 3})
}

// A selected partition adds rows to the Controller page. They must not move the usual ones.
func TestControllerFailuresKeepTheirPlaces(t *testing.T) {
	rowsOn := func(s *screen) (rows []string) {
		for _, item := range controllerFailureMenu(s.dashboard).items {
			rows = append(rows, item.text)
		}
		return rows
	}

	usual := rowsOn(newScreen(labFrame(), 80, 24))
	withPartition := rowsOn(newScreen(labFrame(), 80, 24).showView("Partitions"))

	if len(withPartition) <= len(usual) || !slices.Equal(withPartition[:len(usual)], usual) {
		t.Errorf("with a partition selected, got %q, want further rows after %q", withPartition, usual)
	}
}

func TestBreakMenuSendsChosenCommand(t *testing.T) {
	tests := []struct {
		name string
		keys keystrokes
		want model.Command
	}{
		{
			name: "heal the selected broker",
			keys: keystrokes{toPage("Brokers"), "down", "Z", "enter", "y"},
			want: model.HealBroker{Broker: 2},
		},
		{
			name: "expire the controller's session",
			keys: keystrokes{toPage("Home"), "Z", "right", "y"},
			want: model.ExpireSession{Broker: model.NoBroker},
		},
		{
			name: "clear the armed fault",
			keys: keystrokes{"F", "end", "y"},
			want: model.ClearFault{ID: 4},
		},
		{
			name: "release the held response",
			keys: keystrokes{"F", "end", "up", "y"},
			want: model.ReleaseAnswers{Broker: 2},
		},
		{
			name: "toggle a broker config",
			keys: keystrokes{"O", "enter", "y"},
			want: model.ChangeSetting{Name: "unclean.leader.election.enable", Value: "true"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(scenarioFrame(), 80, 24).perform(tt.keys...)
			checkLastSent(t, s, tt.want)
		})
	}
}

func TestFaultTargetsStepOnScreen(t *testing.T) {
	badVersion := model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeBadVersion}

	t.Run("paused controller", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 80, 24).pressKeys("F", "y")

		const path = "/brokers/topics/orders/partitions/1/state"
		nextStep := model.FaultMatch{At: model.AtOp, Op: model.SetOp, Path: path, Nth: 1}
		fault := model.Fault{Match: nextStep, Effect: badVersion}
		checkLastSent(t, s, model.InjectFault{Position: s.frame.Position, Fault: fault})
	})

	t.Run("running controller", func(t *testing.T) {
		f := scenarioFrame()
		f.Run = model.Running
		s := newScreen(f, 80, 24).pressKeys("F", "y")

		anyWrite := model.FaultMatch{At: model.AtOp, Op: model.AnyWrite, Path: "*", Nth: 1}
		checkLastSent(t, s, model.InjectFault{Fault: model.Fault{Match: anyWrite, Effect: badVersion}})
	})
}

func TestFaultsAreLimitedInControlMode(t *testing.T) {
	t.Run("not allowed", func(t *testing.T) {
		f := scenarioFrame()
		f.Mode = model.ControlMode
		f.Run = model.Running
		f.NoFaults = "not without --allow-faults"

		s := newScreen(f, 80, 24).pressKeys("F")

		checkContains(t, "the screen", s.text(), f.NoFaults)
		checkDialogsOpen(t, s, 0)
	})

	t.Run("allowed", func(t *testing.T) {
		f := scenarioFrame()
		f.Mode = model.ControlMode

		s := newScreen(f, 160, 50).pressKeys("F")

		checkContains(t, "the menu", s.text(), "session expired", "fails the epoch check")
		checkOmits(t, "the menu", s.text(), "lost in transit") // only the lab has this fault
	})
}

func TestWriteZnodeFormChecksPath(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).pressKeys("Z", "left", "enter")

	s.pressKeys("ctrl+u").typeText("/a/").pressKeys("tab").typeText("{}").pressKeys("enter")
	checkContains(t, "the form", s.text(), "it ends in a slash")
	checkDialogsOpen(t, s, 1)
	checkNothingSent(t, s.commands)

	s.pressKeys("shift+tab", "backspace", "enter", "y") // remove the slash
	checkLastSent(t, s, model.WriteZnode{Path: "/a", Data: []byte("{}")})
}

func TestDeleteZnodeFormSendsPath(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).pressKeys("Z", "left", "end", "enter")

	s.pressKeys("ctrl+u").typeText("/a").pressKeys("enter", "y")

	checkLastSent(t, s, model.WriteZnode{Path: "/a", Delete: true})
}

func TestConfigFormChangesSelectedTopic(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).openPage("Topics").pressKeys("down") // select orders

	s.pressKeys("O", "down", "down", "down", "enter") // "another config for this topic"
	checkDialogsOpen(t, s, 1)
	checkContains(t, "the form", s.text(), "orders")

	s.typeText("ret").pressKeys("tab").typeText("5").pressKeys("enter", "y")
	checkLastSent(t, s, model.ChangeSetting{Topic: "orders", Name: "ret", Value: "5"})
}

// The menu offers to force a transition of the selected partition or replica, but only an illegal one.
// The selected partition is online, so going offline would be legal.
func TestBreakMenuForcesOnlyIllegalTransitions(t *testing.T) {
	t.Run("partition", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 160, 50).openPage("Partitions").pressKeys("Z")
		checkContains(t, "the menu", s.text(), "to NonExistentPartition")
		checkOmits(t, "the menu", s.text(), "to OfflinePartition", "to NonExistentReplica")

		move := mustHaveSent[model.ForceMove](t, s.pressKeys("y"))
		if !move.Illegal(s.frame.View) {
			t.Errorf("got the legal transition %#v, want an illegal one", move)
		}
	})

	t.Run("replica", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 160, 50).openPage("Partitions").pressKeys("right", "Z")
		checkContains(t, "the menu", s.text(), "to NonExistentPartition", "to NonExistentReplica")
		checkOmits(t, "the menu", s.text(), "to OfflinePartition")
	})
}
