package ui

import (
	"testing"

	"kstate/internal/statetree"
)

// These tests explore a blocked deletion in the Inspect view, which shows the controller's memory as a tree. The
// pane beside the tree has the details of the selected row.

// inspectBlockedDeletion opens Inspect in a lab where the deletion of orders is waiting for broker 3, which is down.
func inspectBlockedDeletion(t *testing.T) *operator {
	t.Helper()
	o, _ := startShippedScenario(t, "deletion-dead-broker")
	o.resize(120, 50)
	o.openPage("Inspect")
	o.waitForInOrder(rowWithCells("topicsIneligibleForDeletion", "orders"))
	o.waitForText("f to start it")
	return o
}

func TestInspectOffersFixForBlockedDeletion(t *testing.T) {
	t.Parallel()
	o := inspectBlockedDeletion(t)

	o.pressKeys(keyFix)

	o.waitForMatch("[Ss]tart broker 3")
}

func TestInspectExplainsBlockedDeletion(t *testing.T) {
	t.Parallel()
	o := inspectBlockedDeletion(t)

	moveDownToInspectRow(o, "Controller/topicsToBeDeleted")
	o.waitForMatch("orders-0 on broker 3 +[^│]*Offline") // the replica that blocks the deletion, within one pane

	o.pressKeys(keyWhy)
	o.waitForText("Fix: start broker 3")
}

func moveDownToInspectRow(o *operator, row statetree.ID) {
	o.t.Helper()
	for range o.h {
		if o.inspector.Cursor() == row {
			return
		}
		o.pressKeys("down")
	}
	o.t.Fatalf("want the row %s in:\n%s", row, o.text())
}

func TestInspectFindsRowsByName(t *testing.T) {
	t.Parallel()
	o := inspectBlockedDeletion(t)

	// Kafka's variables.
	o.applyFilter("isDeleteTopicEnabled")
	o.waitForInOrder(rowWithCells("delete.topic.enable", "true"))
	o.pressKeys("esc")

	o.applyFilter("zkClient")
	o.waitForInOrder(rowWithCells("children of /admin/delete_topics", "TopicDeletion")) // a watch and its event
	o.pressKeys("esc")

	// A broker.
	o.applyFilter("broker 1")
	o.waitForInOrder("Log directories", "/lab/broker-1/0")
	o.pressKeys("esc")

	// A topic, whose details say that it is ineligible for deletion, and why.
	const isIneligible screenPattern = "ineligible [^│]*yes: "
	o.applyFilter("orders")
	o.waitForInOrder("─ Topic orders", isIneligible)
}

func TestWhySwitchesBetweenInspectedRowAndItsExplanation(t *testing.T) {
	t.Parallel()
	o := inspectBlockedDeletion(t)
	o.applyFilter("orders")
	o.waitForText("─ Topic orders")

	o.pressKeys(keyWhy)
	o.waitForText("Fix: start broker 3")

	o.pressKeys(keyWhy)
	o.waitForText("─ Topic orders")
}

func TestDeadBrokerCanBeInspectedFromItsRow(t *testing.T) {
	t.Parallel()
	o := inspectBlockedDeletion(t)
	o.openPage("Brokers")
	o.waitForText("─ Broker 3") // the dead broker is selected

	o.pressKeys("enter")

	o.waitForText("Not in liveBrokers")
}
