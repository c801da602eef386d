package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// An operator can make a simulated copy of a cluster, and then controls that copy. These tests check the
// dialog that compares the two:
//
//	│                the original, 18:30:00  this copy, 18:30:00 │
//	│ offline        0 partitions            1 partition         │
//	│ orders-0       leader 1, ISR 1         offline             │
//	│ This copy is paused with 1 event in its queue.             │

// comparisonRow returns a pattern for a row of the dialog.
func comparisonRow(subject, inOriginal, inCopy string) screenPattern {
	return screenPattern(subject + " +" + inOriginal + " +" + inCopy)
}

// firstComparisonRow is like comparisonRow, for the row right below the headings.
func firstComparisonRow(subject, inOriginal, inCopy string) screenPattern {
	const endOfHeadings = `this copy, \S+ +│[^\n]*\n` // \S+ is the time
	const leftBorder = `[^\n]*│ `
	return endOfHeadings + leftBorder + comparisonRow(subject, inOriginal, inCopy)
}

// wrappedComparisonRow returns a pattern for a row that fills two consecutive lines of the dialog.
func wrappedComparisonRow(firstLine, secondLine screenPattern) screenPattern {
	withBorders := func(line screenPattern) screenPattern { return `│ ` + line + ` +│` }
	return withBorders(firstLine) + `\s+` + withBorders(secondLine)
}

// switchToNewCopy makes a copy. From then on, the operator's keys go to the copy.
func (o *operator) switchToNewCopy() {
	o.t.Helper()
	o.pressKeys(keyLabCopy)
	o.waitForText("COPY")
}

func (o *operator) openComparison() { o.pressKeys(keyCompareCopy) }

// These three act on the cluster on the screen, so they must follow switchToNewCopy. Space toggles the pause.
func (o *operator) sendToCopy(c command.Command) { o.backend.Submit(command.WithoutReply(c)) }
func (o *operator) pauseRunningCopy()            { o.pressSpace() }
func (o *operator) resumePausedCopy()            { o.pressSpace() }

// copyDuringUncleanElection starts an unclean election of u-0 and u-1, in which broker 2 replaces the dead
// broker 1. It pauses before the given step, and switches to a copy.
func copyDuringUncleanElection(t *testing.T, step command.Pattern) (o *operator, sendToOriginal func(command.Command)) {
	o, lab := startScenario(t, "unclean", twoOfflineScenario)
	o.backend.Submit(command.WithoutReply(command.RunUntil{Step: step}))
	o.backend.Submit(command.WithoutReply(command.RunElection{Strategy: model.OfflineUncleanStrategy}))
	o.waitForText("PAUSED")
	o.switchToNewCopy()
	o.waitForMatch("COPY.*paused before the same step")
	return o, func(c command.Command) { lab.Session().Submit(command.WithoutReply(c)) }
}

// faultInWriteOfU1 returns a command that gives the next write of u-1's state the given effect.
func faultInWriteOfU1(effect command.FaultEffect) command.InjectFault {
	const path = "/brokers/topics/u/partitions/1/state"
	match := command.FaultMatch{At: command.AtOp, Op: command.SetOp, Path: path, Nth: 1}
	return command.InjectFault{Fault: command.Fault{Match: match, Effect: effect}}
}

// Wherever in an election the copy is made, both clusters finish it with the same losses.
func TestComparisonFindsNoDifferenceAfterSameElection(t *testing.T) {
	t.Parallel()
	onlyOriginalLostRecords := []any{
		comparisonRow("lost records", "in 2 partitions", "none seen"),
		comparisonRow("u-1", "has LOST records", "no loss seen"),
	}
	// A row about lost records would come before this one.
	onlyStatesDiffer := []any{firstComparisonRow("OnlinePartition", "2", "1 ")}

	tests := []struct {
		name           string
		copyBefore     command.Pattern
		wantDifference []any // when the original has finished, and the copy is still paused
	}{
		{"before the first choice of a leader", "elect u-0", onlyOriginalLostRecords},
		{"before the second choice of a leader", "elect u-1", onlyOriginalLostRecords},
		{"after the leaders are written", "u-1 OfflinePartition -> OnlinePartition", onlyStatesDiffer},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o, sendToOriginal := copyDuringUncleanElection(t, tt.copyBefore)
			o.openComparison()
			o.waitForInOrder("are the same", "The original is in the middle of", "This copy is in the middle of")

			sendToOriginal(command.Continue{})
			o.waitForInOrder(tt.wantDifference...)

			o.sendToCopy(command.Continue{})
			o.waitFor("both controllers to finish", func() bool {
				return o.frame.PendingStep == nil && o.frame.Original.PendingStep == nil
			})
			o.waitForText("are the same")
		})
	}
}

func TestComparisonCountsNoLossForRejectedWrite(t *testing.T) {
	t.Parallel()
	o, sendToOriginal := copyDuringUncleanElection(t, "elect u-1")
	sendToOriginal(command.Continue{})

	o.sendToCopy(faultInWriteOfU1(command.FaultEffect{Kind: command.AnswerCode, Code: model.CodeNoAuth}))
	o.resumePausedCopy()
	o.openComparison()

	o.waitForInOrder(
		comparisonRow("lost records", "in 2 partitions", "in 1 partition"),
		comparisonRow("offline", "0 partitions", "1 partition"),
		comparisonRow("u-1", "leader 2, ISR 2", "offline, ISR 1"),
		comparisonRow("u-1", "has LOST records", "no loss seen"))
}

// If only the response is lost, the controller finds its own write and elects again, this time cleanly.
// The records are lost all the same.
func TestComparisonCountsLossForWriteWithLostResponse(t *testing.T) {
	t.Parallel()
	o, _ := copyDuringUncleanElection(t, "elect u-1")

	o.sendToCopy(faultInWriteOfU1(command.FaultEffect{Kind: command.LostAfter}))

	o.resumePausedCopy()
	o.openComparison()
	o.waitForInOrder(comparisonRow("lost records", "none seen", "in 2 partitions"))
}

// In a replay, the controller's steps are inferred from its writes, so they come after them. A copy made
// just before an unclean election's step therefore already has the loss.
func TestComparisonIgnoresLossFromBeforeCopy(t *testing.T) {
	const defaultTime = ""
	o := startReplay(t, defaultTime)
	o.waitForText("REPLAY")
	o.backend.Submit(command.WithoutReply(command.LookAt{Record: lastUncleanElection(t, o.frame.History)}))
	o.waitForNextRecord("PAST", "elect unclean-0")

	o.switchToNewCopy()
	o.openComparison()
	o.waitForText("at the end of its recording")

	original, copied := o.frame.Losses()
	if len(original.Records) > 0 {
		t.Errorf("the original has lost records of %v, want none", original.Records)
	}
	if len(copied.Records) > 0 {
		t.Errorf("the copy has lost records of %v, want none", copied.Records)
	}
}

// lastUncleanElection returns the index of the history's last record that chooses a leader from outside the ISR.
func lastUncleanElection(t *testing.T, records history.View) int {
	t.Helper()
	for n := records.End() - 1; n >= records.First; n-- {
		if election, ok := records.Record(n).Step.(*model.Elect); ok && election.Verdict.Unclean {
			return n
		}
	}
	t.Fatal("the history has no unclean election")
	return 0
}

func TestComparisonUsesEndOfReplay(t *testing.T) {
	// startReplay plays a recording of a real cluster, which ends with no partition offline.
	const whileTwoPartitionsAreOffline = "2026-12-17T14:25:25Z"
	o := startReplay(t, whileTwoPartitionsAreOffline)
	o.waitForText("2 offline")
	o.switchToNewCopy()

	o.openComparison()
	o.waitForInOrder(comparisonRow("offline", "0 partitions", "2 partitions"))
}

func TestComparisonNamesController(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rival", deadBrokerScenario)
	o.switchToNewCopy()
	o.openComparison()

	o.sendToCopy(command.MoveController{})
	o.waitForInOrder(comparisonRow("controller", "active, epoch 1", "active, epoch 2"))

	o.sendToCopy(command.RivalTakesOver{})
	o.waitForInOrder(comparisonRow("controller", "active, epoch 1", `broker \d+`))
}

func TestComparisonListsOfflinePartitionsFirst(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "many", "brokers 3\ntopic orders 1200x3\ntopic single assignment 3\nstart:\n wait idle\n")

	o.switchToNewCopy()
	o.killBrokerInDialog(3)
	o.openComparison()

	o.waitForInOrder(
		comparisonRow("offline", "0 partitions", "1 partition"),
		comparisonRow("under-replicated", "0 partitions", "1200 partitions"),
		comparisonRow("single-0", "leader 3, ISR 3", "offline"),
		"orders-0 ")

	// Only the first 1,000 of the 1,200 partitions of orders are listed.
	o.pressKeys("end")
	o.waitForText("and 200 more like these")
}

// The comparison is about the clusters, even where a paused controller doesn't know of a change yet.
func TestComparisonShowsChangesThatPausedControllerHasNotSeen(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "paused", "brokers 2\ntopic orders assignment 1\nstart:\n wait idle\n")
	o.switchToNewCopy()
	o.pauseRunningCopy()
	o.waitForText("PAUSED")

	o.killBrokerInDialog(1)
	o.openComparison()

	o.waitForInOrder(
		comparisonRow("offline", "0 partitions", "1 partition"),
		comparisonRow("broker 1", "up", "down"),
		comparisonRow("orders-0", "leader 1, ISR 1", "offline"),
		"This copy is ") // the note that it is paused, or in the middle of an event
}

func TestComparisonWrapsLongValuesWithinColumns(t *testing.T) {
	t.Parallel()
	const topic = "payments.eu.orders.settled.and.reconciled.v1"
	const scenario = "brokers 12\ntopic " + topic + " assignment 1,2,3,4,5,6,7,8,9,10,11,12\nstart:\n wait idle\n"
	o, _ := startScenario(t, "long", scenario)
	o.switchToNewCopy()
	o.killBrokerInDialog(2)
	o.openComparison()

	// At 80 columns, each cell continues in a second line. \S* stands for the rest of a cell.
	o.waitForInOrder(wrappedComparisonRow(
		comparisonRow(`payments.eu.orders.set\S*`, "leader 1, ISR", "leader 1, ISR"),
		comparisonRow(`\S*v1-0`, `1,2,3,4,\S+`, `1,3,4,5,\S+`)))

	o.resize(160, 50)
	o.waitForInOrder(
		comparisonRow(topic+"-0", "leader 1, ISR 1,2,3,4,5,6,7,8,9,10,11,12", "leader 1, ISR 1,3,4,5,6,7,8,9,10,11,12"))
}
