package rules

import (
	"kstate/internal/util/text"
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

	disableUnclean := rp.disableUnclean(topicsOf(impact.riskUnclean))
	cleanElections := rp.electIntactReplicas(kept, impact)
	noOthersOffline := !impact.othersStayOffline
	uncleanElections := rp.electBestReplicas(impact.needUnclean, noOthersOffline)

	startLost := startEmpty(lost...)
	if uncleanElections.actions != nil {
		// If an election fails, the empty broker is still the last in-sync replica, and erases the others' records.
		startLost = startLost.withTextAppended(" once the election has succeeded")
	}

	unavoidableLoss := Plan{mayLoseRecords: impact.emptied} // has no steps
	return sequence(unavoidableLoss, disableUnclean, cleanElections, uncleanElections, startLost)
}

// electIntactReplicas returns step 2 of the plan, which is empty if there is nothing to do.
func (rp *remedyPlanner) electIntactReplicas(kept []int32, impact diskLossImpact) Plan {
	if len(kept) == 0 {
		if impact.needsFailover {
			return moveController()
		}
		return Plan{}
	}

	// startInOrder starts the brokers in stages, and waits for every stage but the last.
	stages, _ := planStartStages(kept, impact.intact)
	lastStage := stages[len(stages)-1]
	andWait := text.Pluralf(len(lastStage), " and wait until it is up", " and wait until they are up")
	return rp.startInOrder(kept, impact.intact).withTextAppended("%s", andWait)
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

	// intact holds the partitions with an in-sync replica that starts with its data.
	intact []leaderlessPartition

	// needUnclean holds the partitions whose starting in-sync replicas are all empty, but that have
	// another replica to elect. mustCompareLogs is set if one of them has several such replicas, and
	// the best can't be chosen until the brokers with data are up.
	needUnclean     []model.TopicPartition
	mustCompareLogs bool

	// emptied holds the partitions whose starting in-sync replicas are all empty, and that have no
	// other replica to elect.
	emptied []model.TopicPartition

	// othersStayOffline is set if a partition has no in-sync replica that is up or starting.
	// riskUnclean holds those for which a starting broker could trigger an unclean election.
	othersStayOffline bool
	riskUnclean       []model.TopicPartition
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
			// A starting controller shrinks an ISR that is all down to one replica, which may be the
			// lost one. So if no broker is up, an intact in-sync replica has to start first.
			// Kafka: ReplicaStateMachine.startup.
			if hasLostInSync && len(rp.view.Live()) == 0 {
				p.riskyToStart = model.Without(kept, p.deadInSync) // p is a copy; planStartStages starts these later
			}
			impact.intact = append(impact.intact, p)

		case hasLostInSync && (hasKeptReplica || p.anyReplicaUp):
			impact.needUnclean = append(impact.needUnclean, p.TopicPartition)
			candidates := model.Without(p.replicas, lost)
			if hasKeptReplica && len(candidates) > 1 {
				impact.mustCompareLogs = true
			}

		case hasLostInSync:
			impact.emptied = append(impact.emptied, p.TopicPartition)

		default:
			impact.othersStayOffline = true
			if overlap(p.riskyToStart, kept) || overlap(p.riskyToStart, lost) {
				impact.riskUnclean = append(impact.riskUnclean, p.TopicPartition)
			}
		}
	}
	return impact
}
