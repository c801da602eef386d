package ui

import (
	"testing"

	"kstate/model"
)

// These tests check that the dashboard changes a cluster only when the operator can see what will
// happen, and has confirmed it. The key f offers the fix for the selected finding, and y confirms.
// docs/keys.md lists the other keys.

func TestOnlyQuitWorksWhileTerminalIsTooSmall(t *testing.T) {
	f := labFrame()
	f.ForkOf = &model.ForkOrigin{}                // in a copy of a cluster, q asks before it quits
	s := newScreen(f, 80, 24).pressKeys("3", "K") // the form to kill a broker is open
	s.resize(minWidth-1, 24)

	s.pressKeys("enter", "esc", "r", "space")
	s.paste("2")
	checkScreenSentNothing(t, "too small", s)

	s.pressKeys("q")
	checkContains(t, "after q", s.text(), "Quit? y or n")
	quit := s.press(keyPress("y"))
	if quit == nil {
		t.Error("kstate kept running after y, want it to quit")
	}
}

func TestPasteSendsNoCommand(t *testing.T) {
	keysByPlace := map[string]string{
		"list of brokers": "3",
		"palette":         ":",
		"filter":          "/",
		"kill form":       "K",
		"reset question":  "X",
		"fix menu":        "f",
		"break menu":      "Z",
		"after quit":      "q",
	}
	for place, key := range keysByPlace {
		s := newScreen(brokerDownFrame(), 80, 24).pressKeys(key)

		s.paste("1\ny\rK1\rrestart controller\n")

		checkScreenSentNothing(t, place, s)
	}
}

// controllerMoveFixFrame returns a frame whose worst finding is fixed by moving the controller. The
// remedy claims to lose the records of the given partitions.
func controllerMoveFixFrame(mode model.Mode, loses ...string) *model.Frame {
	f := brokerDownFrame()
	f.Mode = mode
	f.ReadOnly = mode == model.ObserveMode
	f.Attention.Concerns[0].Fix[0].Remedy = model.Remedy{
		Do:      "move it",
		Command: "kstate controller move",
		Loses:   loses,
		Act:     []model.Command{model.MoveController{}},
	}
	return f
}

func TestRemedyIsGuardedLikeItsCommand(t *testing.T) {
	t.Run("data loss needs y", func(t *testing.T) {
		s := newScreen(controllerMoveFixFrame(model.LabMode, "audit-0"), 80, 24)

		s.pressKeys("f", "enter", "enter")
		checkContains(t, "before y", s.text(), "y apply")
		checkScreenSentNothing(t, "before y", s)

		s.pressKeys("y")
		if len(s.commands) != 1 {
			t.Errorf("after y: got commands %#v, want one", s.commands)
		}
	})

	t.Run("remedy changes while the menu is open", func(t *testing.T) {
		s := newScreen(controllerMoveFixFrame(model.LabMode), 80, 24).pressKeys("f")

		s.setFrame(controllerMoveFixFrame(model.LabMode, "audit-0"))
		s.pressKeys("enter")

		checkContains(t, "after enter", s.text(), "the cluster has changed")
		checkScreenSentNothing(t, "after enter", s)
	})

	t.Run("observer only copies the shell command", func(t *testing.T) {
		s := newScreen(controllerMoveFixFrame(model.ObserveMode), 80, 24).pressKeys("f", "enter")

		checkContains(t, "after enter", s.text(), "clipboard")
		checkScreenSentNothing(t, "after enter", s)
	})

	t.Run("admin mode makes a plan first", func(t *testing.T) {
		s := newScreen(controllerMoveFixFrame(model.AdminMode), 80, 24).pressKeys("f", "enter")

		checkContains(t, "after enter", s.text(), "planning …")
	})
}

// One finding can cover several partitions, each with a remedy of its own.
func TestFixOnPartitionRowAffectsThatPartition(t *testing.T) {
	// All brokers die, and broker 1 returns out of sync.
	cluster := newSimCluster()
	defer cluster.engine.Close()
	for _, id := range []int32{1, 2, 3} {
		cluster.killBroker(id).frameWhenIdle()
	}
	s := newScreen(cluster.startBroker(1).frameWhenIdle(), 80, 24)

	s.pressKeys("!", "G")             // select the last offline partition
	s.pressKeys("f", "down", "enter") // choose its second remedy, an election

	preview := s.lastCommand().(model.PreviewElection)
	if got, want := preview.Scope.Subject.Name(), "orders-2"; got != want {
		t.Errorf("got an election preview for %q, want %q", got, want)
	}
}

func TestDisconnectedDashboardDistrustsOldFindings(t *testing.T) {
	f := disconnectedFrame()
	f.Attention = brokerDownFrame().Attention

	s := newScreen(f, 80, 24).pressKeys("L") // asks for a lab copy

	checkContains(t, "disconnected", s.text(), "health unknown", " 34s", "a copy would be out of date")
	checkScreenSentNothing(t, "disconnected", s)
}

func TestDisconnectedDashboardRefusesChanges(t *testing.T) {
	const refusal = "Nothing can be written: ZooKeeper is unreachable"

	// The connection is lost while the plan to move the controller is open.
	s := newScreen(adminFrame(), 80, 24).pressKeys("M")
	plan := samplePlan(1)
	plan.Risk = model.NoDataLoss
	disconnected := withPlan(s.frame, plan, nil)
	disconnected.Connection.Connected = false
	s.setFrame(disconnected)

	checkContains(t, "the open plan", s.text(), refusal)
	checkContains(t, "after y", s.pressKeys("y").text(), refusal)

	// The keys to delete, elect and fix are refused too.
	for _, key := range []string{"D", "V", "f"} {
		s.pressKeys("esc", key)
		checkContains(t, key, s.text(), "\n STALE  "+key+": ZooKeeper is unreachable")
	}

	// The plan was requested and withdrawn, but never confirmed.
	checkScreenSent(t, "in the end", s, model.MoveController{}, model.Withdraw{Number: 1})
}
