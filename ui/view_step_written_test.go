package ui

import (
	"testing"

	"kstate/model"
)

// The controller writes a new leader or ISR to ZooKeeper before it changes any state in memory. A small step or a
// breakpoint can pause it between the two. These tests check that the screen then says that the step is "already
// written", and only then.

// newClusterLosingLeader returns a cluster of four brokers in which broker 3, the leader of orders-0, has just died.
// Its followers are on brokers 1 and 2. The controller has yet to react.
func newClusterLosingLeader(t *testing.T) *simCluster {
	cluster := newOrdersCluster([]int32{3, 1, 2})
	t.Cleanup(cluster.engine.Close)
	return cluster.killBroker(3)
}

func stepViewTextOf(cluster *simCluster) string {
	return newStepViewScreen(cluster.frame(), 80, 24).text()
}

func bringsPartitionOnline(step model.Step) bool {
	move, ok := step.(*model.MovePartition)
	return ok && move.To == model.OnlinePartition
}

var (
	sendsRequestToBroker = isStepOfType[*model.Send]
	changesReplicaState  = isStepOfType[*model.MoveReplica]
)

func TestStepViewSaysWhenStepIsAlreadyWritten(t *testing.T) {
	cluster := newClusterLosingLeader(t)
	cluster.runUntil(bringsPartitionOnline) // the new leader is in ZooKeeper

	checkContains(t, "Step", stepViewTextOf(cluster),
		"Finish the election for orders-0 (already written to ZooKeeper).", "Notifies brokers 1, 2 and 4.")

	byTransitions := newStepViewScreen(cluster.frame(), 80, 24).switchStepSizeTo(model.TransitionGrain)
	checkContains(t, "stepping by transitions", byTransitions.text(),
		"Bring orders-0 online (already written to ZooKeeper)")

	topics := newScreen(cluster.frame(), 80, 24).openPage("Topics")
	checkContains(t, "Topics", topics.text(), "(already written")

	details := newStepViewScreen(cluster.frame(), 80, 24).pressKeys("enter")
	checkContains(t, "the step's details", details.text(), "already written to ZooKeeper")
}

func TestRequestsAfterElectionSayThatItIsWritten(t *testing.T) {
	cluster := newClusterLosingLeader(t)
	cluster.runUntil(bringsPartitionOnline)
	cluster.runUntil(sendsRequestToBroker)

	checkContains(t, "Step", stepViewTextOf(cluster), "Tell 3 brokers who leads orders-0", "written")
}

// The election has taken broker 3 out of the ISR, so there is nothing to write for its replica.
func TestReplicaOfDeadLeaderIsNotCalledWritten(t *testing.T) {
	cluster := newClusterLosingLeader(t)
	cluster.runUntil(bringsPartitionOnline)
	cluster.runUntil(changesReplicaState)

	text := stepViewTextOf(cluster)

	checkContains(t, "Step", text, "✓ leaders elected")
	checkOmits(t, "Step", text, "already written")
}

func TestFollowerFailureIsCalledWrittenAfterISRShrinks(t *testing.T) {
	cluster := newClusterLosingLeader(t)
	cluster.runUntilIdle() // broker 1 now leads

	cluster.killBroker(2).runUntil(isWrite)
	checkContains(t, "before the ISR is written", stepViewTextOf(cluster),
		"Next ═  Take replica orders-0 on broker 2 offline: the broker is down.", "Drops broker 2 from 1 ISR in ZooKeeper")

	cluster.runUntil(changesReplicaState)
	checkContains(t, "after the ISR is written", stepViewTextOf(cluster), "on broker 2 offline (already written")
}
