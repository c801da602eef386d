package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for a topic whose znodes were removed by hand while its brokers kept
// their logs. Its partitions are "stateless": they have no state znode. The method leftoverData
// guesses the cause, which is one of two:
//   - Only the state was lost (state.LostState). The logs are good, and the state must be restored.
//   - The topic was recreated (state.EarlierTopic). The logs belong to the earlier topic and must go.
//
// The znodes only suggest which it is, and the remedy for one case does harm in the other. So the
// plans begin with how to tell them apart, usually by comparing the topic ID in a broker's log
// directory with the one in ZooKeeper. Each method named if* returns a copy of a plan with such a condition.

// statelessPartitionRemedies returns the plans for a partition that has logs but no state znode. If the
// partition may just be new, the plans start by checking that the logs really exist.
func (rp *remedyPlanner) statelessPartitionRemedies(tp model.TopicPartition) []Plan {
	plans := rp.repairByLikelyCause(tp)
	if !rp.mayBeUninitialized(tp) {
		return plans
	}

	_, isRecreated := rp.znodes.RecreatedTopic(tp.Topic)
	brokersResponded := rp.answers().Informative()
	switch {
	case isRecreated && !brokersResponded:
		query := askBrokers("query the brokers to see whether they still have the earlier topic " + tp.Topic).
			withCaveat("if they do, waiting will not help, " +
				"and moving the controller without restarting them can stop all writes to it")
		return []Plan{query}

	case rp.leftoverData(tp) == state.EarlierTopic:
		// The first plan's condition already makes the operator look at the logs.
		first := plans[0].
			withCaveat("if there are no such logs, controller.log will show why the states were not written")
		return append([]Plan{first}, plans[1:]...)

	default:
		check := inspectionStep("check whether the brokers have logs for %s (--ask-brokers). "+
			"If not, controller.log will show why its states were not written", tp.Topic)
		return append([]Plan{check}, plans...)
	}
}

// repairByLikelyCause returns at least one plan for tp and its topic's other stateless partitions. The
// more likely cause comes first, and only that one can be reproduced in a simulation.
func (rp *remedyPlanner) repairByLikelyCause(tp model.TopicPartition) []Plan {
	partitions := rp.statelessPartitionsOf(tp.Topic)
	if !slices.Contains(partitions, tp) {
		partitions = []model.TopicPartition{tp}
	}
	if rp.leftoverData(tp) == state.LostState {
		return rp.repairLostState(partitions)
	}
	return rp.repairRecreatedTopic(partitions)
}

// repairLostState returns two plans that write the state znodes of one topic's partitions again. A new
// controller writes them in the first, and the operator in the second.
func (rp *remedyPlanner) repairLostState(partitions []model.TopicPartition) []Plan {
	byController := rp.recreateStateZnodes()
	byHand := rp.withUnknownISRWarning(rp.rewriteStateZnodes(partitions...), partitions)
	return []Plan{rp.ifStatesWereLost(byController), rp.ifSameTopicID(byHand, partitions[0])}
}

// repairRecreatedTopic returns plans that remove the old logs of one topic's partitions, either by hand
// or by deleting the topic and creating it again. If the topic IDs turn out to match, each plan restores
// the state instead.
func (rp *remedyPlanner) repairRecreatedTopic(partitions []model.TopicPartition) []Plan {
	topic := partitions[0].Topic
	restoreInstead := rp.ifSameTopicID(rp.recreateStateZnodes(), partitions[0]).withoutSimulation()

	removeLogs := sequence(rp.removeLogs(partitions), moveController())
	plans := []Plan{firstThatApplies(rp.ifOtherTopicID(removeLogs, partitions), restoreInstead)}
	if model.IsInternalTopic(topic) {
		return plans // kstate doesn't delete Kafka's internal topics
	}

	recreate := sequence(moveController(), rp.recreateTopic(topic))
	return append(plans, firstThatApplies(rp.ifOtherTopicID(recreate, partitions), restoreInstead))
}

// recreateStateZnodes returns a plan that moves the controller so that the next one recreates all missing
// state znodes, and then restarts the affected brokers.
func (rp *remedyPlanner) recreateStateZnodes() Plan {
	toRestart := map[int32]bool{}
	for _, tp := range rp.partitionsWithoutState() {
		for _, id := range rp.liveReplicas(tp) {
			toRestart[id] = true
		}
	}
	return sequence(moveController(), rp.restartToClearEpochs(sortedKeys(toRestart)))
}

// withUnknownISRWarning returns a copy of p that warns of lost records in the given partitions. Their
// state znodes are gone, so a new leader may not have been in sync. It skips partitions with a
// single replica, because that replica has all the records.
func (rp *remedyPlanner) withUnknownISRWarning(p Plan, partitions []model.TopicPartition) Plan {
	var replicated []model.TopicPartition
	for _, tp := range partitions {
		if len(rp.view.Assignment(tp).Replicas) > 1 {
			replicated = append(replicated, tp)
		}
	}
	if len(replicated) == 0 {
		return p
	}

	warning := fmt.Sprintf("records from %s will be lost if any of its replicas was not in sync "+
		"(ZooKeeper no longer shows which were)", NamePartitions(replicated))
	p.mayLoseRecords = slices.Concat(p.mayLoseRecords, replicated)
	return p.withSideEffect(finding.LosesRecords, warning)
}

// ifStatesWereLost adds a condition to p, a plan that restores missing state znodes. The operator must
// confirm that the znodes were lost and that the topics weren't recreated. This matters because p restarts
// brokers, and any broker that is still serving the earlier topic would stop serving it.
func (rp *remedyPlanner) ifStatesWereLost(p Plan) Plan {
	topicsWithID := slices.DeleteFunc(topicsOf(rp.partitionsWithoutState()), func(topic string) bool {
		return rp.view.Topic(topic).ID.IsZero()
	})
	if len(topicsWithID) == 0 {
		return rp.ifLogsExist(p, rp.partitionsWithoutState()...)
	}

	// Spell out the check for the first topic, and only name the others.
	partitions := rp.statelessPartitionsOf(topicsWithID[0])
	p = rp.ifSameTopicID(p, partitions[0])
	if len(topicsWithID) > 1 {
		p.condition += ", and likewise for " + text.FirstOf(topicsWithID[1:], ShortListLen, ", ")
	}

	// Cover the other outcome of the check, unless p already has an alternative.
	if p.Else == nil {
		removeLogs := sequence(rp.removeLogs(partitions), moveController())
		p.Else = new(rp.ifOtherTopicID(removeLogs, partitions).withoutSimulation())
	}
	return p
}

// ifSameTopicID makes p apply only if tp's logs have the topic ID that is in ZooKeeper.
func (rp *remedyPlanner) ifSameTopicID(p Plan, tp model.TopicPartition) Plan {
	id := rp.view.Topic(tp.Topic).ID
	if id.IsZero() {
		// Before Kafka 2.8 there are no topic IDs, so the brokers can't tell the topics apart either.
		return rp.ifLogsExist(p, tp)
	}
	return p.withCondition(fmt.Sprintf("if %s has topic id %s (only the state was lost)", rp.topicIDFile(tp), id))
}

// ifOtherTopicID makes p apply only if the logs of the given partitions, which must belong to one
// topic, are from an earlier topic with the same name. It also warns that p loses all their records.
func (rp *remedyPlanner) ifOtherTopicID(p Plan, partitions []model.TopicPartition) Plan {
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

// statelessPartitionsOf returns topic's partitions that have logs but no state znode.
func (rp *remedyPlanner) statelessPartitionsOf(topic string) []model.TopicPartition {
	return slices.DeleteFunc(slices.Clone(rp.partitionsWithoutState()), func(tp model.TopicPartition) bool {
		return tp.Topic != topic
	})
}

// findStatelessPartitions returns the partitions that appear to have logs on the brokers but have no state znode.
func (rp *remedyPlanner) findStatelessPartitions() (partitions []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		hasNoStateZnode := p.Leadership == nil && p.Unreadable == ""
		if hasNoStateZnode && rp.leftoverData(tp) != state.NoLeftover {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}
