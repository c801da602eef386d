package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for a broker that may be rejecting a partition because its log has a
// different topic ID than the controller's request. Either the log belongs to an earlier topic with the
// same name, or the ID in ZooKeeper has changed. No request reveals the ID on a broker's disk, so
// the plans ask the operator to compare the IDs and offer an alternative (Plan.Else) for each result.
// Kafka: ReplicaManager.hasConsistentTopicId.

// compareTopicIDs returns a step that compares the topic ID in ZooKeeper with the IDs on the brokers' disks.
// This distinguishes a log left by an earlier topic from an ID that has changed in ZooKeeper.
func (rp *remedyPlanner) compareTopicIDs(tp model.TopicPartition) Plan {
	replicas := slices.Sorted(slices.Values(rp.view.Assignment(tp).Replicas))
	return inspectionStep("compare the topic id in ZooKeeper, %s, with %s/partition.metadata on %s",
		rp.view.Topic(tp.Topic).ID, tp, model.NameBrokers(replicas))
}

// orRestoreTopicID adds an alternative to p that restores the topic ID in ZooKeeper, in case
// ZooKeeper is wrong and the logs are right.
func (rp *remedyPlanner) orRestoreTopicID(p Plan, topic string) Plan {
	restore := rp.thenMoveController(rp.restoreTopicID(topic)).withoutSimulation()
	p.Else = new(restore.withCondition("if all replicas agree on a different topic id and you want to keep their records"))
	return p
}

// fixIgnoredRequest returns the plan for a leader that received the controller's request for tp but
// didn't act on it.
func (rp *remedyPlanner) fixIgnoredRequest(id int32, tp model.TopicPartition) Plan {
	if !rp.hasTopicID(tp.Topic) {
		restart := rp.restart(id).withTextAppended(" if it has logged either of those")
		return sequence(findCause(id, "an outdated epoch or a log error", stateChangeLog), restart).withoutSimulation()
	}

	plan := sequence(
		findCause(id, "a changed topic id, an outdated epoch or a log error", stateChangeLog),
		rp.compareTopicIDs(rp.firstRefused(id, tp)),
		rp.restart(id).withTextAppended(" if the ids are the same"),
	)
	return rp.orRestoreTopicID(plan.withoutSimulation(), tp.Topic)
}

// removeOldLog returns the plans for a log that the broker has on disk but doesn't serve, probably
// because it belongs to an earlier topic. A single restart covers all of the broker's unserved logs
// for that topic.
func (rp *remedyPlanner) removeOldLog(id int32, tp model.TopicPartition, log state.Log) []Plan {
	folders := rp.logPath(id, tp, log)
	theLogIs := "that log is"
	if unserved := rp.unservedLogs(id, tp.Topic); len(unserved) > 1 {
		folders = fmt.Sprintf("%d folders (%s)", len(unserved), folderNames(unserved))
		theLogIs = "those logs are"
		tp = unserved[0] // so that all of these partitions get the same plan
	}
	moveLogs := manualStartStep([]int32{id},
		"stop broker %d, move %s out of its log directory, and start it again", id, folders)

	var plan Plan
	if rp.hasTopicID(tp.Topic) {
		// The comparison has three possible results: the log is old, ZooKeeper is wrong, or the IDs match.
		plan = sequence(
			findCause(id, "an old log or a changed topic id", stateChangeLog),
			rp.compareTopicIDs(tp),
			moveLogs.withTextAppended(", if %s from an earlier topic", theLogIs),
		)
		plan = rp.orRestoreTopicID(plan, tp.Topic)
		plan.Else.Else = new(forgetEarlierTopic().withCondition("if all topic ids are the same"))
	} else {
		plan = sequence(findCause(id, "an old log or an error loading it", stateChangeLog), moveLogs)
		plan.Else = new(forgetEarlierTopic().
			withCondition("if the controller's state-change.log shows the replica in ReplicaDeletionSuccessful"))
	}

	// As a fallback, offer to recreate the topic, unless it is one of Kafka's own.
	if model.IsInternalTopic(tp.Topic) {
		return []Plan{plan}
	}
	recreate := manualStep("delete the topic %s, which also removes the old log, and create it again", tp.Topic).
		withCondition(fmt.Sprintf("if %s was recreated and the new topic has no records yet", tp.Topic)).
		withSideEffect(finding.HarmsWrites, "writes to "+tp.Topic+" will fail until it exists again").
		withLowerRank()
	return []Plan{plan, recreate}
}

// forgetEarlierTopic returns a plan that moves the controller, in case it remembers an unfinished
// deletion of an earlier topic with the same name. A controller never notifies a broker about a
// replica that it considers deleted. The plan isn't simulated, because a simulated controller
// doesn't have that in-memory state. Kafka: ZkReplicaStateMachine.doHandleStateChanges.
func forgetEarlierTopic() Plan {
	plan := moveController().withTextAppended(", because this one may consider the replica deleted").withoutSimulation()
	return plan.withCaveat("if a topic was removed by hand, its brokers may ignore the new controller and reject writes " +
		"until they restart, so run kstate audit --ask-brokers afterwards")
}

// unservedLogs returns the partitions of topic for which the broker has a log that it isn't
// serving. It includes only partitions that are assigned to the broker.
func (rp *remedyPlanner) unservedLogs(id int32, topic string) (partitions []model.TopicPartition) {
	for n, p := range rp.view.Topic(topic).Partitions() {
		tp := model.TP(topic, n)
		log, found := rp.answers().Log(id, tp)
		if found && log.Unserved && slices.Contains(p.Assignment.Replicas, id) {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// firstRefused returns the first partition of tp's topic for which the broker rejects requests, or tp
// if there is none. Choosing one partition per topic makes the plans for all of the topic's
// partitions identical.
func (rp *remedyPlanner) firstRefused(id int32, tp model.TopicPartition) model.TopicPartition {
	for _, refusal := range rp.answer(id).Refusals {
		if refusal.Topic == tp.Topic && rp.znodes.IsCurrent(refusal.Observed) {
			return refusal.TopicPartition()
		}
	}
	return tp
}
