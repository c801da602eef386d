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
func (adv *adviser) adviseByState(f *finding.Finding) []Plan {
	switch {
	case f.Is(TopicWithoutISRs, OfflinePartition) && adv.topicsWithoutISRs()[f.About().Topic]:
		return []Plan{
			look("pass --zookeeper to see whether the brokers are registered and the states exist, and read controller.log"),
		}

	case f.Is(BrokerSuspect) && adv.pasteNeedsElection():
		return adv.plansForMissingBrokers([]int32{*f.Broker})

	case f.Is(DeletionMarked):
		plans := adv.plansForMissingBrokers(adv.downOf(adv.topicHosts(f.Topic)))
		return append(plans, look("pass --zookeeper to see what is blocking the deletion, or read controller.log"))

	case f.Is(ReassignmentInProgress) && adv.pasted():
		target := adv.view.Assignment(partitionOf(f)).Target()
		return adv.plansForMissingBrokers(adv.downOf(target))

	case f.Is(OfflinePartition, UnderReplicated, UnderMinISR, UncleanElectionImminent):
		tp := partitionOf(f)
		p := adv.view.Partition(tp)
		plans := adv.plansForMissingReplicas(tp, p, awaitedReplicas(p)...)
		if f.Is(UncleanElectionImminent) {
			plans = append(plans, adv.keepUncleanOff(tp.Topic).withoutTrial())
		}
		return plans

	case f.Is(LeaderNotPreferred) && adv.pasted():
		return adv.restorePreferredLeader(adv.view.Partition(partitionOf(f)))
	}
	return nil
}

// restorePreferredLeader returns the plan for a pasted partition that isn't led by its preferred
// replica. It returns nil if that replica is out of sync, because it can't be elected then.
func (adv *adviser) restorePreferredLeader(p *model.Partition) []Plan {
	preferred := p.Assignment.Replicas[0]
	if !slices.Contains(p.ISR(), preferred) {
		return nil
	}

	if adv.electionWorsensSkew() {
		return []Plan{adv.balanceLeaders().withoutTrial()}
	}
	return []Plan{adv.electAllPreferred().withoutTrial()}
}

// plansForMissingReplicas returns plans that bring back tp's missing replicas on the given brokers.
// In addition to the plans from plansForMissingBrokers, it proposes plans specific to the partition,
// such as waiting for live followers to catch up.
func (adv *adviser) plansForMissingReplicas(tp model.TopicPartition, p *model.Partition, ids ...int32) []Plan {
	down := adv.downOf(ids)

	// With no in-sync replica and no broker left to start, only an unclean election can help.
	if !p.IsOnline() && len(p.ISR()) == 0 && len(down) == 0 && adv.pasteNeedsElection() {
		return []Plan{adv.auditToCompareLogs()}
	}

	plans := append(adv.suspectLeader(tp, p), adv.plansForMissingBrokers(ids)...)
	if adv.mayBeMoving(tp, p) {
		plans = slices.Insert(plans, 0, lookForReassignments())
	}
	if up := model.Without(ids, down); len(up) > 0 && p.IsOnline() {
		plans = append(plans, waitFor(up...))
	}
	return plans
}

// plansForMissingBrokers returns the plans for brokers whose replicas are missing from an ISR.
// It proposes starting the dead brokers and checking the live ones.
func (adv *adviser) plansForMissingBrokers(ids []int32) (plans []Plan) {
	if group := adv.startGroup(ids); len(group) > 0 {
		var plan Plan
		if adv.pasteNeedsElection() {
			plan = then(adv.startInOrder(adv.downBrokers(), adv.leaderlessPartitions()), adv.auditToCompareLogs())
		} else {
			plan = adv.startInOrder(group, adv.leaderlessPartitions())
		}
		plans = append(plans, plan.withoutTrial())
	}

	for _, id := range ids {
		if adv.view.IsLive(id) {
			plans = append(plans, byHand("check the log and disks on broker %d, which seems to be up", id))
		}
	}
	return plans
}

// pasteNeedsElection reports whether pasted output shows a partition that needs an unclean
// election. In that case, a single plan starts all dead brokers, as in gatherReplicas.
func (adv *adviser) pasteNeedsElection() bool {
	return adv.pasted() && slices.ContainsFunc(adv.leaderlessPartitions(), func(p leaderless) bool {
		return p.needsUncleanElection() && !adv.topicsWithoutISRs()[p.Topic]
	})
}

func lookForReassignments() Plan {
	return planOf(action{
		verb:    finding.ActionLook,
		words:   "check whether a reassignment is running; if so, wait for it",
		command: kstate("reassign --list"),
	})
}
