package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file plans the repair of a ZooKeeper that was restored from a backup. The znodes are then
// older than the brokers' in-memory state, so the repair rolls them forward in two stages:
//
//  1. startRollForward copies the brokers' leaders, ISRs and replica lists to the znodes, fences the
//     controller, and asks the operator to run the audit again.
//  2. If that audit finds repaired znodes, finishRollForward moves the controller and, if necessary,
//     restarts the brokers.
//
// The individual writes are in remedy_rollback_writes.go.

// startRollForward returns a plan that updates znodes restored from a backup to match the brokers'
// state. Restarting all brokers wouldn't be enough, because the restored ISRs may include replicas
// that are missing records.
func (rp *remedyPlanner) startRollForward(*finding.Finding) Plan {
	var writes []Plan
	for _, reported := range rp.reportsNewerThanZnodes() {
		if rp.isReportCredible(&reported) {
			writes = append(writes, rp.writeReportedState(&reported))
		} else {
			// The brokers' ISR already comes from the backup, so the real one is lost.
			writes = append(writes, rp.writeLargestLog(&reported))
		}
	}

	plan := sequence(
		inspectionStep("leave all brokers and the controller running, because the current state exists only in their memory"),
		series(writes, "write the brokers' view of the leader and ISR to the state znodes for %d partitions", len(writes)),
		rp.writeMovedReplicas(),
		rp.fenceController(),
		rp.createMissingTopics(),
		auditAgain().withTextAppended(", and follow its advice immediately"),
	)
	return plan.withCaveat("any state the controller has changed since the restore has the backup's ISR, " +
		"so compare that partition's logs with kstate why partition")
}

// reportsNewerThanZnodes returns the brokers' metadata for each partition whose restored znodes have
// yet to be repaired.
func (rp *remedyPlanner) reportsNewerThanZnodes() []state.ReportedPartition {
	outdated := slices.Clone(rp.rolledBackPartitions())

	// rolledBackPartitions goes mainly by the leader epoch, which an ISR change doesn't raise. So add the
	// partitions on which all brokers disagree with ZooKeeper although the epochs match.
	for _, reported := range rp.znodes.Disputes() {
		if reported.Missing {
			continue // the brokers don't know the partition
		}
		stored := rp.view.Leadership(reported.TopicPartition())
		if reported.Epoch == stored.LeaderEpoch && rp.isReportCredible(&reported) {
			outdated = append(outdated, reported)
		}
	}
	return outdated
}

// finishRollForward returns a plan that makes the brokers accept repaired znodes. Brokers ignore a
// state whose znode version is lower than their own, and no command can set the version, so the
// plan restarts them. Brokers before version 2.4 compare only the leader epoch and usually need no
// restart. Kafka: Partition.makeLeader.
func (rp *remedyPlanner) finishRollForward() Plan {
	hasMissingTopics := len(rp.topicsOnlyOnBrokers()) > 0 // topics that exist only on the brokers
	if rp.predatesKafka24() && !hasMissingTopics {
		return sequence(moveController(), auditAgain()).withoutSimulation()
	}

	var recreateTopics Plan
	if hasMissingTopics {
		recreateTopics = sequence(rp.fenceController(), rp.createMissingTopics())
	}
	restartAll := rp.restart(rp.view.Live()...).
		withTextAppended(" without waiting for them to be in sync, so that they accept the restored znodes")
	plan := sequence(recreateTopics, moveController(), restartAll).withoutSimulation()

	if repaired := rp.partitionsWithRepairedZnodes(); repaired != nil {
		plan = plan.withSideEffect(finding.HarmsWrites,
			"unavailable until their brokers have restarted: "+NamePartitions(repaired))
	}
	if hasMissingTopics {
		plan = plan.withSideEffect(finding.HarmsWrites,
			"the restored topics will be unavailable until their brokers have restarted")
	}
	return plan
}

// partitionsWithRepairedZnodes returns the partitions whose state znodes the first stage has repaired, but
// which the brokers may still ignore.
func (rp *remedyPlanner) partitionsWithRepairedZnodes() (partitions []model.TopicPartition) {
	for _, reported := range rp.znodes.Disputes() {
		if rp.hasRepairedStateZnode(&reported) {
			partitions = append(partitions, reported.TopicPartition())
		}
	}
	return partitions
}

// hasRepairedStateZnode reports whether the partition's state znode shows the traces of a repair: a higher
// leader epoch than the brokers report, and either a fenced controller or a lower version than they expect.
func (rp *remedyPlanner) hasRepairedStateZnode(reported *state.ReportedPartition) bool {
	stored := rp.view.Leadership(reported.TopicPartition())
	leaderEpochRaised := reported.Epoch != state.Unknown && stored.LeaderEpoch > reported.Epoch

	// fenceController adds electionsSinceBackup to the controller epoch, far more than real elections do.
	controllerFenced := rp.view.Epoch-stored.ControllerEpoch >= electionsSinceBackup

	// Kafka writes the znode whenever it raises the leader epoch by one, so the brokers expect a version
	// of at least the number of those raises. An earlier remedy may also have added safeLeaderEpoch (a
	// million) in a single write, which mustn't count.
	raisesByKafka := reported.Epoch % safeLeaderEpoch
	znodeVersion := stored.PartitionEpoch

	return leaderEpochRaised && (controllerFenced || znodeVersion < raisesByKafka)
}
