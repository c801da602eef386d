package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A new lab offers three guided demos in Home: a deletion, a preferred election and an outage. A hint such as
// "Demo 1 of 3: press s" tells the operator which key comes next. These tests play the demos as a newcomer would.
// The rows "Last ━" and "Next ═" describe the controller's steps.

// startDeletionDemo starts a new lab and its first demo, which opens the dialog to delete orders.
func startDeletionDemo(t *testing.T) *operator {
	t.Helper()
	o := startDefaultLab(t)
	o.waitForText("enter start")
	o.pressKeys("enter")
	o.waitForText("Demo 1 of 3: press s")
	return o
}

// waitForElectionDemo waits for the dialog that the second demo opens by itself.
func waitForElectionDemo(o *operator) {
	o.t.Helper()
	o.waitForInOrder("3 leaders will change", "Demo 2 of 3: broker 2 has restarted", "s step")
}

// stepThroughDeletionDemo takes all nine steps of the first demo, without waiting in between.
func stepThroughDeletionDemo(o *operator) { o.pressRepeatedly(keyStep, 9) }

func TestDeletionDemoNeedsOnlyRightArrow(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.pressKeys("enter")
	o.waitForInOrder("delete topic orders", "s step  y delete") // the dialog and its keys
	o.pressKeys(keyStepThrough)
	stepThroughDeletionDemo(o)
	o.waitForInOrder(rowWithCells("9 of 9", "deleted"), "orders was deleted")
	o.waitForText("\n RUNNING") // the demo has resumed the controller

	// One arrow too many only repeats the outcome, and the left one goes back to the last step.
	o.pressKeys(keyStep)
	o.waitForText("→: orders was deleted")
	o.pressKeys(keyStepBack)
	o.waitForText(pastBadge)
	o.waitForText("Next ═  Remove znodes for orders")

	// Back in the present, Home still offers the key x for the demos.
	o.pressKeys(keyPresent)
	o.waitForText("RUNNING")
	o.openPage("Home")
	o.waitForInOrder("No problems found", "x demos")
}

func TestDeletionDemoLeadsThroughInspect(t *testing.T) {
	t.Parallel()
	o := startDeletionDemo(t)

	o.pressKeys(keyStepThrough)
	o.waitForInOrder("until the topic is deleted", "Next ═  Take 3 partitions offline")
	o.pressKeys(keyStep)
	o.waitForText("Last ━  Took 3 partitions")
	o.pressKeys(keyStep)
	o.waitForInOrder("until the topic is deleted", "Next ═  Take 9 replicas")

	// The hint suggests Inspect, and goes on there.
	o.pressKeys(keyStep)
	o.waitForText("or 6 to inspect")
	o.pressKeys(keyInspectTab)
	o.waitForInOrder("press s for the next step", rowWithCells("9 replicas", "OnlineReplica → OfflineReplica"))

	// At the end, it leads back to the Step view.
	o.pressSpace()
	o.waitForInOrder("press 4", "orders was deleted")
	o.pressKeys(keyStepTab)
	o.waitForText("press enter for the next demo")
}

// A controller forgets all topics when its session expires. The demo must not take that for the end of
// the deletion, because it would then resume the controller.
func TestDeletionDemoStaysPausedWhenSessionExpires(t *testing.T) {
	t.Parallel()
	o := startDeletionDemo(t)
	o.pressKeys(keyStep) // works like s in this dialog
	o.waitForText("Next ═  Take 3 partitions")

	expired := *o.frame
	expired.View = model.NewCluster().Freeze()
	o.setFrame(&expired)

	if o.demo.stage == demoFinished {
		t.Error("the demo has finished, want it to go on")
	}
}

func TestElectionDemoRestoresPreferredLeaders(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.waitForText("Trigger a preferred election")
	o.pressKeys("down", "enter")
	waitForElectionDemo(o)

	// If the operator chooses another kind of election, the hint leads back.
	const nextKind, previousKind = "right", "left"
	o.pressKeys(nextKind)
	o.waitForText("press 1 for the preferred election")
	o.pressKeys(previousKind)
	o.waitForInOrder("leaders will change", "No data loss")
	o.pressKeys(keyYes)

	o.waitFor("the preferred leaders", func() bool { return o.frame.View.PreferredReplicaImbalanceCount == 0 })
}

func TestFindingsComeBeforeDemos(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	f := cluster.startBroker(4).frameWhenIdle()
	f.Scenarios = make([]frame.Scenario, 2) // only a lab with scenarios offers demos
	f.History = history.View{}              // the lab is otherwise untouched

	s := newScreen(f, 80, 24)

	checkContains(t, "Home", s.text(), "Needs attention", "broker 4 has no replicas")
	checkContains(t, "after enter", s.pressKeys("enter").text(), "Why ─ broker 4")
}

func TestDemosAreNotOfferedWhilePausedBeforeStep(t *testing.T) {
	const offer = "Step through a deletion"
	f := healthyFrame()
	f.Run = frame.Paused
	checkContains(t, "paused while idle", newScreen(f, 120, 36).text(), offer)

	f.PendingStep = &model.Begin{Event: model.QueuedEvent{Event: &model.TopicDeletion{}}}
	s := newScreen(f, 120, 36).pressKeys("enter")
	checkOmits(t, "paused before a step", s.text(), offer)
	checkScreenSentNothing(t, "paused before a step", s)
}
