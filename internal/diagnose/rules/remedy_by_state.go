package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// The usual remedies (Rule.Remedies) need the znodes and a ZooKeeper-mode controller. Those in this
// file need only the partitions' leaders and ISRs. They serve KRaft clusters, and "pasted" input: the
// output of kafka-topics.sh --describe, given to kstate in place of the znodes.
//
// Neither can be simulated, so the steps that otherwise would be, such as starts and elections, are
// marked withoutSimulation. Checks and manual steps need no mark.

// adviseByState returns plans for f based only on partition states, or nil if they suggest none.
func (rp *remedyPlanner) adviseByState(f *finding.Finding) []Plan {
	// If no partition of a topic has a leader or an ISR, its state znodes may never have been written.
	if f.Is(TopicWithoutISRs, OfflinePartition) && rp.topicsWithoutISRs()[f.About().Topic] {
		return []Plan{
			inspectionStep("pass --zookeeper to see whether the brokers are registered and the states exist, and read controller.log"),
		}
	}

	switch {
	case f.Is(OfflinePartition, UnderReplicated, UnderMinISR):
		return rp.refillISR(partitionOf(f))

	case f.Is(UncleanElectionImminent):
		tp := partitionOf(f)
		return append(rp.refillISR(tp), rp.disableUncleanBeforeAnyElection(tp.Topic).withoutSimulation())

	case f.Is(DeletionMarked):
		// A deletion waits for every broker that has a replica of the topic.
		inspect := inspectionStep("pass --zookeeper to see what is blocking the deletion, or read controller.log")
		return append(rp.startOrCheckBrokers(rp.deadBrokersHosting(f.Topic)), inspect)

	case rp.isPastedOutput():
		return rp.adviseOnPasteOnly(f)
	}
	return nil
}

// adviseOnPasteOnly returns the plans for the findings that have any only if the input was pasted.
func (rp *remedyPlanner) adviseOnPasteOnly(f *finding.Finding) []Plan {
	switch {
	case f.Is(BrokerSuspect) && rp.pasteNeedsUncleanElection():
		// The broker seems to be down, and the election has to wait for it.
		return rp.startOrCheckBrokers([]int32{*f.Broker})

	case f.Is(ReassignmentInProgress):
		// A reassignment waits for every broker in its target.
		down := rp.downBrokersAmong(rp.view.Assignment(partitionOf(f)).Target())
		return rp.startOrCheckBrokers(down)

	case f.Is(LeaderNotPreferred):
		return rp.restorePreferredLeader(rp.view.Partition(partitionOf(f)))
	}
	return nil
}

// restorePreferredLeader returns the plan for a pasted partition that isn't led by its preferred
// replica. It returns nil if that replica is out of sync, because it can't be elected then.
func (rp *remedyPlanner) restorePreferredLeader(p *model.Partition) []Plan {
	preferred := p.Assignment.Replicas[0]
	if !slices.Contains(p.ISR(), preferred) {
		return nil
	}

	// Electing every preferred replica may spread leadership less evenly than it is now.
	if rp.electionWorsensSkew() {
		return []Plan{rp.balanceLeaders().withoutSimulation()}
	}
	return []Plan{rp.electAllPreferred().withoutSimulation()}
}

// refillISR returns plans that bring back all the replicas that tp is waiting for.
func (rp *remedyPlanner) refillISR(tp model.TopicPartition) []Plan {
	p := rp.view.Partition(tp)
	return rp.bringReplicasIntoISR(tp, p, awaitedReplicas(p)...)
}

// bringReplicasIntoISR returns plans that bring tp's replicas on the given brokers, dead or live, into its ISR.
func (rp *remedyPlanner) bringReplicasIntoISR(tp model.TopicPartition, p *model.Partition, ids ...int32) []Plan {
	down := rp.downBrokersAmong(ids)
	up := model.Without(ids, down)

	// With no in-sync replica and no broker left to start, only an unclean election can help. To
	// choose the replica with the most records, kstate needs another audit that queries the brokers.
	hasNoLeaderOrISR := !p.IsOnline() && len(p.ISR()) == 0
	if hasNoLeaderOrISR && len(down) == 0 && rp.pasteNeedsUncleanElection() {
		return []Plan{rp.auditToCompareLogs()}
	}

	var plans []Plan
	if rp.mayHideReassignment(tp, p) {
		// Older tools show a partition that is being reassigned as merely under-replicated.
		plans = append(plans, lookForReassignments())
	}
	plans = append(plans, rp.examineSuspectLeader(tp, p)...)
	plans = append(plans, rp.startOrCheckBrokers(ids)...)
	if len(up) > 0 && p.IsOnline() {
		plans = append(plans, awaitSyncUnsimulated(up...))
	}
	return plans
}

// startOrCheckBrokers returns a plan that starts the dead ones among the given brokers, and a plan for
// each live one that checks it.
func (rp *remedyPlanner) startOrCheckBrokers(ids []int32) (plans []Plan) {
	// Other dead brokers may have to start along with these, if they share an offline partition.
	if toStart := rp.brokersToStartTogether(ids); len(toStart) > 0 {
		plans = append(plans, rp.startForElections(toStart).withoutSimulation())
	}

	for _, id := range ids {
		if rp.view.IsLive(id) {
			plans = append(plans, manualStep("check the log and disks on broker %d, which seems to be up", id))
		}
	}
	return plans
}

// startForElections returns a plan that starts the given brokers in an order that keeps elections clean.
// If an unclean one has to follow, it starts all dead brokers, because any replica may have the most records.
func (rp *remedyPlanner) startForElections(ids []int32) Plan {
	if rp.pasteNeedsUncleanElection() {
		startAll := rp.startInOrder(rp.downBrokers(), rp.leaderlessPartitions())
		return sequence(startAll, rp.auditToCompareLogs())
	}
	return rp.startInOrder(ids, rp.leaderlessPartitions())
}

// pasteNeedsUncleanElection reports whether pasted output shows any partition that can't get a leader
// from its ISR. One is enough to change the advice for the whole cluster: start every broker, then compare
// the logs. It ignores topics that have no ISRs at all, whose states may never have been written.
func (rp *remedyPlanner) pasteNeedsUncleanElection() bool {
	return rp.isPastedOutput() && slices.ContainsFunc(rp.leaderlessPartitions(), func(p leaderlessPartition) bool {
		return p.needsUncleanElection() && !rp.topicsWithoutISRs()[p.Topic]
	})
}

func lookForReassignments() Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		description: "check whether a reassignment is running; if so, wait for it",
		command:     kstate("reassign --list"),
	})
}
