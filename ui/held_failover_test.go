package ui

import "testing"

// A controller that is paused during a failover knows no brokers or topics yet. The screen must not
// conclude that the cluster has none.

// startPausedFailover returns a lab whose controller has resigned, and is paused before it takes over again.
func startPausedFailover(t *testing.T) *operator {
	o, _ := startScenario(t, "failover", "brokers 3\ntopic orders assignment 1,2,3\n")
	o.waitForOrdersInSync()
	o.waitUntilIdle()
	o.pressSpace()
	o.waitForText("PAUSED")

	o.runCommand("move controller").pressKeys("y")
	o.waitForText("there is no controller")
	o.pressKeys("w")
	o.waitForText("kstate has lost the controller role")
	o.pressKeys("esc")
	o.pressKeys("right")
	o.waitForText("Become the controller")
	o.openPage("Home")
	return o
}

func TestPausedFailoverIsBlamedOnPause(t *testing.T) {
	t.Parallel()
	wrongAdvice := []string{"start a broker", "no brokers or topics", "--take-over"}
	o := startPausedFailover(t)

	o.waitForText("let the controller continue")
	checkOmits(t, "Home", o.text(), wrongAdvice...)

	o.pressKeys("w")
	o.waitForText("Evidence")
	checkOmits(t, "the explanation", o.text(), wrongAdvice...)

	// The proposed fix (f) completes the failover.
	o.pressKeys("esc", "f", "y")
	o.waitForMatch("epoch 2.*RUNNING")
}

func TestFormsTellUnreadTopicFromMissingOne(t *testing.T) {
	t.Parallel()
	o := startPausedFailover(t)

	// D deletes a topic, and R reassigns a partition.
	o.pressKeys("D").typeText("orders").pressKeys("enter")
	o.waitForText("orders is in ZooKeeper, but the controller hasn't read it yet")
	o.pressKeys("esc")
	o.pressKeys("R").typeText("orders-0").pressKeys("enter")
	o.waitForText("orders-0 is in ZooKeeper, but the controller hasn't read it yet")
	o.pressKeys("esc")
	o.pressKeys("D").typeText("ordrs").pressKeys("enter")
	o.waitForText("there is no topic ordrs")
}
