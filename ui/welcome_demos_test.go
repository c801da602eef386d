package ui

import (
	"testing"

	"kstate/model"
)

// A new lab offers three guided demos in Home: a deletion, a preferred election and an outage. These
// tests play them as a newcomer would. The rows "Last ━" and "Next ═" describe the controller's steps.
//
// The arrows step forwards and back.

// waitForElectionDemo waits for the dialog that the second demo opens by itself.
func waitForElectionDemo(o *operator) {
	o.t.Helper()
	o.waitForMatch("3 leaders will change.*Demo 2 of 3: broker 2 has restarted.*s step")
}

// stepThroughDeletionDemo takes all nine steps of the first demo, without waiting in between.
func stepThroughDeletionDemo(o *operator) {
	for range 9 {
		o.pressKeys("right")
	}
}

func TestDeletionDemoNeedsOnlyRightArrow(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.pressKeys("enter")
	o.waitForMatch("delete topic orders.*s step  y delete")
	o.pressKeys("s")
	stepThroughDeletionDemo(o)
	o.waitForMatch("9 of 9 +deleted.*orders was deleted")
	o.waitForMatch(`\n RUNNING`)

	// One arrow too many only repeats the outcome, and the left one goes back to the last step.
	o.pressKeys("right")
	o.waitForText("→: orders was deleted")
	o.pressKeys("left")
	o.waitForText(" PAST ")
	o.waitForText("Next ═  Remove znodes for orders")

	// Back in the present, Home still points to the demos.
	o.pressKeys(".")
	o.waitForText("RUNNING")
	o.pressKeys("1")
	o.waitForMatch("No problems found.*x demos")
}

func TestDeletionDemoLeadsThroughInspect(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.waitForText("enter start")
	o.pressKeys("enter")
	o.waitForText("Demo 1 of 3: press s")

	o.pressKeys("s")
	o.waitForMatch("until the topic is deleted.*Next ═  Take 3 partitions offline")
	o.pressKeys("right")
	o.waitForText("Last ━  Took 3 partitions")
	o.pressKeys("right")
	o.waitForMatch("until the topic is deleted.*Next ═  Take 9 replicas")

	// The hint suggests Inspect, and goes on there.
	o.pressKeys("right")
	o.waitForText("or 6 to inspect")
	o.pressKeys("6")
	o.waitForMatch("press s for the next step.*9 replicas +OnlineReplica → OfflineReplica")
	o.pressSpace()
	o.waitForMatch("press 4.*orders was deleted")
	o.pressKeys("4")
	o.waitForText("press enter for the next demo")
}

// A controller forgets all topics when its session expires. The demo must not take that for the end of
// the deletion, because it would then resume the controller.
func TestDeletionDemoStaysPausedWhenSessionExpires(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.waitForText("enter start")
	o.pressKeys("enter")
	o.waitForText("press s")
	o.pressKeys("right")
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
	o.pressKeys("2")
	o.waitForText("press 1 for the preferred election")
	o.pressKeys("left")
	o.waitForMatch("leaders will change.*No data loss")
	o.pressKeys("y")

	o.waitFor("the preferred leaders", func() bool { return o.frame.View.PreferredReplicaImbalanceCount == 0 })
}

func TestDemosLeadFromOneToNext(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	// The deletion.
	o.waitForText("enter start")
	o.pressKeys("enter")
	o.waitForText("Demo 1 of 3: press s")
	o.pressKeys("s")
	o.waitForMatch("Demo 1 of 3: press →.*Next ═  Take 3 partitions offline.*PAUSED")
	stepThroughDeletionDemo(o)
	o.waitForText("orders was deleted")
	o.waitForText("press enter for the next demo")

	// The election.
	o.pressKeys("enter")
	waitForElectionDemo(o)
	o.pressKeys("right")
	o.waitForMatch(`Demo 2 of 3: press →.*Next ═  Elect leaders for \d+ partitions \(strategy: preferred\)`)
	o.pressKeys("right")
	o.waitForMatch("press enter for the next demo.*and brokers notified")

	// The outage: find the offline topic, ask why, and apply the fix.
	o.pressKeys("enter")
	o.waitForMatch("Demo 3 of 3: press w.*f start broker 5")
	o.pressKeys("2")
	o.waitForText("1 offline")
	o.pressKeys("w")
	o.waitForText("Fix: start broker 5")
	o.pressKeys("f")
	o.waitForText("y apply")
	o.pressKeys("y")
	o.waitForMatch("1 Home].*the last demo.*Goal reached")

	// The health chart must not show the creation of the lab's 592 partitions as an outage.
	o.resize(120, 36)
	checkOmits(t, "the health chart", o.text(), "max 592")
	o.resize(80, 24)

	// The log has the whole outage.
	o.pressKeys("5")
	o.waitForMatch("broker 5 went down: 96 leaders moved, 2 partitions offline" +
		".*2 partitions back online.*broker 5 rejoined 286 ISRs")

	// Both the palette (:) and the menu (x) offer the first demo again, which starts in a new default lab.
	o.pressKeys(":").typeText("demo")
	o.waitForMatch("demo 1 +x +step through a deletion")
	o.pressKeys("esc")
	o.pressKeys("x")
	o.waitForMatch("Demos.*Step through a deletion")
	o.pressKeys("y")
	o.waitForText("Demo 1 of 3: press s")
	o.pressKeys("s")
	o.waitForMatch("► orders.*Next ═  Take")
	if o.frame.Scenario != nil {
		t.Errorf("got the scenario %+v, want the default lab", o.frame.Scenario)
	}
	if got := o.frame.View.TopicCount; got != 3 {
		t.Errorf("got %d topics, want the default lab's 3", got)
	}

	quit := o.press(keyPress("q"))
	if quit == nil {
		t.Errorf("kstate kept running after q, want it to quit:\n%s", o.text())
	}
}

func TestFindingsComeBeforeDemos(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	f := cluster.startBroker(4).frameWhenIdle()
	f.Scenarios = make([]model.Scenario, 2)
	f.History = model.HistoryView{} // the lab is otherwise untouched

	s := newScreen(f, 80, 24)

	checkContains(t, "Home", s.text(), "Needs attention", "broker 4 has no replicas")
	checkContains(t, "after enter", s.pressKeys("enter").text(), "Why ─ broker 4")
}

func TestDemosAreNotOfferedWhilePausedBeforeStep(t *testing.T) {
	const offer = "Step through a deletion"
	f := healthyFrame()
	f.Run = model.Paused
	checkContains(t, "paused while idle", newScreen(f, 120, 36).text(), offer)

	f.At = &model.Begin{Event: model.QueuedEvent{Event: &model.TopicDeletion{}}}
	s := newScreen(f, 120, 36).pressKeys("enter")
	checkOmits(t, "paused before a step", s.text(), offer)
	checkScreenSentNothing(t, "paused before a step", s)
}
