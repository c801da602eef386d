package rules

import (
	"fmt"
	"path"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for a broker's failed log directory, and for stray logs.
//
// Restarting a broker without a failed directory's data is dangerous if the broker is a partition's last
// in-sync replica. It would lead with an empty log, and the other replicas would truncate all their records.

// planForFailedDir returns the plan for a broker with a failed log directory. It offers to replace the
// directory only if no partition's last in-sync replica may be there.
func (rp *remedyPlanner) planForFailedDir(id int32) Plan {
	ifDataSaved := rp.diagnoseRepairAndRestart(id, repairDir(id, "repair")).
		withCondition("if the directory's data can be saved", factsAbout(finding.FactDirKept, id)...)

	// If the partition states couldn't be read, there is no telling whether the data can be given up.
	if statesUnread := rp.coverage.Unread().CheckFacts(state.States); statesUnread != nil {
		return ifDataSaved.withCaveat(
			"do not restart it without that data, which may be the last in-sync copy: " + statesUnread.Error())
	}

	atRisk := rp.lastInSyncOnFailedDir(id)
	if len(atRisk) == 0 {
		return rp.diagnoseRepairAndRestart(id, repairDir(id, "repair or replace"))
	}
	ifDataLost := rp.giveUpLogDir(id, atRisk).
		withCondition("if its data is lost", factsAbout(finding.FactDirLost, id)...)
	return firstThatApplies(ifDataSaved, ifDataLost)
}

// diagnoseRepairAndRestart returns a plan that finds out why the broker's log directory has failed, carries
// out repair, and restarts the broker.
func (rp *remedyPlanner) diagnoseRepairAndRestart(id int32, repair Plan) Plan {
	var identifyDir Plan
	if rp.hasUnidentifiedFailedDir(id) && !rp.answers().Informative() {
		identifyDir = askBrokers("query the brokers to find out which directory has failed")
	}
	diagnose := findCause(id, "a failed or full disk, its permissions, or too many open files", serverLog)

	return sequence(identifyDir, diagnose, repair, rp.restart(id)).
		withCaveat("if the broker has only run out of disk space or open files, " +
			"the directory is intact, so add space or raise the limit")
}

// lastInSyncOnFailedDir returns the replicated partitions whose last in-sync replica is in the
// broker's failed log directory. If it is unknown which replicas were in that directory, all of the
// broker's replicas are considered.
func (rp *remedyPlanner) lastInSyncOnFailedDir(id int32) (partitions []model.TopicPartition) {
	failedReplicasUnknown := rp.view.OnOfflineDirs(id) == 0

	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		otherIsOnline := slices.ContainsFunc(p.ISR(), func(other int32) bool {
			return other != id && rp.hasReplicaOnline(other, tp)
		})
		isLastInSync := slices.Contains(p.ISR(), id) && !otherIsOnline
		mayHaveFailed := failedReplicasUnknown || rp.view.OnOfflineDir(id, tp)
		if isLastInSync && mayHaveFailed && len(model.Distinct(p.Assignment.Replicas)) > 1 {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// giveUpLogDir returns a plan that restarts the broker without its failed log directory. The broker is the
// last in-sync replica of the partitions in atRisk, so the plan elects other leaders for them first.
func (rp *remedyPlanner) giveUpLogDir(id int32, atRisk []model.TopicPartition) Plan {
	loss := fmt.Sprintf("records from %s that only broker %d had will be lost", NamePartitions(atRisk), id)
	caveat := fmt.Sprintf("follow this order: if broker %d is restarted first, "+
		"it will lead with an empty log and ALL records will be lost", id)

	// Whichever replicas win, every partition may lose records, not only those that the elections list.
	elect := rp.electAwayFromFailedDir(id, atRisk)
	elect.mayLoseRecords = atRisk
	return sequence(elect, dropDir(id), rp.restart(id)).withSideEffect(finding.LosesRecords, loss).withCaveat(caveat)
}

// electAwayFromFailedDir returns a plan that runs unclean elections for the partitions in atRisk. It has
// commands only if each of them is known to be in the broker's failed directory and has another replica online.
func (rp *remedyPlanner) electAwayFromFailedDir(id int32, atRisk []model.TopicPartition) Plan {
	for _, tp := range atRisk {
		if !rp.view.OnOfflineDir(id, tp) || len(rp.onlineReplicas(tp)) == 0 {
			return manualStep(
				"bring up other replicas of %s, and run an unclean election for any partition with no leader",
				NamePartitions(atRisk))
		}
	}

	// If no other partitions are offline, a command can select whole topics instead of naming these.
	noOthersOffline := len(atRisk) == rp.view.OfflinePartitionCount
	return rp.electBestReplicas(atRisk, noOthersOffline)
}

// strayLogRemedies returns the plans for a stray log, one that isn't assigned to the broker that has it.
// It proposes removing the log unless it may be the only copy or its broker may just have the wrong ID.
func (rp *remedyPlanner) strayLogRemedies(f *finding.Finding) []Plan {
	id := *f.Broker
	tp := partitionOf(f)

	if p := rp.view.Partition(tp); p != nil {
		// A broker with no assigned replicas may be one of tp's dead brokers, restarted under a new ID.
		hasNoReplicas := rp.view.Hosts(id) == 0
		if hasNoReplicas && overlap(rp.downBeforeNewcomer(id), rp.view.Assignment(tp).Replicas) {
			return rp.plansToRestoreID(id)
		}
		if !p.IsOnline() {
			return []Plan{manualStep("keep this log until its partition has a leader again, because it may be the only copy")}
		}
	}

	strayPath := path.Join(f.Dir, f.Partition)
	remove := manualStartStep([]int32{id}, "stop broker %d, remove %s, and start it again", id, strayPath)
	return []Plan{remove.withCondition("if nobody needs its records")}
}
