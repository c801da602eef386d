package ui

import (
	"slices"
	"testing"

	"kstate/model"
)

// These tests cover the lab's "Break or repair" menu, which has five pages: Brokers, Controller, Faults,
// Configuration and Znodes. Its own key opens the page that suits the selection, and two other keys open
// Faults and Configuration. testdata/scenario.txt has pictures of the menu.
//
// Most tests use scenarioFrame. There the controller is paused before a write to the state of orders-1,
// the fault with ID 4 is armed, and broker 2 is silent and has a response held back.

func TestBreakMenuCountsHiddenRows(t *testing.T) {
	s := newScreen(labFrame(), 80, 16).pressKeys(keyBreakMenu)
	checkContains(t, "at the top", s.text(), "↓ 7 more")
	checkOmits(t, "at the top", s.text(), "↑ 0") // no count of the rows above

	s.pressKeys("end")
	checkContains(t, "at the end", s.text(), "repair a broker's log dirs", "↑ 7 more")
}

func TestBreakMenuKeysReachLastPageAndItems(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).pressKeys(keyBreakMenu)

	s.pressKeys("left")
	checkContains(t, "left of the first page", s.text(), "[Znodes]")

	s.turnToMenuPage("Faults").pressKeys("end")
	checkContains(t, "the last item", s.selectedMenuItem(), "clear ")

	s.pressKeys("up") // this skips the heading of the armed faults
	checkContains(t, "the item before it", s.selectedMenuItem(), "release broker 2's responses")
}

// An action has one row for all brokers. The operator chooses the broker afterwards.
func TestBreakMenuListsEachActionOnce(t *testing.T) {
	s := newScreen(labFrame(), 120, 60).pressKeys(keyBreakMenu)
	checkPhraseCount(t, s.text(), "like kill -9", 1)

	s.selectMenuItem("repair a broker's log dirs").pressKeys("enter").typeText("3").pressKeys("y")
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
	withPartition := rowsOn(newScreen(labFrame(), 80, 24).openPage("Partitions"))

	if len(withPartition) <= len(usual) || !slices.Equal(withPartition[:len(usual)], usual) {
		t.Errorf("with a partition selected, got %q, want further rows after %q", withPartition, usual)
	}
}

func TestBreakMenuSendsChosenCommand(t *testing.T) {
	t.Run("heal the selected broker", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 80, 24).openPage("Brokers").pressKeys("down") // select broker 2

		s.pressKeys(keyBreakMenu).selectMenuItem("bring a broker back to normal").pressKeys("enter", "y")

		checkLastSent(t, s, model.HealBroker{Broker: 2})
	})

	t.Run("expire the controller's session", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 80, 24).openPage("Home").pressKeys(keyBreakMenu).turnToMenuPage("Controller")

		s.selectMenuItem("expire the controller's session").pressKeys("y")

		checkLastSent(t, s, model.ExpireSession{Broker: model.NoBroker}) // no broker means the controller
	})

	t.Run("clear the armed fault", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 80, 24).pressKeys(keyFaultMenu)

		s.selectMenuItem("clear").pressKeys("y")

		checkLastSent(t, s, model.ClearFault{ID: 4})
	})

	t.Run("release the held response", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 80, 24).pressKeys(keyFaultMenu)

		s.selectMenuItem("release broker 2's responses").pressKeys("y")

		checkLastSent(t, s, model.ReleaseAnswers{Broker: 2})
	})

	t.Run("toggle a broker config", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 80, 24).pressKeys(keyConfig)

		s.selectMenuItem("unclean.leader.election.enable: false → true").pressKeys("enter", "y")

		checkLastSent(t, s, model.ChangeSetting{Name: "unclean.leader.election.enable", Value: "true"})
	})
}

// The first item of the Faults page makes a write fail with BADVERSION. That is the pending write if the
// controller is paused, and otherwise whichever comes next.
func TestFaultTargetsStepOnScreen(t *testing.T) {
	badVersion := model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeBadVersion}

	t.Run("paused controller", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 80, 24).pressKeys(keyFaultMenu, "y")

		const path = "/brokers/topics/orders/partitions/1/state"
		nextStep := model.FaultMatch{At: model.AtOp, Op: model.SetOp, Path: path, Nth: 1}
		fault := model.Fault{Match: nextStep, Effect: badVersion}
		checkLastSent(t, s, model.InjectFault{Position: s.frame.Position, Fault: fault})
	})

	t.Run("running controller", func(t *testing.T) {
		f := scenarioFrame()
		f.Run = model.Running
		s := newScreen(f, 80, 24).pressKeys(keyFaultMenu, "y")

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

		s := newScreen(f, 80, 24).pressKeys(keyFaultMenu)

		checkContains(t, "the screen", s.text(), f.NoFaults)
		checkDialogsOpen(t, s, 0)
	})

	t.Run("allowed", func(t *testing.T) {
		f := scenarioFrame()
		f.Mode = model.ControlMode

		s := newScreen(f, 160, 50).pressKeys(keyFaultMenu)

		checkContains(t, "the menu", s.text(), "session expired", "fails the epoch check")
		checkOmits(t, "the menu", s.text(), "lost in transit") // only the lab has this fault
	})
}

// The other pages need a lab.
func TestControlModeOffersOnlyFaults(t *testing.T) {
	s := newScreen(frameInMode(model.ControlMode), 80, 24).pressKeys(keyFaultMenu)

	breakMenu := s.dialogs.top().(*tabbed)
	got := breakMenu.pageNames
	if want := []string{"Faults"}; !slices.Equal(got, want) {
		t.Errorf("got menu pages %v, want %v", got, want)
	}
}

func TestWriteZnodeFormChecksPath(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).pressKeys(keyBreakMenu).turnToMenuPage("Znodes")
	s.selectMenuItem("write znode").pressKeys("enter")

	s.retypeField("/a/").pressKeys("tab").typeText("{}").pressKeys("enter")
	checkContains(t, "the form", s.text(), "it ends in a slash")
	checkDialogsOpen(t, s, 1)
	checkNothingSent(t, s.commands)

	s.pressKeys("shift+tab", "backspace") // go back to the path, and remove the slash
	s.pressKeys("enter", "y")
	checkLastSent(t, s, model.WriteZnode{Path: "/a", Data: []byte("{}")})
}

func TestDeleteZnodeFormSendsPath(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).pressKeys(keyBreakMenu).turnToMenuPage("Znodes")
	s.selectMenuItem("delete znode").pressKeys("enter")

	s.retypeField("/a").pressKeys("enter", "y")

	checkLastSent(t, s, model.WriteZnode{Path: "/a", Delete: true})
}

func TestConfigFormChangesSelectedTopic(t *testing.T) {
	s := newScreen(scenarioFrame(), 80, 24).openPage("Topics").pressKeys("down") // select orders

	s.pressKeys(keyConfig).selectMenuItem("another config for this topic").pressKeys("enter")
	checkDialogsOpen(t, s, 1)
	checkContains(t, "the form", s.text(), "orders")

	s.typeText("retention.ms").pressKeys("tab").typeText("5").pressKeys("enter", "y")
	checkLastSent(t, s, model.ChangeSetting{Topic: "orders", Name: "retention.ms", Value: "5"})
}

// The menu offers to force a transition of the selected partition or replica, but only an illegal one.
// The selected partition is online, so going offline would be legal.
func TestBreakMenuForcesOnlyIllegalTransitions(t *testing.T) {
	t.Run("partition", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 160, 50).openPage("Partitions").pressKeys(keyBreakMenu)
		checkContains(t, "the menu", s.text(), "to NonExistentPartition")
		checkOmits(t, "the menu", s.text(), "to OfflinePartition", "to NonExistentReplica")

		s.pressKeys("y") // the menu opens on the first transition
		move := mustHaveSent[model.ForceMove](t, s)
		if !move.Illegal(s.frame.View) {
			t.Errorf("got the legal transition %#v, want an illegal one", move)
		}
	})

	t.Run("replica", func(t *testing.T) {
		s := newScreen(scenarioFrame(), 160, 50).openPage("Partitions").pressKeys("right") // select a replica
		s.pressKeys(keyBreakMenu)
		checkContains(t, "the menu", s.text(), "to NonExistentPartition", "to NonExistentReplica")
		checkOmits(t, "the menu", s.text(), "to OfflinePartition")
	})
}
