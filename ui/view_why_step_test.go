package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

const whyStepLab = `brokers 3
topic orders assignment 1,2,3
topic clicks assignment 1,2
start:
 wait idle
`

// stepIntoDeletion returns a dashboard that is paused before the first phase of the deletion of orders.
func stepIntoDeletion(t *testing.T) *operator {
	o, _ := startScenario(t, "why", whyStepLab)
	o.resize(160, 48)
	o.play("idle|2|down|D|~delete topic orders|s|~Next ═  Take orders-0 offline")
	return o
}

func TestWhyExplainsEachPhaseOfADeletion(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	for _, phase := range []struct{ next, reason string }{
		{"Take orders-0 offline", "Only an offline partition can be removed"},
		{"Remove orders-0", "Clients must stop using a topic before its logs go"},
		{"Take 3 replicas", "A replica can be deleted only once it is offline.*OfflineReplica can follow NewReplica, OnlineReplica"},
		{"Ask brokers", "the controller can only ask.*ReplicaDeletionStarted can only follow OfflineReplica"},
	} {
		o.play("~Next ═  " + phase.next + "|w|~Next: " + phase.next + ".*" + phase.reason + ".*Topic orders.*Evidence")
		if strings.Contains(o.text(), "Cause: the controller is paused") {
			t.Errorf("the operator's own pause is called a cause:\n%s", o.text())
		}
		o.play("esc|right")
	}
}

func TestWhyExplainsTheStepThatIsShownInThePast(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	o.play("right|right|~Next ═  Take 3 replicas|left|~Next ═  Remove orders-0")
	o.play("w|~Next: Remove orders-0.*Clients must stop using a topic")
}

func TestWhyExplainsASingleRequest(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	o.play("right|~Next ═  Remove orders-0|u|u")
	for !strings.Contains(o.text(), "Next ═  Send UpdateMetadata") {
		position := o.frame.Position
		o.pressKeys("right")
		o.waitFor("the next call", func() bool { return o.frame.Position > position && o.frame.Run == model.Paused })
	}
	o.play("w|~Next: Send UpdateMetadata.*with -2 as the leader")
}

func TestWhyBeginsWithTheFailureOfTheLastStep(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	o.play("right|right|~Next ═  Take 3 replicas|F|~fails with NOAUTH|down|down|y|~faults: 1|right|~Next ═  Fail to move orders-0@1")
	o.play(`w|~Last step failed: ZooKeeper rejected the write to /brokers/topics/orders/partitions/0/state \(NOAUTH\)` +
		".*ACL does not let the controller write it.*Next: Fail to move")
	o.play("esc|right|~Last ━  Could not move|w|~Last step failed: orders-0@1 did not reach OfflineReplica.*ACL does not let")
}

func TestWhyGivesTheDecisionOfAnElection(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n pause\n kill broker 1\n")
	o.resize(160, 48)

	o.play("4|~PAUSED|~Next ═  Handle event|w|~Next: Handle event.*as long as its ephemeral znode exists|esc")
	o.play("right|~Next ═  Take orders-0 offline|right|~Next ═  Elect broker 2")
	o.play("w|~Next: Elect broker 2.*The first assigned replica that is live and in the ISR wins.*For orders-0, broker 1 is down; broker 2 is up and in sync")
}

func TestWhyOutsideStepStillBlamesThePause(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	o.play("2|w|~Why ─ topic orders.*Cause: the controller is paused")
	if strings.Contains(o.text(), "Next: ") {
		t.Errorf("a step is explained although none was on the screen:\n%s", o.text())
	}
}
