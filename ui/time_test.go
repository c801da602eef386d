package ui

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// These tests move through the history of a running lab, which has a record for each of the controller's steps.
// The status row shows the badge PAUSED in the present, and PAST in the history. waitForNextRecord waits for
// such a badge, and for the record just ahead to match a pattern. In the palette's commands, such as "last phase",
// "last" means "previous".
//
// In deadBrokerScenario, orders has three partitions on brokers 1 to 3, and broker 3 is down.

// These match the first record of the last three phases below.
const (
	removingReplicasFromISR  = "call set /brokers/topics/orders/partitions/0/state"
	startingReplicaDeletion  = "OfflineReplica -> ReplicaDeletionStarted"
	finishingReplicaDeletion = "ReplicaDeletionStarted -> ReplicaDeletionSuccessful"
)

// blockedDeletionPhases matches the first record of each phase of a deletion while broker 3 is down.
var blockedDeletionPhases = []string{
	"OnlinePartition -> OfflinePartition",
	"OfflinePartition -> NonExistentPartition",
	"OfflineReplica -> ReplicaDeletionIneligible",
	removingReplicasFromISR,
	startingReplicaDeletion,
	finishingReplicaDeletion,
}

// stepThroughBlockedDeletion deletes orders while broker 3 is down, and pauses before each phase in turn.
// It ends before the last one, in which replicas move to ReplicaDeletionSuccessful.
func stepThroughBlockedDeletion(t *testing.T) *operator {
	t.Helper()
	o, _ := startScenario(t, "phases", deadBrokerScenario)
	o.waitUntilIdle()
	o.pauseController()
	o.deleteTopicInLab("orders")
	o.waitForNextRecord("PAUSED", "begin TopicDeletion")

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
	o.waitForNextRecord("PAST", startingReplicaDeletion)
	return o
}

func TestDeletionCanBeSteppedForwardsAndBackwards(t *testing.T) {
	t.Parallel()
	o := stepThroughBlockedDeletion(t)

	// Step back to the first phase.
	earlierPhases := blockedDeletionPhases[:len(blockedDeletionPhases)-1]
	for _, phase := range slices.Backward(earlierPhases) {
		o.runCommand("last phase")
		o.waitForNextRecord("PAST", phase)
	}
	if got := o.frame.View.PartitionCounts[model.OnlinePartition]; got != 3 {
		t.Errorf("before the first phase: got %d online partitions, want 3", got)
	}

	// Steps of the other sizes work in the past too. A note is a line in the controller's log. Each command
	// starts where the one before has ended, among these records:
	const (
		beginEvent    = "begin TopicDeletion"
		readMarkers   = "call children /admin/delete_topics"
		logMarkers    = "log .* brought the topics"
		logStart      = "log .* deletion of topic orders"
		openBatch     = "open batch PartitionStateMachine"
		firstOffline  = "orders-0 OnlinePartition -> OfflinePartition" // the walk starts just before this one
		secondOffline = "orders-1 OnlinePartition -> OfflinePartition"
	)
	steps := []struct{ command, wantNextRecord string }{
		{"next transition", secondOffline},
		{"last transition", firstOffline},
		{"last batch", openBatch},
		{"last note", logStart},
		{"last event", beginEvent},
		{"next call", readMarkers},
		{"last call", beginEvent},
		{"next note", logMarkers},
	}
	for _, step := range steps {
		o.runCommand(step.command)
		o.waitForNextRecord("PAST", step.wantNextRecord)
	}
	o.runCommand("last note")
	o.waitForText(pastBadge)

	o.pressKeys(keyPresent)
	o.waitForNextRecord("PAUSED", finishingReplicaDeletion)
}

func TestBrokerCannotBeKilledInPast(t *testing.T) {
	t.Parallel()
	o := stepBackInBlockedDeletion(t)

	o.pressKeys(keyKillBroker)
	o.waitForText("you are viewing the history")

	o.pressKeys(keyPresent)
	o.waitForNextRecord("PAUSED", finishingReplicaDeletion)
}

func TestBracketKeysMoveBetweenEarlierPauses(t *testing.T) {
	t.Parallel()
	o := stepBackInBlockedDeletion(t)

	o.pressKeys(keyPreviousStop)
	o.waitForNextRecord("PAST", removingReplicasFromISR)

	o.pressKeys(keyNextStop)
	o.waitForNextRecord("PAST", startingReplicaDeletion)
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

	o.switchToNewCopy()
	o.waitForNextRecord("PAUSED", "orders-0@1 "+startingReplicaDeletion)
	finishDeletionInCopyAndCompare(o)

	// The original is still in the past.
	discardLabCopy(o)
	o.waitForText(pastBadge)
	playHistoryToPresent(o)
	o.waitForNextRecord("PAUSED", finishingReplicaDeletion)

	// In the present, the keys for the speed apply to the controller instead of the playback.
	o.pressKeys(keySlower)
	o.waitForText("PAUSED 20/s")
	o.resumeController()
	o.waitForText("RUNNING 20/s")
}

// finishDeletionInCopyAndCompare starts broker 3 in a paused copy, and waits for the comparison with the original.
func finishDeletionInCopyAndCompare(o *operator) {
	o.t.Helper()
	o.pressSpace() // resumes the copy's controller
	o.pressKeys(keyStartBroker).typeText("3").pressKeys(keyYes)
	o.waitForText("orders was deleted")

	// The comparison has a column for the original, and one for the copy.
	o.pressKeys(keyCompareCopy)
	o.waitForInOrder(
		rowWithCells("deleted since", "0 replicas", "9 replicas"),
		rowWithCells("broker 3", "down", "up"),
		rowWithCells("orders", "is being deleted: stuck", "does not exist"))
	o.pressKeys("esc")
}

// playHistoryToPresent starts a playback from the past moment on the screen, at 20 transitions per second.
func playHistoryToPresent(o *operator) {
	o.t.Helper()
	o.pressKeys(keyFaster)
	o.waitForText("20 transitions")
	o.pressSpace()
}

// selectFirstLogEntry opens the log, and moves the cursor to the oldest entry that matches a filter.
func selectFirstLogEntry(o *operator, filter string) {
	o.pressKeys(keyLogEntries).applyFilter(filter).pressKeys(keyFirstRow)
}

func TestSelectingLogEntryMovesAllViewsToPast(t *testing.T) {
	t.Parallel()
	// These match a row in a partition's details, such as "│ leader    1     =". The "=" means that ZooKeeper
	// agrees with the controller, and "≠" that it doesn't.
	const (
		markOrSpace     = `.` // a changed value has a mark before it
		endsInAgreement = `[^≠\n]* =\n`
		ledByBroker3    = `│ leader +3 +=`
		ledByBroker1    = `│ leader +` + markOrSpace + `1 ` + endsInAgreement
	)
	o, l := startScenario(t, "log", deadBrokerScenario)
	o.waitForText("1 broker down")

	// When broker 3 was killed, it still led the last partition.
	selectFirstLogEntry(o, "killed")
	o.waitForInOrder("ago", "0 offline", pastBadge)
	o.openPage("Partitions").pressKeys(keyLastRow, "enter")
	o.waitForMatch(ledByBroker3)

	// A command is refused in the past, even from a dialog that was already open.
	o.submitCommand(command.DeleteTopic{Topic: "orders"})
	o.waitForText("nothing was done because you are viewing the history")

	// The controller goes on meanwhile. The lab's own session takes commands whatever the screen shows.
	l.Session().Submit(command.WithoutReply(command.StartBroker{Broker: 3}))
	o.waitFor("broker 3 to be live in the present", func() bool { return o.frame.Past.Present.View.IsLive(3) })

	o.pressKeys(keyPresent)
	o.waitForText("RUNNING")
	o.waitForMatch(ledByBroker1)
	if o.frame.View.IsQueued("orders") {
		t.Error("orders is queued for deletion, want the command from the past to be refused")
	}
}
