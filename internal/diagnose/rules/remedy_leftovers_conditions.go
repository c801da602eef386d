package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// A partition that has logs but no state znode has either lost only its state, or its topic was recreated
// and the logs belong to the earlier topic. The remedy for one case does harm in the other (see
// remedy_leftovers.go). This file adds the conditions that tell the cases apart, usually by comparing
// the topic ID in a broker's log directory with the one in ZooKeeper.

// withLostStatesCheck makes p, a plan that restores all missing state znodes, apply only if the topics
// weren't recreated. This matters because p restarts brokers, and any broker that is still serving an
// earlier topic would stop serving it. If there are topic IDs to compare and p has no alternative, it
// is given one for the other outcome of the check.
func (rp *remedyPlanner) withLostStatesCheck(p Plan) Plan {
	topicsWithID := slices.DeleteFunc(topicsOf(rp.statelessPartitions()), func(topic string) bool {
		return rp.view.Topic(topic).ID.IsZero()
	})
	if len(topicsWithID) == 0 {
		return rp.ifLogsExist(p, rp.statelessPartitions()...)
	}

	// Spell out the check for the first topic, and only name the others.
	ofFirstTopic := rp.statelessPartitionsOf(topicsWithID[0])
	checked := rp.ifOnlyStateWasLost(p, ofFirstTopic[0])
	if otherTopics := topicsWithID[1:]; len(otherTopics) > 0 {
		checked.condition += ", and likewise for " + text.FirstOf(otherTopics, ShortListLen, ", ")
	}

	if checked.Else != nil {
		return checked
	}
	return firstThatApplies(checked, rp.removeEarlierLogs(ofFirstTopic).withoutSimulation())
}

// ifOnlyStateWasLost makes p apply only if tp's logs belong to the present topic. Before Kafka 2.8 there
// are no topic IDs, so the brokers can't tell the topics apart either, and any logs will do.
func (rp *remedyPlanner) ifOnlyStateWasLost(p Plan, tp model.TopicPartition) Plan {
	id := rp.view.Topic(tp.Topic).ID
	if id.IsZero() {
		return rp.ifLogsExist(p, tp)
	}
	return p.withCondition(fmt.Sprintf("if %s has topic id %s (only the state was lost)", rp.topicIDFile(tp), id))
}

// asRemovalOfEarlierTopic completes p, a plan that removes the logs of one topic's partitions. The
// result warns that all their records are lost, and applies only if the logs are from an earlier topic.
func (rp *remedyPlanner) asRemovalOfEarlierTopic(p Plan, partitions []model.TopicPartition) Plan {
	topic := rp.view.Topic(partitions[0].Topic)
	warning := fmt.Sprintf("all records in %s will be lost, including any written since it was recreated", topic.Name)
	condition := fmt.Sprintf("if %s has a topic id other than %s (the topic was removed by hand and recreated)",
		rp.topicIDFile(partitions[0]), topic.ID)

	p.mayLoseRecords = partitions
	return p.withSideEffect(finding.LosesAll, warning).withCondition(condition)
}

// ifLogsExist makes p apply only if the brokers have logs for the given partitions. These
// partitions have no state znode and may simply be new. If any of them is known to have existed
// before, it returns p unchanged.
func (rp *remedyPlanner) ifLogsExist(p Plan, partitions ...model.TopicPartition) Plan {
	existedBefore := func(tp model.TopicPartition) bool { return !rp.mayBeUninitialized(tp) }
	if len(partitions) == 0 || slices.ContainsFunc(partitions, existedBefore) {
		return p
	}
	return p.withCondition("if the brokers have logs for " + text.FirstOf(topicsOf(partitions), ShortListLen, ", "))
}

// topicIDFile says where the brokers store the topic ID of tp's logs, as in
// "orders-0/partition.metadata on broker 1".
func (rp *remedyPlanner) topicIDFile(tp model.TopicPartition) string {
	return fmt.Sprintf("%s/partition.metadata on %s", tp, model.NameBrokers(rp.liveReplicas(tp)))
}
