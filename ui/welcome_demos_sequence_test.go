package ui

import (
	"testing"

	"kstate/model/frame"
)

// Each of a new lab's three demos (see welcome_demos_test.go) leads to the next, and the last one back to the
// first. The stages of this test share one lab, because each continues where the previous one has ended.
func TestDemosLeadFromOneToNext(t *testing.T) {
	t.Parallel()
	o := startDeletionDemo(t)

	playDeletionDemo(o)
	playElectionDemo(o)
	playOutageDemo(o)
	lookBackAtOutageDemo(o)
	restartDeletionDemo(o)

	checkIsDefaultLab(t, o.frame)
	quits := o.pressWithoutDrawing(keyQuit)
	if !quits {
		t.Errorf("kstate kept running after q, want it to quit without a question:\n%s", o.text())
	}
}

func playDeletionDemo(o *operator) {
	o.pressKeys(keyStepThrough)
	o.waitForInOrder("Demo 1 of 3: press →", "Next ═  Take 3 partitions offline", "PAUSED")

	stepThroughDeletionDemo(o)
	o.waitForText("orders was deleted")
	o.waitForText("press enter for the next demo")
}

func playElectionDemo(o *operator) {
	o.pressKeys("enter")
	waitForElectionDemo(o)

	const electsLeaders screenPattern = `Next ═  Elect leaders for \d+ partitions \(strategy: preferred\)`
	o.pressKeys(keyStepThrough)
	o.waitForInOrder("Demo 2 of 3: press →", electsLeaders)

	o.pressKeys(keyStep)
	o.waitForInOrder("press enter for the next demo", "and brokers notified")
}

// playOutageDemo finds an offline topic, asks why it is offline, and applies the fix. This demo replaces the lab's
// cluster with the scenario "production", in which broker 5 is down.
func playOutageDemo(o *operator) {
	o.pressKeys("enter")
	o.waitForInOrder("Demo 3 of 3: press w", "f start broker 5")

	o.openPage("Topics")
	o.waitForText("1 offline")
	o.pressKeys(keyWhy)
	o.waitForText("Fix: start broker 5")

	o.pressKeys(keyFix)
	o.waitForText("y apply")
	o.pressKeys(keyYes)
	const homeTabIsOpen = "[1 Home]"
	o.waitForInOrder(homeTabIsOpen, "the last demo", "Goal reached")
}

// lookBackAtOutageDemo reads the health chart and the log. The cluster has 592 partitions. Broker 5 has replicas of
// 288 and led 98, two of which have no other replica.
func lookBackAtOutageDemo(o *operator) {
	// The creation of all partitions must not look like an outage.
	o.resize(120, 36)
	checkOmits(o.t, "the health chart", o.text(), "max 592")
	o.resize(80, 24)

	o.openPage("Events")
	o.waitForInOrder(
		"broker 5 went down: 96 leaders moved, 2 partitions offline",
		"2 partitions back online",
		"broker 5 rejoined 286 ISRs")
}

// restartDeletionDemo finds the first demo in the palette, and starts it from the menu of scenarios.
func restartDeletionDemo(o *operator) {
	o.pressKeys(keyPalette).typeText("demo")
	o.waitForInOrder(rowWithCells("demo 1", keyScenarios, "step through a deletion"))
	o.pressKeys("esc")

	o.pressKeys(keyScenarios)
	o.waitForInOrder("Demos", "Step through a deletion")
	o.pressKeys(keyYes)
	o.waitForText("Demo 1 of 3: press s")

	o.pressKeys(keyStepThrough)
	o.waitForInOrder("► orders", "Next ═  Take")
}

func checkIsDefaultLab(t *testing.T, f *frame.Frame) {
	t.Helper()
	if f.Scenario != nil {
		t.Errorf("got the scenario %+v, want the default lab", f.Scenario)
	}
	if got := f.View.TopicCount; got != 3 {
		t.Errorf("got %d topics, want the default lab's 3", got)
	}
}
