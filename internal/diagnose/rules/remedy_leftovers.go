package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the remedies for a topic whose znodes were removed by hand while its brokers kept
// their logs. Its partitions are "stateless": they have no state znode. The method leftoverData
// guesses the cause, which is one of two:
//   - Only the state was lost (state.LostState). The logs are good, and the state must be restored.
//   - The topic was recreated (state.EarlierTopic). The logs belong to the earlier topic and must go.
//
// The znodes only suggest which it is, and the remedy for one case does harm in the other. So each
// plan has a condition that tells them apart; see remedy_leftovers_conditions.go.

// statelessPartitionRemedies returns the plans for a partition that has logs but no state znode. If the
// partition may just be new, the plans start by checking that the logs really exist.
func (rp *remedyPlanner) statelessPartitionRemedies(tp model.TopicPartition) []Plan {
	plans := rp.repairByLikelyCause(tp)
	if !rp.mayBeUninitialized(tp) {
		return plans
	}

	_, sawTopicRecreated := rp.znodes.RecreatedTopic(tp.Topic)
	brokersResponded := rp.answers().Informative()
	switch {
	case sawTopicRecreated && !brokersResponded:
		query := askBrokers("query the brokers to see whether they still have the earlier topic " + tp.Topic).
			withCaveat("if they do, waiting will not help, " +
				"and moving the controller without restarting them can stop all writes to it")
		return []Plan{query}

	case rp.leftoverData(tp) == state.EarlierTopic:
		// The best plan's condition already makes the operator look at the logs, so a caveat will do.
		plans[0] = plans[0].
			withCaveat("if there are no such logs, controller.log will show why the states were not written")
		return plans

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
	return []Plan{rp.withLostStatesCheck(byController), rp.ifOnlyStateWasLost(byHand, partitions[0])}
}

// repairRecreatedTopic returns plans that remove the old logs of one topic's partitions, either by hand
// or by deleting the topic and creating it again. Each plan has two cases:
//
//	if the logs have another topic id, remove them
//	if they have the same topic id, restore the state instead
func (rp *remedyPlanner) repairRecreatedTopic(partitions []model.TopicPartition) []Plan {
	topic := partitions[0].Topic
	restoreState := rp.ifOnlyStateWasLost(rp.recreateStateZnodes(), partitions[0]).withoutSimulation()

	byHand := firstThatApplies(rp.removeEarlierLogs(partitions), restoreState)
	if model.IsInternalTopic(topic) {
		return []Plan{byHand} // kstate doesn't delete Kafka's internal topics
	}

	deleteAndCreate := rp.asRemovalOfEarlierTopic(sequence(moveController(), rp.recreateTopic(topic)), partitions)
	byDeletion := firstThatApplies(deleteAndCreate, restoreState)
	return []Plan{byHand, byDeletion}
}

// removeEarlierLogs returns a plan that removes the logs of one topic's partitions by hand, if they
// are from an earlier topic with the same name.
func (rp *remedyPlanner) removeEarlierLogs(partitions []model.TopicPartition) Plan {
	return rp.asRemovalOfEarlierTopic(sequence(rp.removeLogs(partitions), moveController()), partitions)
}

// recreateStateZnodes returns a plan that moves the controller so that the next one recreates all missing
// state znodes, and then restarts the affected brokers.
func (rp *remedyPlanner) recreateStateZnodes() Plan {
	toRestart := map[int32]bool{}
	for _, tp := range rp.statelessPartitions() {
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
	return p.withRecordLossIn(replicated, warning)
}

// statelessPartitionsOf returns those of rp.statelessPartitions that belong to topic.
func (rp *remedyPlanner) statelessPartitionsOf(topic string) []model.TopicPartition {
	return slices.DeleteFunc(slices.Clone(rp.statelessPartitions()), func(tp model.TopicPartition) bool {
		return tp.Topic != topic
	})
}

// findStatelessPartitions returns the partitions that appear to have logs on the brokers but have no state
// znode. Call it through rp.statelessPartitions, which caches the result.
func (rp *remedyPlanner) findStatelessPartitions() (partitions []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		hasNoStateZnode := p.Leadership == nil && p.Unreadable == ""
		if hasNoStateZnode && rp.leftoverData(tp) != state.NoLeftover {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}
