package rules

import (
	"fmt"
	"path"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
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

// fixIgnoredRequest returns the plan for a leader that received the controller's request for tp but
// didn't act on it.
func (rp *remedyPlanner) fixIgnoredRequest(broker int32, tp model.TopicPartition) Plan {
	if !rp.hasTopicID(tp.Topic) {
		return sequence(
			findCause(broker, "an outdated epoch or a log error", stateChangeLog),
			rp.restart(broker).withTextAppended(" if it has logged either of those"),
		).withoutSimulation()
	}

	restart := sequence(
		findCause(broker, "a changed topic id, an outdated epoch or a log error", stateChangeLog),
		rp.compareTopicIDs(rp.firstRejectedPartition(broker, tp)),
		rp.restart(broker).withTextAppended(" if the ids are the same"),
	).withoutSimulation()
	return firstThatApplies(restart, rp.restoreTopicIDIfChanged(tp.Topic))
}

// firstRejectedPartition returns the first partition of tp's topic for which the broker rejects requests,
// or tp if there is none. This makes the plans for all of the topic's partitions identical.
func (rp *remedyPlanner) firstRejectedPartition(broker int32, tp model.TopicPartition) model.TopicPartition {
	for _, rejection := range rp.answer(broker).Refusals {
		if rejection.Topic == tp.Topic && rp.znodes.IsCurrent(rejection.Observed) {
			return rejection.TopicPartition()
		}
	}
	return tp
}

// removeOldLog returns the plans for a log that the broker has on disk but doesn't serve, probably
// because it belongs to an earlier topic.
func (rp *remedyPlanner) removeOldLog(broker int32, tp model.TopicPartition, log state.Log) []Plan {
	moveLogs := rp.moveUnservedLogs(broker, rp.groupUnservedLogs(broker, tp, log))
	if model.IsInternalTopic(tp.Topic) {
		return []Plan{moveLogs} // never suggest deleting one of Kafka's own topics
	}

	recreate := manualStep("delete the topic %s, which also removes the old log, and create it again", tp.Topic).
		withCondition(fmt.Sprintf("if %s was recreated and the new topic has no records yet", tp.Topic)).
		withSideEffect(finding.HarmsWrites, fmt.Sprintf("writes to %s will fail until it exists again", tp.Topic)).
		withLowerRank()
	return []Plan{moveLogs, recreate}
}

// An unservedLogGroup describes the logs of one topic that a broker has on disk but doesn't serve. They
// all get the same plan, so that a single restart covers them.
type unservedLogGroup struct {
	first   model.TopicPartition
	count   int
	folders string // the path of the only log, or a list such as "2 folders (orders-0, orders-1)"
}

// groupUnservedLogs returns the group to which log, the broker's unserved log for tp, belongs. Only
// partitions that are assigned to the broker are added to it.
func (rp *remedyPlanner) groupUnservedLogs(broker int32, tp model.TopicPartition, log state.Log) unservedLogGroup {
	var unserved []model.TopicPartition
	for n, p := range rp.view.Topic(tp.Topic).Partitions() {
		other := model.TP(tp.Topic, n)
		otherLog, found := rp.answers().Log(broker, other)
		if found && otherLog.Unserved && slices.Contains(p.Assignment.Replicas, broker) {
			unserved = append(unserved, other)
		}
	}

	if len(unserved) <= 1 {
		return unservedLogGroup{first: tp, count: 1, folders: rp.logPath(broker, tp, log)}
	}
	return unservedLogGroup{
		first:   unserved[0],
		count:   len(unserved),
		folders: fmt.Sprintf("%d folders (%s)", len(unserved), partitionDirNames(unserved)),
	}
}

// logPath returns the path of a partition's log on the given broker.
func (rp *remedyPlanner) logPath(id int32, tp model.TopicPartition, log state.Log) string {
	return path.Join(logDirPath(rp.answer(id), log), tp.String())
}

// moveUnservedLogs returns a plan that moves the logs out of the broker's log directory, with
// alternatives in case they turn out not to be from an earlier topic.
func (rp *remedyPlanner) moveUnservedLogs(broker int32, logs unservedLogGroup) Plan {
	topic := logs.first.Topic
	move := manualStartStep([]int32{broker},
		"stop broker %d, move %s out of its log directory, and start it again", broker, logs.folders)

	if !rp.hasTopicID(topic) {
		return firstThatApplies(
			sequence(findCause(broker, "an old log or an error loading it", stateChangeLog), move),
			clearUnfinishedDeletion().
				withCondition("if the controller's state-change.log shows the replica in ReplicaDeletionSuccessful"),
		)
	}

	ifOld := text.Pluralf(logs.count, "if that log is from an earlier topic", "if those logs are from an earlier topic")
	moveIfOld := sequence(
		findCause(broker, "an old log or a changed topic id", stateChangeLog),
		rp.compareTopicIDs(logs.first),
		move.withTextAppended(", %s", ifOld),
	)
	return firstThatApplies(
		moveIfOld,
		rp.restoreTopicIDIfChanged(topic),
		clearUnfinishedDeletion().withCondition("if all topic ids are the same"),
	)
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
