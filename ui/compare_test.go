package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
)

// electUncleanly pauses the original before a step of the election, and copies it.
func electUncleanly(t *testing.T, step model.Pattern) (copied *operator, original func(model.Command)) {
	o, l := startScenario(t, "unclean", twoOfflineScenario)
	o.onCommand(model.RunUntil{Step: step})
	o.onCommand(model.RunElection{Strategy: model.OfflineUncleanStrategy})
	o.play("~PAUSED|L|~COPY.*paused before the same step")
	return o, l.Session().Do
}

// Each future finishes the same election, wherever in it the copy is made.
func TestTheSameLossesAreNoDifference(t *testing.T) {
	t.Parallel()
	const notWritten = "lost records +in 2 partitions +none seen.*u-1 +has LOST records +no loss seen"
	for step, meanwhile := range map[model.Pattern]string{"elect u-0": notWritten, "elect u-1": notWritten,
		"u-1 OfflinePartition -> OnlinePartition": `this copy, \S+ +│[^\n]*\n[^\n]*│ OnlinePartition +2 +1 `} { // that is the first row
		o, original := electUncleanly(t, step)
		o.play("=|~are the same.*The original is in the middle of.*This copy is in the middle of")
		original(model.Continue{})
		o.play("~" + meanwhile)
		o.onCommand(model.Continue{})
		o.waitFor("both at rest", func() bool { return o.frame.At == nil && o.frame.Original.At == nil })
		o.play("~are the same")
	}
}

func TestAnElectionThatIsNotWrittenLosesNothing(t *testing.T) {
	t.Parallel()
	o, original := electUncleanly(t, "elect u-1")
	original(model.Continue{})
	o.onCommand(model.InjectFault{Fault: model.Fault{Match: model.FaultMatch{At: model.AtOp, Op: model.SetOp, Path: "/brokers/topics/u/partitions/1/state", Nth: 1},
		Effect: model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeNoAuth}}})
	o.play("space|=|~lost records +in 2 partitions +in 1 partition.*offline +0 partitions +1 partition.*u-1 +leader 2, ISR 2 +offline, ISR 1.*u-1 +has LOST records +no loss seen")
}

func TestAComparisonSaysWhoIsTheController(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rival", deadBrokerScenario)
	o.play("L|~COPY|=")
	o.onCommand(model.MoveController{})
	o.play("~controller +active, epoch 1 +active, epoch 2")
	o.onCommand(model.RivalTakesOver{})
	o.play(`~controller +active, epoch 1 +broker \d+`)
}

func TestTroubleComesFirstInALongComparison(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "many", "brokers 3\ntopic orders 1200x3\ntopic single assignment 3\nstart:\n wait idle\n")
	o.play("L|~COPY|K|'3|y|=")
	o.play(`~offline +0 partitions +1 partition.*under-replicated +0 partitions +1200 partitions.*single-0 +leader 3, ISR 3 +offline.*orders-0 |G|~and 200 more like these`)
}

// A paused controller does not know yet what has happened to its cluster.
func TestAComparisonShowsTheClusterNotTheMemory(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "paused", "brokers 2\ntopic orders assignment 1\nstart:\n wait idle\n")
	o.play("L|~COPY|space|~PAUSED|K|'1|y|=|~offline +0 partitions +1 partition.*broker 1 +up +down.*orders-0 +leader 1, ISR 1 +offline.*This copy is ")
}

func TestAComparisonKeepsItsColumns(t *testing.T) {
	t.Parallel()
	const topic = "payments.eu.orders.settled.and.reconciled.v1"
	o, _ := startScenario(t, "long", "brokers 12\ntopic "+topic+" assignment 1,2,3,4,5,6,7,8,9,10,11,12\nstart:\n wait idle\n")
	o.play(`L|~COPY|K|'2|y|=|~│ payments.eu.orders.set\S* +leader 1, ISR +leader 1, ISR +│\s+│ \S*v1-0 +1,2,3,4,\S+ +1,3,4,5,\S+ +│`)
	o.resize(160, 50)
	o.play("~" + topic + "-0 +leader 1, ISR 1,2,3,4,5,6,7,8,9,10,11,12 +leader 1, ISR 1,3,4,5,6,7,8,9,10,11,12")
}

func TestACopyIsComparedWithTheEndOfAReplay(t *testing.T) {
	startReplay(t, "2026-12-17T14:25:25Z").play("~2 offline|L|~COPY|=|~offline +0 partitions +2 partitions")
}

// The controller elects once more then, and cleanly, since it finds its own write.
func TestAnElectionWhoseReplyIsLostLosesRecords(t *testing.T) {
	t.Parallel()
	o, _ := electUncleanly(t, "elect u-1")
	o.onCommand(model.InjectFault{Fault: model.Fault{Match: model.FaultMatch{At: model.AtOp, Op: model.SetOp, Path: "/brokers/topics/u/partitions/1/state", Nth: 1},
		Effect: model.FaultEffect{Kind: model.LostAfter}}})
	o.play("space|=|~lost records +none seen +in 2 partitions")
}

// The steps of another controller are derived from its writes, so they come after them.
func TestALossThatACopyInheritsIsNoDifference(t *testing.T) {
	o := startReplay(t, "")
	o.play("~REPLAY")
	h := o.frame.History
	n := h.End() - 1
	for !strings.Contains(fmt.Sprint(h.Record(n).Step), "UNCLEAN") {
		n--
	}
	o.onCommand(model.LookAt{Record: n})
	o.play("before PAST elect unclean-0|L|~COPY|=|~at the end of its recording")
	if a, b := o.frame.Losses(); len(a.Records)+len(b.Records) > 0 {
		t.Errorf("the original has lost %v, and the copy %v", a.Records, b.Records)
	}
}
