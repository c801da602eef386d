package ui

import (
	"slices"
	"testing"

	"kstate/model"
)

// These tests move through the history of a running lab, which has a record for each of the controller's steps.
// The status row shows the badge PAUSED in the present, and PAST in the history. waitForNextRecord waits for
// such a badge, and for the record just ahead to match a pattern.
//
// In deadBrokerScenario, orders has three partitions on brokers 1 to 3, and broker 3 is down.

// blockedDeletionPhases matches the first record of each phase of a deletion while broker 3 is down.
var blockedDeletionPhases = []string{
	"-> OfflinePartition",
	"-> NonExistentPartition",
	"DeletionIneligible",
	"call set /brokers/topics/orders/partitions/0/state",
	"-> ReplicaDeletionStarted",
	"-> ReplicaDeletionSuccessful",
}

// stepThroughBlockedDeletion deletes orders while broker 3 is down, and pauses before each phase in turn.
// It ends before the last one, in which replicas move to ReplicaDeletionSuccessful.
func stepThroughBlockedDeletion(t *testing.T) *operator {
	t.Helper()
	o, _ := startScenario(t, "phases", deadBrokerScenario)
	o.waitUntilIdle()
	o.pauseController()
	o.deleteTopicInLab("orders")
	o.waitForNextRecord("PAUSED", "begin")

	for _, phase := range blockedDeletionPhases {
		o.runCommand("next phase")
		o.waitForNextRecord("PAUSED", phase)
	}
	return o
}

// stepBackInBlockedDeletion is like stepThroughBlockedDeletion, but then goes back by one phase, to just before
// replicas moved to ReplicaDeletionStarted.
func stepBackInBlockedDeletion(t *testing.T) *operator {
	t.Helper()
	o := stepThroughBlockedDeletion(t)
	o.runCommand("last phase")
	o.waitForNextRecord("PAST", "Started")
	return o
}

func TestDeletionCanBeSteppedForwardsAndBackwards(t *testing.T) {
	t.Parallel()
	o := stepThroughBlockedDeletion(t)

	// Step back to the first phase. The palette's "last" means "previous".
	earlierPhases := blockedDeletionPhases[:len(blockedDeletionPhases)-1]
	for _, phase := range slices.Backward(earlierPhases) {
		o.runCommand("last phase")
		o.waitForNextRecord("PAST", phase)
	}
	if got := o.frame.View.PartitionCounts[model.OnlinePartition]; got != 3 {
		t.Errorf("before the first phase: got %d online partitions, want 3", got)
	}

	// Steps of the other sizes work in the past too.
	steps := []struct{ command, wantNextRecord string }{
		{"next transition", "orders-1 Online"},
		{"last transition", "orders-0 Online"},
		{"last batch", "open batch"},
		{"last note", "log "},
		{"last event", "begin TopicDeletion"},
		{"next call", "call children"},
		{"last call", "begin"},
		{"next note", "brought the topics"},
	}
	for _, step := range steps {
		o.runCommand(step.command)
		o.waitForNextRecord("PAST", step.wantNextRecord)
	}
	o.runCommand("last note")
	o.waitForText(pastBadge)

	o.pressKeys(keyPresent)
	o.waitForNextRecord("PAUSED", "Successful")
}

func TestBrokerCannotBeKilledInPast(t *testing.T) {
	t.Parallel()
	o := stepBackInBlockedDeletion(t)

	o.pressKeys(keyKillBroker)
	o.waitForText("you are viewing the history")

	o.pressKeys(keyPresent)
	o.waitForNextRecord("PAUSED", "Successful")
}

func TestBracketKeysMoveBetweenEarlierPauses(t *testing.T) {
	t.Parallel()
	o := stepBackInBlockedDeletion(t)

	o.pressKeys(keyPreviousStop)
	o.waitForNextRecord("PAST", "call set")

	o.pressKeys(keyNextStop)
	o.waitForNextRecord("PAST", "Started")
}

func TestPastStepShowsItsCallStack(t *testing.T) {
	t.Parallel()
	o := stepBackInBlockedDeletion(t)

	o.pressKeys("enter") // opens the details of the step

	o.waitForInOrder("Call stack", "TopicDeletionManager", "ZkReplicaStateMachine")
}

func TestCopyOfPastMomentLeavesHistoryPlayable(t *testing.T) {
	t.Parallel()
	o := stepBackInBlockedDeletion(t)

	// Make a copy of that moment.
	o.pressKeys(keyLabCopy)
	o.waitForText("COPY")
	o.waitForNextRecord("PAUSED", "orders-0@1 OfflineReplica -> ReplicaDeletionStarted")

	// Finish the deletion there by starting broker 3.
	o.pressSpace()
	o.pressKeys(keyStartBroker).typeText("3").pressKeys(keyYes)
	o.waitForText("orders was deleted")

	// The comparison has a column for the original, and one for the copy.
	o.pressKeys(keyCompareCopy)
	o.waitForInOrder(
		rowWithCells("deleted since", "0 replicas", "9 replicas"),
		rowWithCells("broker 3", "down", "up"),
		rowWithCells("orders", "is being deleted: stuck", "does not exist"))
	o.pressKeys("esc")

	// Discard the copy. The original is still in the past, where space plays the history up to the present.
	o.pressKeys(keyLabCopy)
	o.waitForText(pastBadge)
	o.pressKeys(keyFaster)
	o.waitForText("20 transitions") // per second
	o.pressSpace()
	o.waitForNextRecord("PAUSED", "Successful")

	// In the present, the keys for the speed apply to the controller instead.
	o.pressKeys(keySlower)
	o.waitForText("PAUSED 20/s")
	o.pressSpace()
	o.waitForText("RUNNING 20/s")
}

// selectFirstLogEntry opens the log, and moves the cursor to the oldest entry that matches a filter.
func selectFirstLogEntry(o *operator, filter string) {
	o.pressKeys(keyLogEntries).applyFilter(filter).pressKeys(keyFirstRow)
}

func TestSelectingLogEntryMovesAllViewsToPast(t *testing.T) {
	t.Parallel()
	// These match a row in a partition's details. "=" means that ZooKeeper agrees with the controller, "≠" that it doesn't.
	const (
		ledByBroker3 = `│ leader +3 +=`
		ledByBroker1 = `│ leader +.1 [^≠\n]* =\n` // a mark for a change may precede the 1
	)
	o, l := startScenario(t, "log", deadBrokerScenario)
	o.waitForText("1 broker down")

	// When broker 3 was killed, it still led the last partition.
	selectFirstLogEntry(o, "killed")
	o.waitForInOrder("ago", "0 offline", pastBadge)
	o.openPage("Partitions").pressKeys(keyLastRow, "enter")
	o.waitForMatch(ledByBroker3)

	// A command is refused in the past, even from a dialog that was already open.
	o.submitCommand(model.DeleteTopic{Topic: "orders"})
	o.waitForText("nothing was done because you are viewing the history")

	// The controller goes on meanwhile. The lab's own session takes commands whatever the screen shows.
	l.Session().Do(model.StartBroker{Broker: 3})
	o.waitFor("broker 3 to be live in the present", func() bool { return o.frame.Past.Present.View.IsLive(3) })

	o.pressKeys(keyPresent)
	o.waitForText("RUNNING")
	o.waitForMatch(ledByBroker1)
	if o.frame.View.IsQueued("orders") {
		t.Error("orders is queued for deletion, want the command from the past to be refused")
	}
}
