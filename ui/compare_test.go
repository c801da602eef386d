package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
)

// The key L makes a lab copy of the cluster, and = compares the two. Each row of the comparison has a
// subject, then its value in the original, then its value in the copy.
//
// K kills a broker, and space pauses or continues.

// copyDuringUncleanElection starts an unclean election of u-0 and u-1, pauses it before the given step, and
// copies the cluster. The operator then controls the copy, and sendToOriginal controls the original.
func copyDuringUncleanElection(t *testing.T, step model.Pattern) (o *operator, sendToOriginal func(model.Command)) {
	o, lab := startScenario(t, "unclean", twoOfflineScenario)
	o.onCommand(model.RunUntil{Step: step})
	o.onCommand(model.RunElection{Strategy: model.OfflineUncleanStrategy})
	o.waitForText("PAUSED")
	o.pressKeys("L")
	o.waitForMatch("COPY.*paused before the same step")
	return o, lab.Session().Do
}

// faultInWriteOfU1 returns a command that gives the next write of u-1's state the given effect.
func faultInWriteOfU1(effect model.FaultEffect) model.InjectFault {
	match := model.FaultMatch{At: model.AtOp, Op: model.SetOp, Path: "/brokers/topics/u/partitions/1/state", Nth: 1}
	return model.InjectFault{Fault: model.Fault{Match: match, Effect: effect}}
}

// Wherever in an election the copy is made, both clusters finish it with the same losses.
func TestComparisonFindsNoDifferenceAfterSameElection(t *testing.T) {
	t.Parallel()
	const (
		onlyOriginalLostRecords = "lost records +in 2 partitions +none seen.*u-1 +has LOST records +no loss seen"

		// The first row after the headings is a count of states, so there is no row about lost records.
		onlyStatesDiffer = `this copy, \S+ +│[^\n]*\n[^\n]*│ OnlinePartition +2 +1 `
	)
	tests := []struct {
		name           string
		copyBefore     model.Pattern
		wantDifference string // when the original has finished, and the copy is still paused
	}{
		{"before the first choice of a leader", "elect u-0", onlyOriginalLostRecords},
		{"before the second choice of a leader", "elect u-1", onlyOriginalLostRecords},
		{"after the leaders are written", "u-1 OfflinePartition -> OnlinePartition", onlyStatesDiffer},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o, sendToOriginal := copyDuringUncleanElection(t, tt.copyBefore)
			o.pressKeys("=")
			o.waitForMatch("are the same.*The original is in the middle of.*This copy is in the middle of")

			sendToOriginal(model.Continue{})
			o.waitForMatch(tt.wantDifference)

			o.onCommand(model.Continue{})
			o.waitFor("both controllers to finish", func() bool {
				return o.frame.At == nil && o.frame.Original.At == nil
			})
			o.waitForText("are the same")
		})
	}
}

func TestComparisonCountsNoLossForRejectedWrite(t *testing.T) {
	t.Parallel()
	o, sendToOriginal := copyDuringUncleanElection(t, "elect u-1")
	sendToOriginal(model.Continue{})

	o.onCommand(faultInWriteOfU1(model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeNoAuth}))
	o.pressSpace()
	o.pressKeys("=")

	o.waitForMatch("lost records +in 2 partitions +in 1 partition" +
		".*offline +0 partitions +1 partition" +
		".*u-1 +leader 2, ISR 2 +offline, ISR 1" +
		".*u-1 +has LOST records +no loss seen")
}

// If only the response is lost, the controller finds its own write and elects again, this time cleanly.
// The records are lost all the same.
func TestComparisonCountsLossForWriteWithLostResponse(t *testing.T) {
	t.Parallel()
	o, _ := copyDuringUncleanElection(t, "elect u-1")

	o.onCommand(faultInWriteOfU1(model.FaultEffect{Kind: model.LostAfter}))

	o.pressSpace()
	o.pressKeys("=")
	o.waitForMatch("lost records +none seen +in 2 partitions")
}

// In a replay, the controller's steps are inferred from its writes, so they come after them. A copy made
// just before an unclean election's step therefore already has the loss.
func TestComparisonIgnoresLossFromBeforeCopy(t *testing.T) {
	o := startReplay(t, "")
	o.waitForText("REPLAY")
	history := o.frame.History
	lastUnclean := history.End() - 1
	for !strings.Contains(fmt.Sprint(history.Record(lastUnclean).Step), "UNCLEAN") {
		lastUnclean--
	}
	o.onCommand(model.LookAt{Record: lastUnclean})
	o.waitForNextRecord("PAST", "elect unclean-0")

	o.pressKeys("L")
	o.waitForText("COPY")
	o.pressKeys("=")
	o.waitForText("at the end of its recording")

	original, copied := o.frame.Losses()
	if len(original.Records) > 0 {
		t.Errorf("the original has lost records of %v, want none", original.Records)
	}
	if len(copied.Records) > 0 {
		t.Errorf("the copy has lost records of %v, want none", copied.Records)
	}
}

func TestComparisonUsesEndOfReplay(t *testing.T) {
	// Two partitions are offline at this time, and none at the end of the recording.
	o := startReplay(t, "2026-12-17T14:25:25Z")
	o.waitForText("2 offline")
	o.pressKeys("L")
	o.waitForText("COPY")

	o.pressKeys("=")
	o.waitForMatch("offline +0 partitions +2 partitions")
}

func TestComparisonNamesController(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rival", deadBrokerScenario)
	o.pressKeys("L")
	o.waitForText("COPY")
	o.pressKeys("=")

	o.onCommand(model.MoveController{})
	o.waitForMatch("controller +active, epoch 1 +active, epoch 2")

	o.onCommand(model.RivalTakesOver{})
	o.waitForMatch(`controller +active, epoch 1 +broker \d+`)
}

func TestComparisonListsOfflinePartitionsFirst(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "many", "brokers 3\ntopic orders 1200x3\ntopic single assignment 3\nstart:\n wait idle\n")

	o.pressKeys("L")
	o.waitForText("COPY")
	o.pressKeys("K").typeText("3").pressKeys("y", "=")

	o.waitForMatch("offline +0 partitions +1 partition" +
		".*under-replicated +0 partitions +1200 partitions" +
		".*single-0 +leader 3, ISR 3 +offline" +
		".*orders-0 ")
	o.pressKeys("G") // G goes to the last row
	o.waitForText("and 200 more like these")
}

// The comparison is about the clusters, even where a paused controller doesn't know of a change yet.
func TestComparisonShowsChangesThatPausedControllerHasNotSeen(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "paused", "brokers 2\ntopic orders assignment 1\nstart:\n wait idle\n")
	o.pressKeys("L")
	o.waitForText("COPY")
	o.pressSpace()
	o.waitForText("PAUSED")

	o.pressKeys("K").typeText("1").pressKeys("y", "=")

	o.waitForMatch("offline +0 partitions +1 partition" +
		".*broker 1 +up +down" +
		".*orders-0 +leader 1, ISR 1 +offline" +
		".*This copy is ")
}

func TestComparisonWrapsLongValuesWithinColumns(t *testing.T) {
	t.Parallel()
	const topic = "payments.eu.orders.settled.and.reconciled.v1"
	const scenario = "brokers 12\ntopic " + topic + " assignment 1,2,3,4,5,6,7,8,9,10,11,12\nstart:\n wait idle\n"
	o, _ := startScenario(t, "long", scenario)
	o.pressKeys("L")
	o.waitForText("COPY")
	o.pressKeys("K").typeText("2").pressKeys("y", "=")

	// At 80 columns, each cell continues in a second row.
	const (
		firstRow  = `│ payments.eu.orders.set\S* +leader 1, ISR +leader 1, ISR +│`
		secondRow = `│ \S*v1-0 +1,2,3,4,\S+ +1,3,4,5,\S+ +│`
	)
	o.waitForMatch(firstRow + `\s+` + secondRow)

	o.resize(160, 50)
	o.waitForMatch(topic + "-0 +leader 1, ISR 1,2,3,4,5,6,7,8,9,10,11,12 +leader 1, ISR 1,3,4,5,6,7,8,9,10,11,12")
}
