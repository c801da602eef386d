package ui

import (
	"testing"

	"kstate/model"
)

func TestReassignTabPreviewsAsTargetIsTyped(t *testing.T) {
	t.Parallel()
	const scenario = `brokers 4
topic orders assignment 1,2;2,1
start:
 wait idle
 kill broker 4
 expect eventually broker 4 down
 wait idle
`
	o, _ := startScenario(t, "move", scenario)
	o.resize(120, 36)
	o.pressKeys(keyElect, reassignTab)
	o.waitForInOrder("leave out broker 1", rowWithCells("orders-0", "1", "1,2"), rowWithCells("orders-1", "2", "2,1"))

	o.pressKeys("tab").typeText("2")
	o.waitForInOrder("from broker 1 to broker 2", "replication factor will drop from 2 to 1")
	o.typeText(",1")
	o.waitForText("Broker 1 will remain the leader")
	o.typeText("7")
	o.waitForText("There is no broker 17")

	o.retypeField("4,2")
	o.waitForText("The controller will reject this request")
	checkOmits(t, "a rejected target", o.text(), "y reassign")

	// The target stays when the cursor moves.
	o.retypeField("3,2").pressKeys("down")
	o.waitForInOrder("Reassign orders-1", "Broker 2 will remain the leader")
	o.pressKeys("up")
	o.waitForInOrder("from broker 1 to broker 3", rowWithCells("orders-0", "1 → 3", "1,2 → 3,2"))
	checkContains(t, "the replicas", o.text(),
		"broker 1 leads; will be removed", "broker 2 is in sync ", "broker 3 is new; will catch up and lead",
		"as the first of the new replicas")

	o.pressKeys("y")
	o.waitFor("broker 3 to lead", func() bool { return o.frame.View.Partition(model.TP("orders", 0)).Leader() == 3 })
}
