package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the remedies for a topic whose znodes were removed by hand while its brokers kept
// their logs. A partition without a state znode may have lost it, or may belong to a recreated
// topic. The znodes only suggest which, and the remedy for one case does harm in the other, so
// every plan here begins with how to tell them apart.

// findStateless returns the partitions that appear to have logs on the brokers but have no state znode.
func (adv *adviser) findStateless() (list []model.TopicPartition) {
	for tp, p := range neededPartitions(adv.view) {
		if p.Leadership == nil && p.Unreadable == "" && adv.leftover(tp) != state.NoLeftover {
			list = append(list, tp)
		}
	}
	return list
}

// repairLeftover returns the plans for a partition that has logs but no state znode. If the
// partition may just be new, the plans start by checking that the logs really exist.
func (adv *adviser) repairLeftover(tp model.TopicPartition) []Plan {
	plans := adv.repairByCause(tp)
	if !adv.mayBeNew(tp) {
		return plans
	}
	if _, isRecreated := adv.znodes.RecreatedTopic(tp.Topic); isRecreated && !adv.answers().Asked() {
		ask := askBrokers("query the brokers to see whether they still have the earlier topic " + tp.Topic)
		return []Plan{ask.noting("if they do, waiting will not help, and moving the controller without restarting them can stop all writes to it")}
	}
	check := look("check whether the brokers have logs for %s (--ask-brokers). If not, controller.log will show why its states were not "+
		"written", tp.Topic)
	if adv.leftover(tp) == state.EarlierTopic { // that plan's condition already involves checking the logs
		plans[0] = plans[0].noting("if there are no such logs, controller.log will show why the states were not written")
		return plans
	}
	return append([]Plan{check}, plans...)
}

// repairByCause returns plans for a partition that has no state znode. Either the znode was lost or
// the topic was recreated, and the plans cover both cases. The more likely case comes first. Only
// that case can be reproduced in a simulation.
func (adv *adviser) repairByCause(tp model.TopicPartition) []Plan {
	own := adv.statelessOf(tp.Topic)
	if !slices.Contains(own, tp) {
		own = []model.TopicPartition{tp}
	}
	if adv.leftover(tp) == state.LostState {
		return []Plan{adv.ifStatesWereLost(adv.restoreStates()), adv.ifSameTopicID(adv.withUnknownISR(adv.writeStateBack(own...), own...), own[0])}
	}
	plans := []Plan{then(adv.removeLogs(own), moveController())}
	if !model.IsInternalTopic(tp.Topic) { // kstate does not delete those
		plans = append(plans, then(moveController(), adv.recreate(tp.Topic)))
	}
	for i, plan := range plans {
		plans[i] = firstCase(adv.ifOtherTopicID(plan, own), adv.ifSameTopicID(adv.restoreStates(), own[0]).withoutTrial())
	}
	return plans
}

func (adv *adviser) statelessOf(topic string) []model.TopicPartition {
	return slices.DeleteFunc(slices.Clone(adv.stateless()), func(tp model.TopicPartition) bool { return tp.Topic != topic })
}

// restoreStates returns a plan that moves the controller so that the next one recreates all missing
// state znodes, and then restarts the affected brokers.
func (adv *adviser) restoreStates() Plan {
	live := map[int32]bool{}
	for _, tp := range adv.stateless() {
		for _, id := range adv.liveReplicas(tp) {
			live[id] = true
		}
	}
	return then(moveController(), adv.clearEpochs(sorted(live)))
}

// withUnknownISR marks p as losing records in the listed partitions and adds a warning to it. Their
// state znodes are gone, so a new leader may not have been in sync. It skips partitions with a
// single replica, because that replica has all the records.
func (adv *adviser) withUnknownISR(p Plan, list ...model.TopicPartition) Plan {
	list = slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool { return len(adv.view.Assignment(tp).Replicas) < 2 })
	if len(list) == 0 {
		return p
	}
	return then(p, Plan{loses: list}).
		costing(model.LosesRecords, "records from "+NamePartitions(list)+" will be lost if any of its replicas was not in sync "+
			"(ZooKeeper no longer shows which were)")
}

// ifStatesWereLost adds a condition to p, a plan that restores missing state znodes. The operator must
// confirm that the znodes were lost and that the topics weren't recreated. This matters because p restarts
// brokers, and any broker that is still serving the earlier topic would stop serving it.
func (adv *adviser) ifStatesWereLost(p Plan) Plan {
	topics := slices.DeleteFunc(topicsOf(adv.stateless()), func(topic string) bool { return adv.view.Topic(topic).ID.IsZero() })
	if len(topics) == 0 {
		return adv.ifItHasLogs(p, adv.stateless()...)
	}
	own := adv.statelessOf(topics[0])
	p = adv.ifSameTopicID(p, own[0])
	if len(topics) > 1 {
		p.condition += ", and likewise for " + model.FirstOf(topics[1:], FewLines, ", ")
	}
	p.Else = cmp.Or(p.Else, new(adv.ifOtherTopicID(then(adv.removeLogs(own), moveController()), own).withoutTrial()))
	return p
}

func (adv *adviser) ifSameTopicID(p Plan, tp model.TopicPartition) Plan {
	id := adv.view.Topic(tp.Topic).ID
	if id.IsZero() { // before Kafka 2.8, brokers can't tell the topics apart either
		return adv.ifItHasLogs(p, tp)
	}
	return p.when(fmt.Sprintf("if %s has topic id %s (only the state was lost)", adv.topicIDFile(tp), id))
}

// ifItHasLogs makes p apply only if the brokers have logs for the listed partitions. These
// partitions have no state znode and may simply be new. If any of them is known to have existed
// before, it returns p unchanged.
func (adv *adviser) ifItHasLogs(p Plan, list ...model.TopicPartition) Plan {
	if len(list) == 0 || slices.ContainsFunc(list, func(tp model.TopicPartition) bool { return !adv.mayBeNew(tp) }) {
		return p
	}
	return p.when("if the brokers have logs for " + model.FirstOf(topicsOf(list), FewLines, ", "))
}

func (adv *adviser) ifOtherTopicID(p Plan, list []model.TopicPartition) Plan {
	topic := adv.view.Topic(list[0].Topic)
	p.loses = list
	return p.costing(model.LosesAll, "all records in "+topic.Name+" will be lost, including any written since it was recreated").
		when(fmt.Sprintf("if %s has a topic id other than %s (the topic was removed by hand and recreated)", adv.topicIDFile(list[0]), topic.ID))
}

func (adv *adviser) topicIDFile(tp model.TopicPartition) string {
	return fmt.Sprintf("%s/partition.metadata on %s", tp, brokers(adv.liveReplicas(tp)))
}

// writeStateBack returns a plan that rewrites the state znodes of the listed partitions, which must belong to
// one topic. It can't be simulated, because the operator has to supply the last leader and ISR.
func (adv *adviser) writeStateBack(list ...model.TopicPartition) Plan {
	var parents, states []Plan
	for _, tp := range list {
		if path := model.TopicPartitionPath(tp); len(adv.subtree(path)) == 0 {
			parents = append(parents, createParent(path))
		}
		states = append(states, adv.writeLastState(tp))
	}
	topic := list[0].Topic
	var plan Plan
	if path := model.TopicPartitionsPath(topic); len(adv.subtree(path)) == 0 {
		plan = createParent(path)
	}
	plan = then(plan, series(parents, "create znodes for %d partitions in %s", len(parents), topic),
		series(states, "write the last leader and ISR to %d state znodes for %s, "+
			"each with a higher leader epoch than the brokers have", len(states), topic))
	return adv.thenReread(plan).
		noting("its brokers may still be serving it. Get the leader and ISR from kafka-topics.sh --describe, and the leader epoch from " +
			"their state-change.log")
}

func (adv *adviser) writeLastState(tp model.TopicPartition) Plan {
	above, highest := "the one its brokers have", int32(state.Unknown)
	for _, id := range adv.liveReplicas(tp) {
		if log, found := adv.answers().Log(id, tp); found && log.Epoch > highest {
			above, highest = fmt.Sprint(log.Epoch), log.Epoch
		}
	}
	path := model.TopicPartitionStatePath(tp)
	return adv.write("write its last leader and ISR to "+path+", with a leader epoch above "+above, path, nil)
}

// earlierTopicHarm is why it does not help to move the controller.
const earlierTopicHarm = "the brokers still have the old logs and reject the new topic id, and a new controller would only hide the problem"
