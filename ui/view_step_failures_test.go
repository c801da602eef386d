package ui

import (
	"testing"

	"kstate/internal/app"
)

// These tests make one of the controller's writes fail, and check that the Step view shows it in three places:
//
//   - in the rows Last and Next, which describe the last and the next step
//   - on the edge of a state graph, where "✗6" counts six failed transitions
//   - in the grid, which has a row for each partition and a cell for each of its replicas

// stepIntoDeletionOfOrders opens the dialog that deletes the only topic, and chooses to step.
func stepIntoDeletionOfOrders(o *operator) {
	o.t.Helper()
	o.waitUntilIdle()
	o.openPage("Topics").pressKeys(keyDeleteTopic, keyStepThrough)
}

// stepIntoPreferredElection opens the preferred election in the election dialog, and chooses to step.
func stepIntoPreferredElection(o *operator) {
	o.t.Helper()
	o.waitUntilIdle()
	o.pressKeys(keyElect, preferredTab)
	o.waitForText("3 leaders will change")
	o.pressKeys(keyStepThrough)
	o.waitForText("Next ═  Elect leaders")
}

// injectNoAuth uses the fault dialog to make the next write fail with NOAUTH.
func injectNoAuth(o *operator) {
	o.t.Helper()
	o.pressKeys(keyFaultMenu)
	o.waitForText("fails with NOAUTH")
	o.pressKeys("down", "down", keyYes) // past BADVERSION and NONODE
	o.waitForText("faults: 1")
}

// injectBadVersion uses the fault dialog to make the next write fail with BADVERSION.
func injectBadVersion(o *operator) {
	o.t.Helper()
	o.pressKeys(keyFaultMenu)
	o.waitForText("fails with BADVERSION")
	o.pressKeys(keyYes) // it is the first choice
	o.waitForText("faults: 1")
}

// expireControllerSession uses the second page of the menu of things to break.
func expireControllerSession(o *operator) {
	o.t.Helper()
	const nextPage = "right"
	o.pressKeys(keyBreakMenu, nextPage)
	o.waitForText("expire the controller's session")
	o.pressKeys(keyYes)
	o.waitForText("expired")
}

// rejectNextWriteInLab makes the next write to path fail with NOAUTH, without a dialog.
func rejectNextWriteInLab(o *operator, l *app.Lab, path string) {
	stepper := &randomStepper{operator: o, lab: l}
	stepper.rejectNextWrite(path)
}

// skipPartitionPhases takes a deletion's first two steps, which take its partitions offline and remove them.
func skipPartitionPhases(o *operator) { o.pressRepeatedly(keyStep, 2) }

func TestRejectedWriteOfDeletionShowsItsCause(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	stepIntoDeletionOfOrders(o)
	o.waitForText("Next ═  Take orders-0 offline")
	skipPartitionPhases(o)
	o.waitForText("Next ═  Take 2 replicas")

	injectNoAuth(o)

	o.pressKeys(keyStep)
	o.waitForInOrder("Next ═  Fail to move ", ": ZooKeeper answered NOAUTH.")
	o.pressKeys(keyStep)
	o.waitForInOrder("Last ━  Could not move ", ": ZooKeeper answered NOAUTH.")
}

// expireSessionDuringDeletion steps through the deletion of a topic, and expires the controller's session just
// before its six replicas go offline. That fails the whole batch, whereas a rejected write would fail only the
// replicas of one broker.
func expireSessionDuringDeletion(t *testing.T) *operator {
	t.Helper()
	o, _ := startScenario(t, "rejected", "brokers 3\ntopic orders assignment 1,2,3;2,3,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	stepIntoDeletionOfOrders(o)
	o.waitForText("Next ═  Take 2 partitions offline")
	skipPartitionPhases(o)
	o.waitForText("Next ═  Take 6 replicas")
	expireControllerSession(o)
	return o
}

func TestFailedTransitionsAreMarkedOnGraphAndInGrid(t *testing.T) {
	t.Parallel()
	o := expireSessionDuringDeletion(t)

	o.pressKeys(keyStep)
	o.waitForText("Next ═  Fail to move 6 replicas to Offline")
	o.waitForText("✗6")
	o.waitForInOrder(rowWithCells("orders-0", "! failed", "! failed", "! failed"))

	o.pressKeys(keyStep)
	o.waitForText("Last ━  Could not move 6 replicas to Offline")
	o.waitForText("✗6")
	o.waitForInOrder(rowWithCells("orders-1", "! failed", "! failed", "! failed"))
}

func TestWhyDoesNotBlameOperatorsOwnPause(t *testing.T) {
	t.Parallel()
	o := expireSessionDuringDeletion(t)

	o.pressKeys(keyWhy)

	o.waitForText("Topic orders")
	checkOmits(t, "Why", o.text(), "Cause: the controller is paused")
}

func TestRejectedReorderIsNotCalledDone(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	o.resize(120, 36)

	// Step through a change of the replica order, from the election dialog.
	o.waitUntilIdle()
	o.pressKeys(keyElect, drainTab)
	o.waitForText("1 leader will change")
	o.pressKeys(keyStepThrough)
	o.waitForText("Next ═  Put broker 2 first")

	injectNoAuth(o)

	o.pressKeys(keyStep)
	o.waitForInOrder("✗ 1 not reordered", rowWithCells("orders-0", "● leader", "! not elected"))
}

func TestRetriedWriteOfDeletionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", "brokers 2\ntopic orders assignment 1,2;2,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	stepIntoDeletionOfOrders(o)
	o.waitForText("Next ═  Take 2 partitions offline")
	skipPartitionPhases(o)
	o.waitForText("Next ═  Take 4 replicas")

	injectBadVersion(o)
	o.pressKeys(keyStep)
	o.waitForInOrder("Last ━  Tried to write ", ": BADVERSION for 1.")
	o.waitForInOrder("Next ═  Take 4 replicas ", ", retrying the write")
	o.waitForText("✗1")
	o.waitForInOrder(rowWithCells("orders-0", "! failed", "▾ online"))
	o.waitForInOrder(rowWithCells("orders-1", "▾ online", "▾ online"))

	o.pressKeys(keyStep)
	o.waitForText("Last ━  Took 4 replicas")
	checkOmits(t, "after the successful retry", o.text(), "✗1")
}

func TestRetriedWriteOfElectionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", threeLeadersToRestoreScenario)
	o.resize(120, 36)
	stepIntoPreferredElection(o)

	injectBadVersion(o)
	o.pressKeys(keyStep)
	o.waitForText("Last ━  Elected leaders for 2 partitions; 1 not written: BADVERSION")
	o.waitForText("✗1")
	o.waitForInOrder(rowWithCells("orders-0", "! failed", "● leader"))
	o.waitForInOrder(rowWithCells("orders-1", "● new leader", "◇ former leader"))

	o.pressKeys(keyStep)
	o.waitForInOrder("Last ━  Elected broker 1 for orders-0 ", "on retry")
	o.waitForInOrder(rowWithCells("orders-0", "● new leader"))
}

func TestFailedElectionIsMarkedAtFullSpeed(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "rejected", threeLeadersToRestoreScenario)
	o.resize(160, 48)
	o.waitUntilIdle()
	rejectNextWriteInLab(o, l, "/brokers/topics/orders/partitions/0/state")

	o.pressKeys(keyElect, preferredTab)
	o.waitForText("3 leaders will change")
	o.pressKeys(keyYes)
	o.waitForText("2 leaders changed")
	o.waitUntilIdle()

	o.openPage("Step")
	o.waitForText("✗1")
	o.openPage("Home")
	o.waitForText("✗1")
}
