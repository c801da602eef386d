package rules

import (
	"fmt"
	"path"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// repairLogDir returns the plan for a broker with a failed log directory. Restarting without the
// directory's data is dangerous if the broker is a partition's last in-sync replica. The broker
// would lead with an empty log, and the other replicas would truncate all their records.
func (rp *remedyPlanner) repairLogDir(id int32) Plan {
	find := findCause(id, "a failed or full disk, its permissions, or too many open files", serverLog)
	if rp.hasUnlocatedDirFailure(id) && !rp.answers().Informative() {
		find = sequence(askBrokers("query the brokers to find out which directory has failed"), find)
	}
	fixAndRestart := func(how string) Plan {
		return sequence(find, repairDir(id, how), rp.restart(id)).
			withCaveat("if the broker has only run out of disk space or open files, " +
				"the directory is intact, so add space or raise the limit")
	}
	ifDataSaved := fixAndRestart("repair").
		withCondition("if the directory's data can be saved", factsAbout(finding.FactDirKept, id)...)

	// Without the partition states, there is no telling whether the data can be given up.
	if missing := rp.known.Unread().CheckFacts(state.States); missing != nil {
		return ifDataSaved.withCaveat("do not restart it without that data, which may be the last in-sync copy: " +
			missing.Error())
	}

	atRisk := rp.lastInSyncOnFailedDir(id)
	if atRisk == nil {
		return fixAndRestart("repair or replace")
	}
	ifDataLost := rp.giveUpLogDir(id, atRisk).withCondition("if its data is lost", factsAbout(finding.FactDirLost, id)...)
	return firstThatApplies(ifDataSaved, ifDataLost)
}

// repairItsLogDir calls repairLogDir for the finding's broker.
func repairItsLogDir(rp *remedyPlanner, f *finding.Finding) Plan { return rp.repairLogDir(*f.Broker) }

// lastInSyncOnFailedDir returns the replicated partitions whose last in-sync replica is in the
// broker's failed log directory. If it is unknown which replicas were in that directory, all of the
// broker's replicas are considered.
func (rp *remedyPlanner) lastInSyncOnFailedDir(id int32) (list []model.TopicPartition) {
	contentsUnknown := rp.view.OnOfflineDirs(id) == 0
	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		otherIsOnline := slices.ContainsFunc(p.ISR(), func(other int32) bool {
			return other != id && rp.view.IsReplicaOnline(other, tp, false)
		})
		isLastInSync := slices.Contains(p.ISR(), id) && !otherIsOnline
		mayHaveFailed := rp.view.OnOfflineDir(id, tp) || contentsUnknown
		if isLastInSync && mayHaveFailed && len(model.Distinct(p.Assignment.Replicas)) > 1 {
			list = append(list, tp)
		}
	}
	return list
}

// giveUpLogDir returns a plan that restarts the broker without its failed log directory. The broker is the
// last in-sync replica of the given partitions, so the plan elects other leaders for them first.
func (rp *remedyPlanner) giveUpLogDir(id int32, atRisk []model.TopicPartition) Plan {
	names := NamePartitions(atRisk)

	// kstate can give a command for the elections only if every partition is known to be in the
	// failed directory and has another replica online.
	needsManualElection := func(tp model.TopicPartition) bool {
		return !rp.view.OnOfflineDir(id, tp) || len(rp.onlineReplicas(tp)) == 0
	}
	var elect Plan
	if slices.ContainsFunc(atRisk, needsManualElection) {
		elect = manualStep("bring up other replicas of %s, and run an unclean election for any partition with no leader", names)
	} else {
		noOthersOffline := len(atRisk) == rp.view.OfflinePartitionCount
		elect = rp.electBest(atRisk, noOthersOffline)
	}
	elect.loses = atRisk

	return sequence(elect, dropDir(id), rp.restart(id)).
		withSideEffect(finding.LosesRecords,
			fmt.Sprintf("records from %s that only broker %d had will be lost", names, id)).
		withCaveat(fmt.Sprintf("follow this order: if broker %d is restarted first, "+
			"it will lead with an empty log and ALL records will be lost", id))
}

// failedDirCaveat returns a caveat that p may be offline because of a failed log directory. That is
// the usual reason why a partition has no leader even though a broker in its ISR is live. It
// returns "" if p isn't in that state or the brokers have already been queried.
func (rp *remedyPlanner) failedDirCaveat(p *model.Partition) string {
	if rp.answers().Informative() || p.Leadership == nil {
		return ""
	}
	if p.Leader() == model.NoLeader && slices.ContainsFunc(p.ISR(), rp.view.IsLive) {
		return "this won't help if a log directory has failed (pass --ask-brokers)"
	}
	return ""
}

// strayLogRemedies returns the plans for a stray log, one that isn't assigned to the broker that has it.
// It proposes removing the log unless it may be the only copy or its broker may just have the wrong ID.
func (rp *remedyPlanner) strayLogRemedies(f *finding.Finding) []Plan {
	id := *f.Broker
	tp := partitionOf(f)

	if p := rp.view.Partition(tp); p != nil {
		mayHaveWrongID := rp.view.Hosts(id) == 0 && overlap(rp.downBefore(id), rp.view.Assignment(tp).Replicas)
		if mayHaveWrongID {
			return rp.restoreID(id)
		}
		if !p.IsOnline() {
			return []Plan{manualStep("keep this log until its partition has a leader again, because it may be the only copy")}
		}
	}

	logPath := path.Join(f.Dir, f.Partition)
	remove := manualStartStep([]int32{id}, "stop broker %d, remove %s, and start it again", id, logPath)
	return []Plan{remove.withCondition("if nobody needs its records")}
}

// logPath returns the path of a partition's log on the given broker.
func (rp *remedyPlanner) logPath(id int32, tp model.TopicPartition, log state.Log) string {
	return path.Join(dirOf(rp.answer(id), log), tp.String())
}
