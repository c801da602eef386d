package ui

import (
	"testing"
)

// These tests open the details of the step before which a lab's controller is paused, and check that they
// explain its decisions.

// beforeElectionsScenario pauses after broker 1 has died, before the batch that elects new leaders. The partition
// a-0 has another replica in its ISR. b-0 has no other replica, but allows unclean elections.
const beforeElectionsScenario = `brokers 2
topic a assignment 1,2
topic b assignment 1 config unclean.leader.election.enable=true
start:
 wait idle
 pause
 kill broker 1
 until "open batch PartitionStateMachine -> Online"
`

func TestStepDetailsExplainBatchesAndElections(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", beforeElectionsScenario)
	o.resize(100, 40)
	o.openPage("Step")

	// The details of a batch group its partitions by how they can get a leader, and end with the call stack.
	o.waitForNextRecord("PAUSED", "open batch")
	o.pressKeys("enter")
	o.waitForInOrder(
		"initialize (0)",
		"online replica in the ISR (1)", "a-0",
		"only uncleanly (1)", "b-0",
		"PartitionStateMachine", "triggerOnline")
	o.pressKeys("esc")

	// The details of an election say whether the setting for unclean elections played a part.
	stepToElectionDetails(o, "b-0")
	o.waitForInOrder("elect b-0", "enable=true, set for the topic")
	o.pressKeys("esc")

	stepToElectionDetails(o, "a-0")
	o.waitForInOrder("elect a-0", "config is not read")
	o.pressKeys("esc")

	// By now, both state machines have written Kafka's own messages to the log.
	o.pressKeys(keyLogEntries).applyFilter("controllerId")
	o.waitForInOrder("ReplicaStateMachine controllerId=1000", "PartitionStateMachine controllerId=1000")
	o.pressKeys("esc")

	// b-0 had no replica to elect, so no unclean election is counted.
	o.pressKeys(keyControllerDetails)
	o.waitForInOrder(rowWithCells("unclean elections", "0"))
}

// stepToElectionDetails steps to the next election, which must be that of the partition, and opens its details.
func stepToElectionDetails(o *operator, partition string) {
	o.t.Helper()
	o.runCommand("next note") // a note is a log line, a mark or an election
	o.waitForNextRecord("PAUSED", "elect "+partition)

	openDetails := open(newStepDetail)
	openDetails(o.dashboard)
}
