package ui

import (
	"strings"
	"testing"

	"kstate/model/frame"
)

// In the Step view, the key w explains why the controller takes the step in the row "Next ═".
//
// The arrows step forwards and back, and esc closes the explanation.

// stepIntoDeletion returns a dashboard that is paused before the first phase of the deletion of orders.
func stepIntoDeletion(t *testing.T) *operator {
	o, _ := startScenario(t, "why", `brokers 3
topic orders assignment 1,2,3
topic clicks assignment 1,2
start:
 wait idle
`)
	o.resize(160, 48)

	// Select orders in Topics, ask to delete it, and choose to step through that.
	o.waitUntilIdle()
	o.pressKeys("2", "down", "D")
	o.waitForText("delete topic orders")
	o.pressKeys("s")
	o.waitForText("Next ═  Take orders-0 offline")
	return o
}

func TestWhyExplainsEachPhaseOfDeletion(t *testing.T) {
	t.Parallel()
	phases := []struct{ step, wantReason string }{
		{
			step:       "Take orders-0 offline",
			wantReason: "Only an offline partition can be removed",
		},
		{
			step:       "Remove orders-0",
			wantReason: "Clients must stop using a topic before its logs go",
		},
		{
			step: "Take 3 replicas",
			wantReason: "A replica can be deleted only once it is offline" +
				".*OfflineReplica can follow NewReplica, OnlineReplica",
		},
		{
			step:       "Ask brokers",
			wantReason: "the controller can only ask.*ReplicaDeletionStarted can only follow OfflineReplica",
		},
	}
	o := stepIntoDeletion(t)

	for _, phase := range phases {
		o.waitForMatch("Next ═  " + phase.step)
		o.pressKeys("w")
		o.waitForMatch("Next: " + phase.step + ".*" + phase.wantReason + ".*Topic orders.*Evidence")

		// The operator has paused on purpose, so that is not a problem to report.
		checkOmits(t, phase.step, o.text(), "Cause: the controller is paused")
		o.pressKeys("esc", "right")
	}
}

func TestWhyExplainsStepInPast(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)
	o.pressKeys("right", "right")
	o.waitForText("Next ═  Take 3 replicas")
	o.pressKeys("left")
	o.waitForText("Next ═  Remove orders-0")

	o.pressKeys("w")
	o.waitForMatch("Next: Remove orders-0.*Clients must stop using a topic")
}

func TestWhyExplainsSingleRequest(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	// Change the step size to one call, and step up to the first request.
	o.pressKeys("right")
	o.waitForText("Next ═  Remove orders-0")
	o.pressKeys("u", "u")
	for !strings.Contains(o.text(), "Next ═  Send UpdateMetadata") {
		position := o.frame.Position
		o.pressKeys("right")
		o.waitFor("the next call", func() bool { return o.frame.Position > position && o.frame.Run == frame.Paused })
	}

	o.pressKeys("w")
	o.waitForMatch("Next: Send UpdateMetadata.*with -2 as the leader")
}

func TestWhyBeginsWithFailureOfLastStep(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	// Inject a fault (F) that makes ZooKeeper reject the next write, and take that step.
	o.pressKeys("right", "right")
	o.waitForText("Next ═  Take 3 replicas")
	o.pressKeys("F")
	o.waitForText("fails with NOAUTH")
	o.pressKeys("down", "down", "y")
	o.waitForText("faults: 1")
	o.pressKeys("right")
	o.waitForText("Next ═  Fail to move orders-0@1")

	o.pressKeys("w")
	o.waitForMatch(`Last step failed: ZooKeeper rejected the write to /brokers/topics/orders/partitions/0/state \(NOAUTH\)` +
		".*ACL does not let the controller write it.*Next: Fail to move")
	checkOmits(t, "the topic's explanation", o.text(), "nothing is blocking")

	// The transition that fails as a result has the same cause.
	o.pressKeys("esc", "right")
	o.waitForText("Last ━  Could not move")
	o.pressKeys("w")
	o.waitForMatch("Last step failed: orders-0@1 did not reach OfflineReplica.*ACL does not let")
}

func TestWhyExplainsWinnerOfElection(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 pause
 kill broker 1
`)
	o.resize(160, 48)

	// Open the Step view, where the controller is about to handle the broker's failure.
	o.pressKeys("4")
	o.waitForText("PAUSED")
	o.waitForText("Next ═  Handle event")
	o.pressKeys("w")
	o.waitForMatch("Next: Handle event.*as long as its ephemeral znode exists")
	o.pressKeys("esc")

	o.pressKeys("right")
	o.waitForText("Next ═  Take orders-0 offline")
	o.pressKeys("right")
	o.waitForText("Next ═  Elect broker 2")
	o.pressKeys("w")
	o.waitForMatch("Next: Elect broker 2.*The first assigned replica that is live and in the ISR wins" +
		".*For orders-0, broker 1 is down; broker 2 is up and in sync")
}

// Topics (the key 2) shows no step, so there w explains only why the topic is not deleted yet.
func TestWhyOutsideStepViewBlamesPause(t *testing.T) {
	t.Parallel()
	o := stepIntoDeletion(t)

	o.pressKeys("2", "w")
	o.waitForMatch("Why ─ topic orders.*Cause: the controller is paused")

	checkOmits(t, "the explanation", o.text(), "Next: ")
}

func TestWhyDoesNotAdviseAbandoningHealthyElection(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 kill broker 1
 expect eventually isr orders-0 2
 start broker 1
 expect eventually isr orders-0 1,2
`)
	o.resize(160, 48)
	o.waitForText("1 not preferred")
	o.waitFor("the end of the setup", func() bool { return o.frame.Scenario.Doing == "" })

	o.pressKeys("V")
	o.waitForText("1 leader will change")
	o.pressKeys("s")
	o.waitForText("Next ═  Elect broker 1")
	o.pressKeys("w")
	o.waitForMatch("Next: Elect broker 1.*broker 1 is preferred.*Evidence")

	checkOmits(t, "the explanation", o.text(), "abandon the preferred election")
}

func TestWhyDoesNotCallSteppedDeletionStuck(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 kill broker 2
`)
	o.resize(160, 48)
	o.waitForText("1 broker down")
	o.waitUntilIdle()

	o.pressKeys("2", "D")
	o.waitForText("delete topic orders")
	o.pressKeys("s")
	o.waitForText("Next ═  Take orders-0 offline")
	o.pressKeys("w")

	o.waitForText("Deletion of orders can't finish yet")
}
