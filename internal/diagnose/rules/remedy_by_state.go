package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// The remedies in this file need only the partitions' leaders and ISRs. They serve KRaft clusters,
// and "pasted" input: the output of kafka-topics.sh --describe, given to kstate in place of the znodes.

// adviseByState returns plans for f based only on partition states. It replaces Rule.Remedies for pasted
// output and KRaft clusters, because those remedies need the znodes and a ZooKeeper-mode controller.
func (rp *remedyPlanner) adviseByState(f *finding.Finding) []Plan {
	switch {
	case f.Is(TopicWithoutISRs, OfflinePartition) && rp.topicsWithoutISRs()[f.About().Topic]:
		return []Plan{
			inspectionStep("pass --zookeeper to see whether the brokers are registered and the states exist, and read controller.log"),
		}

	case f.Is(BrokerSuspect) && rp.pasteNeedsElection():
		return rp.plansForMissingBrokers([]int32{*f.Broker})

	case f.Is(DeletionMarked):
		plans := rp.plansForMissingBrokers(rp.downOf(rp.topicHosts(f.Topic)))
		return append(plans, inspectionStep("pass --zookeeper to see what is blocking the deletion, or read controller.log"))

	case f.Is(ReassignmentInProgress) && rp.isPastedOutput():
		target := rp.view.Assignment(partitionOf(f)).Target()
		return rp.plansForMissingBrokers(rp.downOf(target))

	case f.Is(OfflinePartition, UnderReplicated, UnderMinISR, UncleanElectionImminent):
		tp := partitionOf(f)
		p := rp.view.Partition(tp)
		plans := rp.plansForMissingReplicas(tp, p, awaitedReplicas(p)...)
		if f.Is(UncleanElectionImminent) {
			plans = append(plans, rp.keepUncleanOff(tp.Topic).withoutSimulation())
		}
		return plans

	case f.Is(LeaderNotPreferred) && rp.isPastedOutput():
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

	if rp.electionWorsensSkew() {
		return []Plan{rp.balanceLeaders().withoutSimulation()}
	}
	return []Plan{rp.electAllPreferred().withoutSimulation()}
}

// plansForMissingReplicas returns plans that bring back tp's missing replicas on the given brokers.
// In addition to the plans from plansForMissingBrokers, it proposes plans specific to the partition,
// such as waiting for live followers to catch up.
func (rp *remedyPlanner) plansForMissingReplicas(tp model.TopicPartition, p *model.Partition, ids ...int32) []Plan {
	down := rp.downOf(ids)

	// With no in-sync replica and no broker left to start, only an unclean election can help.
	if !p.IsOnline() && len(p.ISR()) == 0 && len(down) == 0 && rp.pasteNeedsElection() {
		return []Plan{rp.auditToCompareLogs()}
	}

	plans := append(rp.suspectLeader(tp, p), rp.plansForMissingBrokers(ids)...)
	if rp.mayBeMoving(tp, p) {
		plans = slices.Insert(plans, 0, lookForReassignments())
	}
	if up := model.Without(ids, down); len(up) > 0 && p.IsOnline() {
		plans = append(plans, waitFor(up...))
	}
	return plans
}

// plansForMissingBrokers returns the plans for brokers whose replicas are missing from an ISR.
// It proposes starting the dead brokers and checking the live ones.
func (rp *remedyPlanner) plansForMissingBrokers(ids []int32) (plans []Plan) {
	if group := rp.startGroup(ids); len(group) > 0 {
		var plan Plan
		if rp.pasteNeedsElection() {
			plan = sequence(rp.startInOrder(rp.downBrokers(), rp.leaderlessPartitions()), rp.auditToCompareLogs())
		} else {
			plan = rp.startInOrder(group, rp.leaderlessPartitions())
		}
		plans = append(plans, plan.withoutSimulation())
	}

	for _, id := range ids {
		if rp.view.IsLive(id) {
			plans = append(plans, manualStep("check the log and disks on broker %d, which seems to be up", id))
		}
	}
	return plans
}

// pasteNeedsElection reports whether pasted output shows a partition that needs an unclean
// election. In that case, a single plan starts all dead brokers, as in gatherReplicas.
func (rp *remedyPlanner) pasteNeedsElection() bool {
	return rp.isPastedOutput() && slices.ContainsFunc(rp.leaderlessPartitions(), func(p leaderless) bool {
		return p.needsUncleanElection() && !rp.topicsWithoutISRs()[p.Topic]
	})
}

func lookForReassignments() Plan {
	return planOf(action{
		verb:    finding.ActionLook,
		words:   "check whether a reassignment is running; if so, wait for it",
		command: kstate("reassign --list"),
	})
}
