package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// A new lab offers three guided demos in Home: a deletion, a preferred election and an outage. These
// tests play them as a newcomer would. The rows "Last ━" and "Next ═" describe the controller's steps.
//
// In a script for operator.play, "|" separates the steps, "~" starts a regular expression to wait for on
// the screen, "'" starts text to type, and other steps are keys. The arrows step forwards and back.

// waitForElectionDemo waits for the dialog that the second demo opens by itself.
const waitForElectionDemo = `~3 leaders will change.*Demo 2 of 3: broker 2 has restarted.*s step`

// stepThroughDeletionDemo takes all nine steps of the first demo, without waiting in between.
var stepThroughDeletionDemo = strings.Repeat("right|", 8) + "right"

func TestDeletionDemoNeedsOnlyRightArrow(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.play("enter|~delete topic orders.*s step  y delete|s")
	o.play(stepThroughDeletionDemo)
	o.play(`~9 of 9 +deleted.*orders was deleted|~\n RUNNING`)

	// One arrow too many only repeats the outcome, and the left one goes back to the last step.
	o.play("right|~→: orders was deleted")
	o.play("left|~ PAST |~Next ═  Remove znodes for orders")

	// Back in the present, Home still points to the demos.
	o.play(".|~RUNNING|1|~No problems found.*x demos")
}

func TestDeletionDemoLeadsThroughInspect(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("~enter start|enter|~Demo 1 of 3: press s")

	o.play("s|~until the topic is deleted.*Next ═  Take 3 partitions offline")
	o.play("right|~Last ━  Took 3 partitions")
	o.play("right|~until the topic is deleted.*Next ═  Take 9 replicas")

	// The hint suggests Inspect, and goes on there.
	o.play("right|~or 6 to inspect")
	o.play("6|~press s for the next step.*9 replicas +OnlineReplica → OfflineReplica")
	o.play("space|~press 4.*orders was deleted")
	o.play("4|~press enter for the next demo")
}

// A controller forgets all topics when its session expires. The demo must not take that for the end of
// the deletion, because it would then resume the controller.
func TestDeletionDemoStaysPausedWhenSessionExpires(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("~enter start|enter|~press s|right|~Next ═  Take 3 partitions")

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
	o.play("~Trigger a preferred election|down|enter|" + waitForElectionDemo)

	// If the operator chooses another kind of election, the hint leads back.
	o.play("2|~press 1 for the preferred election")
	o.play("left|~leaders will change.*No data loss|y")

	o.waitFor("the preferred leaders", func() bool { return o.frame.View.PreferredReplicaImbalanceCount == 0 })
}

func TestDemosLeadFromOneToNext(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	// The deletion.
	o.play("~enter start|enter|~Demo 1 of 3: press s")
	o.play("s|~Demo 1 of 3: press →.*Next ═  Take 3 partitions offline.*PAUSED")
	o.play(stepThroughDeletionDemo)
	o.play("~orders was deleted|~press enter for the next demo")

	// The election.
	o.play("enter|" + waitForElectionDemo)
	o.play(`right|~Demo 2 of 3: press →.*Next ═  Elect leaders for \d+ partitions \(strategy: preferred\)`)
	o.play("right|~press enter for the next demo.*and brokers notified")

	// The outage: find the offline topic, ask why, and apply the fix.
	o.play("enter|~Demo 3 of 3: press w.*f start broker 5")
	o.play("2|~1 offline|w|~Fix: start broker 5")
	o.play("f|~y apply|y|~1 Home].*the last demo.*Goal reached")

	// The health chart must not show the creation of the lab's 592 partitions as an outage.
	o.resize(120, 36)
	checkOmits(t, "the health chart", o.text(), "max 592")
	o.resize(80, 24)

	// The log has the whole outage.
	o.play("5|~broker 5 went down: 96 leaders moved, 2 partitions offline" +
		".*2 partitions back online.*broker 5 rejoined 286 ISRs")

	// Both the palette (:) and the menu (x) offer the first demo again, which starts in a new default lab.
	o.play(":|'demo|~demo 1 +x +step through a deletion|esc")
	o.play("x|~Demos.*Step through a deletion|y|~Demo 1 of 3: press s")
	o.play("s|~► orders.*Next ═  Take")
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
