package rules

import (
	"fmt"
	"path"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for a broker that may be rejecting a partition because its log has a
// different topic ID than the controller's request. Kafka: ReplicaManager.hasConsistentTopicId.
//
// No request reveals the ID on a broker's disk, so the plans ask the operator to compare the IDs, and
// offer an alternative for each result:
//   - One log has another ID. It is left from an earlier topic with the same name, and must be removed.
//   - All logs agree, but ZooKeeper has another ID. That ID has changed, and must be restored.
//   - All IDs match. The cause lies elsewhere.
//
// withCondition puts an "if" before a whole alternative. An "if" that applies to only one step of a
// sequence is appended to that step's text.

// fixIgnoredRequest returns the plan for a leader that received the controller's request for tp but
// didn't act on it. The operator reads the leader's state-change.log, and then restarts the leader unless
// the topic IDs differ.
func (rp *remedyPlanner) fixIgnoredRequest(broker int32, tp model.TopicPartition) Plan {
	if !rp.hasTopicID(tp.Topic) {
		readLog := findCause(broker, "an outdated epoch or a log error", stateChangeLog)
		restart := rp.restart(broker).withTextAppended(" if it has logged either of those")
		return sequence(readLog, restart).withoutSimulation()
	}

	readLog := findCause(broker, "a changed topic id, an outdated epoch or a log error", stateChangeLog)
	compareIDs := rp.compareTopicIDs(rp.firstRejectedPartition(broker, tp))
	restart := rp.restart(broker).withTextAppended(" if the ids are the same")
	restartIfIDsMatch := sequence(readLog, compareIDs, restart).withoutSimulation()
	return firstThatApplies(restartIfIDsMatch, rp.restoreTopicIDIfChanged(tp.Topic))
}

// firstRejectedPartition returns the first partition of tp's topic for which the broker rejects requests,
// or tp if there is none. This makes the plans for all of the topic's partitions identical.
func (rp *remedyPlanner) firstRejectedPartition(broker int32, tp model.TopicPartition) model.TopicPartition {
	for _, rejection := range rp.answerOf(broker).Refusals {
		if rejection.Topic == tp.Topic && rp.znodes.IsCurrent(rejection.Observed) {
			return rejection.TopicPartition()
		}
	}
	return tp
}

// plansForUnservedLog returns the plans for a log that the broker has on disk but doesn't serve, probably
// because it belongs to an earlier topic.
func (rp *remedyPlanner) plansForUnservedLog(broker int32, tp model.TopicPartition, log state.Log) []Plan {
	partitions := rp.unservedPartitionsWith(broker, tp)
	moveLogs := rp.moveLogsIfOld(broker, partitions, rp.moveLogsStep(broker, partitions, log))
	if model.IsInternalTopic(tp.Topic) {
		return []Plan{moveLogs} // never suggest deleting one of Kafka's own topics
	}

	recreate := manualStep("delete the topic %s, which also removes the old log, and create it again", tp.Topic).
		withCondition(fmt.Sprintf("if %s was recreated and the new topic has no records yet", tp.Topic)).
		withSideEffect(finding.HarmsWrites, fmt.Sprintf("writes to %s will fail until it exists again", tp.Topic)).
		withLowerRank()
	return []Plan{moveLogs, recreate}
}

// unservedPartitionsWith returns the partitions to repair together with tp, so that a single restart covers
// them all. These are the topic's partitions that are assigned to the broker, and whose logs it has but
// doesn't serve. If there aren't several, it returns tp alone.
func (rp *remedyPlanner) unservedPartitionsWith(broker int32, tp model.TopicPartition) []model.TopicPartition {
	var unserved []model.TopicPartition
	for n, p := range rp.view.Topic(tp.Topic).Partitions() {
		other := model.TP(tp.Topic, n)
		log, found := rp.answers().Log(broker, other)
		if found && log.Unserved && slices.Contains(p.Assignment.Replicas, broker) {
			unserved = append(unserved, other)
		}
	}

	if len(unserved) <= 1 {
		return []model.TopicPartition{tp}
	}
	return unserved
}

// moveLogsStep returns a step that moves the partitions' logs out of the broker's log directory. If there
// is only one partition, log must be its log.
func (rp *remedyPlanner) moveLogsStep(broker int32, partitions []model.TopicPartition, log state.Log) Plan {
	if len(partitions) == 1 {
		logPath := path.Join(logDirPath(rp.answerOf(broker), log), partitions[0].String())
		return manualStartStep([]int32{broker},
			"stop broker %d, move %s out of its log directory, and start it again", broker, logPath)
	}
	return manualStartStep([]int32{broker},
		"stop broker %d, move %d folders (%s) out of its log directory, and start it again",
		broker, len(partitions), partitionDirNames(partitions))
}

// moveLogsIfOld returns a plan that checks whether the partitions' logs are from an earlier topic, and then
// takes moveStep. It has alternatives in case they aren't. All the partitions belong to one topic.
func (rp *remedyPlanner) moveLogsIfOld(broker int32, partitions []model.TopicPartition, moveStep Plan) Plan {
	first := partitions[0]
	if !rp.hasTopicID(first.Topic) {
		readLog := findCause(broker, "an old log or an error loading it", stateChangeLog)
		clearDeletion := clearUnfinishedDeletion().
			withCondition("if the controller's state-change.log shows the replica in ReplicaDeletionSuccessful")
		return firstThatApplies(sequence(readLog, moveStep), clearDeletion)
	}

	if len(partitions) == 1 {
		moveStep = moveStep.withTextAppended(", if that log is from an earlier topic")
	} else {
		moveStep = moveStep.withTextAppended(", if those logs are from an earlier topic")
	}
	readLog := findCause(broker, "an old log or a changed topic id", stateChangeLog)
	moveIfOld := sequence(readLog, rp.compareTopicIDs(first), moveStep)

	restoreID := rp.restoreTopicIDIfChanged(first.Topic)
	clearDeletion := clearUnfinishedDeletion().withCondition("if all topic ids are the same")
	return firstThatApplies(moveIfOld, restoreID, clearDeletion)
}

// compareTopicIDs returns a step that compares the topic ID in ZooKeeper with the IDs on the brokers' disks.
func (rp *remedyPlanner) compareTopicIDs(tp model.TopicPartition) Plan {
	replicas := slices.Sorted(slices.Values(rp.view.Assignment(tp).Replicas))
	return inspectionStep("compare the topic id in ZooKeeper, %s, with %s/partition.metadata on %s",
		rp.view.Topic(tp.Topic).ID, tp, model.NameBrokers(replicas))
}

// restoreTopicIDIfChanged returns the alternative for when ZooKeeper's ID is wrong and the logs are right.
func (rp *remedyPlanner) restoreTopicIDIfChanged(topic string) Plan {
	return rp.thenMoveController(rp.restoreTopicID(topic)).
		withoutSimulation().
		withCondition("if all replicas agree on a different topic id and you want to keep their records")
}

// clearUnfinishedDeletion returns a plan that moves the controller, in case it remembers an unfinished
// deletion of an earlier topic with the same name. A controller never notifies a broker about a
// replica that it considers deleted. Kafka: ZkReplicaStateMachine.doHandleStateChanges.
func clearUnfinishedDeletion() Plan {
	return moveController().
		withTextAppended(", because this one may consider the replica deleted").
		withoutSimulation(). // a simulated controller doesn't have that in-memory state
		withCaveat("if a topic was removed by hand, its brokers may ignore the new controller and reject writes " +
			"until they restart, so run kstate audit --ask-brokers afterwards")
}
