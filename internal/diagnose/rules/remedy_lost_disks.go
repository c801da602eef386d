package rules

import (
	"slices"

	"kstate/model"
)

// This file plans how to start dead brokers when some of them have lost their disks. If an in-sync
// replica returns empty and becomes the leader, the other replicas truncate their logs to match. So
// the plan gives each partition another leader first, where it can:
//
//  1. Disable unclean election where a starting broker could trigger one by accident.
//  2. Get the intact in-sync replicas elected, by starting the brokers that have kept their data. If
//     there are no such brokers but an in-sync replica is already up, move the controller instead.
//  3. Request unclean elections for the partitions whose in-sync replicas were lost.
//  4. Start the empty brokers.
//
// Throughout, lost lists the starting brokers whose disks are empty, and kept those that still have their data.

// startAllWithLostDisks returns a plan that starts dead brokers that have all lost their disks.
func (rp *remedyPlanner) startAllWithLostDisks(lost ...int32) Plan {
	return rp.startWithLostDisks(lost, lost)
}

// startWithLostDisks returns a plan that starts a group of dead brokers, of which lost is a subset.
func (rp *remedyPlanner) startWithLostDisks(group, lost []int32) Plan {
	if rp.cleanElectionMayFail(lost) {
		return Postponed(startEmpty(lost...)) // tells the operator not to start them yet
	}
	kept := model.Without(group, lost)
	impact := rp.assessDiskLoss(kept, lost)

	// Leave the unclean elections to the next audit if they can't be planned yet. While all brokers
	// are down, there is no address to which to send the request.
	allDown := len(rp.view.Live()) == 0
	if len(impact.needUnclean) > 0 && (allDown || impact.mustCompareLogs) {
		startKept := rp.startInOrder(kept, rp.leaderlessPartitions())
		return sequence(startKept, auditBeforeStarting(lost))
	}

	// If no other partitions stay offline, a command can select whole topics instead of naming these.
	uncleanElections := rp.electBestReplicas(impact.needUnclean, !impact.othersStayOffline)

	startLost := startEmpty(lost...)
	if len(uncleanElections.actions) > 0 {
		// If an election fails, the empty broker is still the last in-sync replica, and erases the others' records.
		startLost = startLost.withTextAppended(" once the election has succeeded")
	}

	plan := sequence(
		rp.disableUnclean(topicsOf(impact.mayElectByAccident)),
		rp.electIntactReplicas(kept, lost, impact),
		uncleanElections,
		startLost,
	)
	plan.mayLoseRecords = slices.Concat(impact.withoutCopy, plan.mayLoseRecords)
	return plan
}

// electIntactReplicas returns step 2 of the plan, which is empty if there is nothing to do.
func (rp *remedyPlanner) electIntactReplicas(kept, lost []int32, impact diskLossImpact) Plan {
	switch {
	case len(kept) == 0 && impact.needsFailover:
		return moveController()
	case len(kept) == 0:
		return Plan{}
	case len(rp.view.Live()) == 0:
		return rp.startInOrderAndWait(kept, withIntactReplicasFirst(impact.canElectCleanly, kept, lost))
	default:
		return rp.startInOrderAndWait(kept, impact.canElectCleanly)
	}
}

// withIntactReplicasFirst returns a copy of partitions in which, for each one that has lost an in-sync
// replica, it is risky to start any broker before an intact one. That is so if no broker is up: the first
// becomes the controller and shrinks an ISR that is all down to one replica, which may be the lost one.
// Kafka: ReplicaStateMachine.startup.
func withIntactReplicasFirst(partitions []leaderlessPartition, kept, lost []int32) []leaderlessPartition {
	adjusted := slices.Clone(partitions)
	for i, p := range adjusted {
		if overlap(p.deadInSync, lost) {
			adjusted[i].riskyToStart = model.Without(kept, p.deadInSync)
		}
	}
	return adjusted
}

// cleanElectionMayFail reports whether a live in-sync replica has to be elected before one of the lost
// brokers starts, and the controller may lack the permission to write that partition's state znode.
// A simulation wouldn't reveal this, because its controller can write the znode.
func (rp *remedyPlanner) cleanElectionMayFail(lost []int32) bool {
	for _, p := range rp.leaderlessPartitions() {
		mustElectFirst := p.awaitsElection && overlap(p.deadInSync, lost)
		if mustElectFirst && rp.unverifiedStateWriters(p.TopicPartition) != nil {
			return true
		}
	}
	return false
}

// A diskLossImpact sorts the offline partitions by what they need when dead brokers start, some of
// them with empty disks. A partition is in at most one of the lists.
type diskLossImpact struct {
	// needsFailover is set if a partition has a live in-sync replica that the controller hasn't
	// elected, as well as an in-sync replica on a lost disk.
	needsFailover bool

	// canElectCleanly holds the partitions with an in-sync replica that starts with its data.
	canElectCleanly []leaderlessPartition

	// needUnclean holds the partitions whose starting in-sync replicas are all empty, but that have
	// another replica to elect. mustCompareLogs is set if one of them has several such replicas, and
	// the best can't be chosen until the brokers with data are up.
	needUnclean     []model.TopicPartition
	mustCompareLogs bool

	// withoutCopy holds the partitions whose starting in-sync replicas are all empty, and that have no
	// other replica to elect.
	withoutCopy []model.TopicPartition

	// othersStayOffline is set if a partition has no in-sync replica that is up or starting.
	// mayElectByAccident holds those for which a starting broker could trigger an unclean election.
	othersStayOffline  bool
	mayElectByAccident []model.TopicPartition
}

// assessDiskLoss works out what each offline partition needs if the brokers in kept and lost start.
func (rp *remedyPlanner) assessDiskLoss(kept, lost []int32) (impact diskLossImpact) {
	for _, p := range rp.leaderlessPartitions() {
		hasKeptInSync := overlap(p.deadInSync, kept)
		hasLostInSync := overlap(p.deadInSync, lost)
		hasKeptReplica := overlap(p.replicas, kept)

		switch {
		case p.awaitsElection: // an in-sync replica is already up
			if hasLostInSync {
				impact.needsFailover = true
			}

		case hasKeptInSync:
			impact.canElectCleanly = append(impact.canElectCleanly, p)

		case hasLostInSync && (hasKeptReplica || p.anyReplicaUp):
			impact.needUnclean = append(impact.needUnclean, p.TopicPartition)
			candidates := model.Without(p.replicas, lost)
			if hasKeptReplica && len(candidates) > 1 {
				impact.mustCompareLogs = true
			}

		case hasLostInSync:
			impact.withoutCopy = append(impact.withoutCopy, p.TopicPartition)

		default:
			impact.othersStayOffline = true
			if overlap(p.riskyToStart, kept) || overlap(p.riskyToStart, lost) {
				impact.mayElectByAccident = append(impact.mayElectByAccident, p.TopicPartition)
			}
		}
	}
	return impact
}
