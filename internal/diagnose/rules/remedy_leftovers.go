package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a topic whose znodes were removed by hand while its brokers kept
// their logs. Its partitions are "stateless": they have no state znode. There are two possible causes:
//   - Only the state was lost (state.LostState). The logs are good, and the state must be restored.
//   - The topic was recreated (state.EarlierTopic). The logs belong to the earlier topic and must go.
//
// The znodes only suggest which it is, and the remedy for one case does harm in the other. So the
// plans begin with how to tell them apart, usually by comparing the topic ID in a broker's log
// directory with the one in ZooKeeper.

// findStateless returns the partitions that appear to have logs on the brokers but have no state znode.
func (rp *remedyPlanner) findStateless() (list []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		if p.Leadership == nil && p.Unreadable == "" && rp.leftover(tp) != state.NoLeftover {
			list = append(list, tp)
		}
	}
	return list
}

// repairLeftover returns the plans for a partition that has logs but no state znode. If the
// partition may just be new, the plans start by checking that the logs really exist.
func (rp *remedyPlanner) repairLeftover(tp model.TopicPartition) []Plan {
	plans := rp.repairByCause(tp)
	if !rp.mayBeNew(tp) {
		return plans
	}

	if _, isRecreated := rp.znodes.RecreatedTopic(tp.Topic); isRecreated && !rp.answers().Informative() {
		query := askBrokers("query the brokers to see whether they still have the earlier topic " + tp.Topic).
			withCaveat("if they do, waiting will not help, " +
				"and moving the controller without restarting them can stop all writes to it")
		return []Plan{query}
	}

	// The plan for a recreated topic already has a condition that involves checking the logs.
	if rp.leftover(tp) == state.EarlierTopic {
		plans[0] = plans[0].withCaveat("if there are no such logs, controller.log will show why the states were not written")
		return plans
	}

	check := inspectionStep("check whether the brokers have logs for %s (--ask-brokers). "+
		"If not, controller.log will show why its states were not written", tp.Topic)
	return append([]Plan{check}, plans...)
}

// repairByCause returns plans for a partition that has no state znode. Either the znode was lost or
// the topic was recreated, and the plans cover both cases. The more likely case comes first. Only
// that case can be reproduced in a simulation.
func (rp *remedyPlanner) repairByCause(tp model.TopicPartition) []Plan {
	partitions := rp.statelessOf(tp.Topic)
	if !slices.Contains(partitions, tp) {
		partitions = []model.TopicPartition{tp}
	}

	// If the state was probably lost, either a new controller or the operator writes it again.
	if rp.leftover(tp) == state.LostState {
		viaController := rp.ifStatesWereLost(rp.restoreStates())
		manually := rp.withUnknownISR(rp.writeStateBack(partitions...), partitions...)
		return []Plan{viaController, rp.ifSameTopicID(manually, partitions[0])}
	}

	// Otherwise the old logs must go, either by hand or by deleting the topic and creating it again.
	// kstate doesn't delete Kafka's internal topics.
	plans := []Plan{sequence(rp.removeLogs(partitions), moveController())}
	if !model.IsInternalTopic(tp.Topic) {
		plans = append(plans, sequence(moveController(), rp.recreate(tp.Topic)))
	}
	for i, plan := range plans {
		plans[i] = firstThatApplies(
			rp.ifOtherTopicID(plan, partitions),
			rp.ifSameTopicID(rp.restoreStates(), partitions[0]).withoutSimulation(),
		)
	}
	return plans
}

// statelessOf returns topic's partitions that have logs but no state znode.
func (rp *remedyPlanner) statelessOf(topic string) []model.TopicPartition {
	return slices.DeleteFunc(slices.Clone(rp.statelessPartitions()), func(tp model.TopicPartition) bool {
		return tp.Topic != topic
	})
}

// restoreStates returns a plan that moves the controller so that the next one recreates all missing
// state znodes, and then restarts the affected brokers.
func (rp *remedyPlanner) restoreStates() Plan {
	toRestart := map[int32]bool{}
	for _, tp := range rp.statelessPartitions() {
		for _, id := range rp.liveReplicas(tp) {
			toRestart[id] = true
		}
	}
	return sequence(moveController(), rp.clearEpochs(sortedKeys(toRestart)))
}

// withUnknownISR marks p as losing records in the listed partitions and adds a warning to it. Their
// state znodes are gone, so a new leader may not have been in sync. It skips partitions with a
// single replica, because that replica has all the records.
func (rp *remedyPlanner) withUnknownISR(p Plan, list ...model.TopicPartition) Plan {
	replicated := slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool {
		return len(rp.view.Assignment(tp).Replicas) < 2
	})
	if len(replicated) == 0 {
		return p
	}

	warning := "records from " + NamePartitions(replicated) + " will be lost if any of its replicas was not in sync " +
		"(ZooKeeper no longer shows which were)"
	return sequence(p, Plan{loses: replicated}).withSideEffect(finding.LosesRecords, warning)
}

// ifStatesWereLost adds a condition to p, a plan that restores missing state znodes. The operator must
// confirm that the znodes were lost and that the topics weren't recreated. This matters because p restarts
// brokers, and any broker that is still serving the earlier topic would stop serving it.
func (rp *remedyPlanner) ifStatesWereLost(p Plan) Plan {
	topicsWithID := slices.DeleteFunc(topicsOf(rp.statelessPartitions()), func(topic string) bool {
		return rp.view.Topic(topic).ID.IsZero()
	})
	if len(topicsWithID) == 0 {
		return rp.ifItHasLogs(p, rp.statelessPartitions()...)
	}

	// Spell out the check for the first topic, and only name the others.
	partitions := rp.statelessOf(topicsWithID[0])
	p = rp.ifSameTopicID(p, partitions[0])
	if len(topicsWithID) > 1 {
		p.condition += ", and likewise for " + text.FirstOf(topicsWithID[1:], FewLines, ", ")
	}

	ifRecreated := rp.ifOtherTopicID(sequence(rp.removeLogs(partitions), moveController()), partitions)
	p.Else = cmp.Or(p.Else, new(ifRecreated.withoutSimulation()))
	return p
}

// ifSameTopicID makes p apply only if tp's logs have the topic ID that is in ZooKeeper.
func (rp *remedyPlanner) ifSameTopicID(p Plan, tp model.TopicPartition) Plan {
	// Before Kafka 2.8 there are no topic IDs, so the brokers can't tell the topics apart either.
	id := rp.view.Topic(tp.Topic).ID
	if id.IsZero() {
		return rp.ifItHasLogs(p, tp)
	}
	return p.withCondition(fmt.Sprintf("if %s has topic id %s (only the state was lost)", rp.topicIDFile(tp), id))
}

// ifItHasLogs makes p apply only if the brokers have logs for the listed partitions. These
// partitions have no state znode and may simply be new. If any of them is known to have existed
// before, it returns p unchanged.
func (rp *remedyPlanner) ifItHasLogs(p Plan, list ...model.TopicPartition) Plan {
	existedBefore := func(tp model.TopicPartition) bool { return !rp.mayBeNew(tp) }
	if len(list) == 0 || slices.ContainsFunc(list, existedBefore) {
		return p
	}
	return p.withCondition("if the brokers have logs for " + text.FirstOf(topicsOf(list), FewLines, ", "))
}

// ifOtherTopicID makes p apply only if the logs of the listed partitions, which must belong to one
// topic, are from an earlier topic with the same name. It also warns that p loses all their records.
func (rp *remedyPlanner) ifOtherTopicID(p Plan, list []model.TopicPartition) Plan {
	topic := rp.view.Topic(list[0].Topic)
	warning := "all records in " + topic.Name + " will be lost, including any written since it was recreated"
	condition := fmt.Sprintf("if %s has a topic id other than %s (the topic was removed by hand and recreated)",
		rp.topicIDFile(list[0]), topic.ID)

	p.loses = list
	return p.withSideEffect(finding.LosesAll, warning).withCondition(condition)
}

// topicIDFile tells the operator where the brokers store the topic ID of tp's logs.
func (rp *remedyPlanner) topicIDFile(tp model.TopicPartition) string {
	return fmt.Sprintf("%s/partition.metadata on %s", tp, model.NameBrokers(rp.liveReplicas(tp)))
}

// writeStateBack returns a plan that rewrites the state znodes of the listed partitions, which must belong to
// one topic. It can't be simulated, because the operator has to supply the last leader and ISR.
func (rp *remedyPlanner) writeStateBack(list ...model.TopicPartition) Plan {
	topic := list[0].Topic

	// The state znodes' ancestors may be missing too: .../partitions, and .../partitions/N below it.
	var createRoot Plan
	if path := znode.TopicPartitionsPath(topic); len(rp.subtree(path)) == 0 {
		createRoot = createParent(path)
	}
	var createParents, writeStates []Plan
	for _, tp := range list {
		if path := znode.TopicPartitionPath(tp); len(rp.subtree(path)) == 0 {
			createParents = append(createParents, createParent(path))
		}
		writeStates = append(writeStates, rp.writeLastState(tp))
	}

	plan := sequence(
		createRoot,
		series(createParents, "create znodes for %d partitions in %s", len(createParents), topic),
		series(writeStates, "write the last leader and ISR to %d state znodes for %s, "+
			"each with a higher leader epoch than the brokers have", len(writeStates), topic),
	)
	return rp.thenMoveController(plan).
		withCaveat("its brokers may still be serving it. Get the leader and ISR from kafka-topics.sh --describe, " +
			"and the leader epoch from their state-change.log")
}

// writeLastState returns the manual step that writes tp's state znode. The step names the leader
// epoch to exceed if a live replica has reported one.
func (rp *remedyPlanner) writeLastState(tp model.TopicPartition) Plan {
	highestEpoch := int32(state.Unknown)
	epochText := "the one its brokers have"
	for _, id := range rp.liveReplicas(tp) {
		if log, found := rp.answers().Log(id, tp); found && log.Epoch > highestEpoch {
			highestEpoch = log.Epoch
			epochText = fmt.Sprint(log.Epoch)
		}
	}

	path := znode.TopicPartitionStatePath(tp)
	return rp.write("write its last leader and ISR to "+path+", with a leader epoch above "+epochText, path, nil)
}

// earlierTopicHarm explains why moving the controller doesn't repair a recreated topic.
const earlierTopicHarm = "the brokers still have the old logs and reject the new topic id, and a new controller would only hide the problem"
