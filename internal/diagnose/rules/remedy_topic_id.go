package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A broker refuses a partition if its log has another topic id than the controller's request. Either the log is of an
// earlier topic with that name, or the id in ZooKeeper has changed. No request shows the id on a broker's disk.
// Kafka: ReplicaManager.hasConsistentTopicId.

// compareTopicIDs is the look that tells an old log from a changed id.
func (adv *adviser) compareTopicIDs(tp model.TopicPartition) Plan {
	return look("compare the topic id in ZooKeeper, %s, with %s/partition.metadata on %s",
		adv.view.Topic(tp.Topic).ID, tp, brokers(slices.Sorted(slices.Values(adv.view.Assignment(tp).Replicas))))
}

// orRestoreTopicID adds the case that ZooKeeper is wrong, and the logs are right.
func (adv *adviser) orRestoreTopicID(p Plan, topic string) Plan {
	restore := adv.thenReread(adv.restoreTopicID(topic)).withoutTrial()
	p.Else = new(restore.when("if all replicas agree on a different topic id and you want to keep their records"))
	return p
}

// applyRequest is for a leader that has got the controller's request, and has not acted on it.
func (adv *adviser) applyRequest(id int32, tp model.TopicPartition) Plan {
	if !adv.hasTopicID(tp.Topic) {
		return then(findCause(id, "an outdated epoch or a log error", stateChangeLog), adv.restart(id)).withoutTrial()
	}
	plan := then(findCause(id, "a changed topic id, an outdated epoch or a log error", stateChangeLog),
		adv.compareTopicIDs(adv.firstRefused(id, tp)), adv.restart(id).adding(" if the ids are the same"))
	return adv.orRestoreTopicID(plan.withoutTrial(), tp.Topic)
}

// removeOldLog has the plans for such a log. One restart serves all that the broker has of the topic.
func (adv *adviser) removeOldLog(id int32, tp model.TopicPartition, log state.Log) []Plan {
	folders := adv.logPath(id, tp, log)
	theLogIs := "that log is"
	if all := adv.unservedLogs(id, tp.Topic); len(all) > 1 {
		folders = fmt.Sprintf("%d folders (%s)", len(all), folderNames(all))
		tp = all[0]
		theLogIs = "those logs are"
	}
	move := startByHand([]int32{id}, "stop broker %d, move %s out of its log directory, and start it again", id, folders)
	var plan Plan
	if adv.hasTopicID(tp.Topic) {
		plan = then(findCause(id, "an old log or a changed topic id", stateChangeLog), adv.compareTopicIDs(tp),
			move.adding(", if %s from an earlier topic", theLogIs))
		plan = adv.orRestoreTopicID(plan, tp.Topic)
		plan.Else.Else = new(forgetEarlierTopic().when("if all topic ids are the same"))
	} else {
		plan = then(findCause(id, "an old log or an error loading it", stateChangeLog), move)
		plan.Else = new(forgetEarlierTopic().when("if the controller's state-change.log shows the replica in ReplicaDeletionSuccessful"))
	}
	if model.IsInternalTopic(tp.Topic) {
		return []Plan{plan}
	}
	recreate := byHand("delete the topic %s, which also removes the old log, and create it again", tp.Topic).
		when(fmt.Sprintf("if %s was recreated and the new topic has no records yet", tp.Topic)).asRetreat()
	return []Plan{plan, recreate}
}

// forgetEarlierTopic is for a controller that remembers an unfinished deletion of an earlier topic with the same name.
// It never tells a broker about a replica that it considers deleted. No copy has that memory.
// Kafka: ZkReplicaStateMachine.doHandleStateChanges.
func forgetEarlierTopic() Plan {
	return moveController().adding(", because this one may consider the replica deleted").withoutTrial().
		noting("if a topic was removed by hand, its brokers may ignore the new controller and reject writes until they restart, so run kstate audit --ask-brokers afterwards")
}

// unservedLogs lists the replicas of a topic whose logs a broker has, and does not serve.
func (adv *adviser) unservedLogs(id int32, topic string) (list []model.TopicPartition) {
	for n, p := range adv.view.Topic(topic).Partitions() {
		tp := model.TP(topic, n)
		if log, found := adv.answers().Log(id, tp); found && log.Unserved && slices.Contains(p.Assignment.Replicas, id) {
			list = append(list, tp)
		}
	}
	return list
}

// firstRefused stands for all partitions of a topic that a broker refuses, so that their plans are equal.
func (adv *adviser) firstRefused(id int32, like model.TopicPartition) model.TopicPartition {
	for _, refusal := range adv.answer(id).Refusals {
		if refusal.Topic == like.Topic && adv.znodes.Holds(refusal.Observed) {
			return refusal.TopicPartition()
		}
	}
	return like
}
