package rules

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file has the guards: steps that go before or after a plan so that it does less harm. Package audit
// simulates each plan. If it sees harm, it tries a matching guard (CancelFirst, DisableUncleanFirst,
// CatchUpFirst or RestartAfter), and keeps it if the harm is then smaller. For the steps whose benefit no
// simulation can show, see remedy_preparations.go.
//
// A guard that doesn't apply returns the plan unchanged. sequence(a, b) is the plan "a, and then b", in
// which either part may be empty.

// CancelFirst prepends steps that cancel the deletion of the given topics, so that p doesn't resume
// it. It returns p unchanged if topics is empty or a new controller would fail to start.
func (rp *remedyPlanner) CancelFirst(p Plan, topics []string) Plan {
	if len(topics) == 0 || !rp.newControllerCanStart() {
		return p
	}
	return sequence(rp.cancelDeletion(topics...), p)
}

// DisableUncleanFirst prepends steps to p that disable unclean election for the given partitions'
// topics. It ignores partitions for which p deliberately accepts data loss.
func (rp *remedyPlanner) DisableUncleanFirst(p Plan, endangered []model.TopicPartition) Plan {
	return sequence(rp.disableUnclean(rp.topicsToProtect(p, endangered)), p)
}

// topicsToProtect returns the topics for which unclean election should be disabled before p runs. These
// are the topics of the given partitions, unless unclean election is known to be disabled already
// or p deliberately loses the partition's records.
func (rp *remedyPlanner) topicsToProtect(p Plan, endangered []model.TopicPartition) []string {
	lossAccepted := map[model.TopicPartition]bool{}
	for _, tp := range p.mayLoseRecords {
		lossAccepted[tp] = true
	}
	atRisk := slices.DeleteFunc(slices.Clone(endangered), func(tp model.TopicPartition) bool {
		return lossAccepted[tp]
	})
	return rp.topicsThatMayElectUnclean(topicsOf(atRisk))
}

// topicsThatMayElectUnclean returns those of the given topics for which unclean election is enabled or unknown.
func (rp *remedyPlanner) topicsThatMayElectUnclean(topics []string) []string {
	isKnownDisabled := func(topic string) bool { return !rp.mayAllowUncleanElection(topic) }
	return slices.DeleteFunc(slices.Clone(topics), isKnownDisabled)
}

// CatchUpFirst prepends steps that bring the replicas of the given partitions back in sync. They
// start the dead brokers, and then wait for the live ones. It returns p unchanged if p already starts
// a broker.
func (rp *remedyPlanner) CatchUpFirst(p Plan, partitions []model.TopicPartition) Plan {
	if p.Has(StartBroker, StartEmptyBroker) {
		return p
	}
	behind := rp.brokersBehindOn(partitions)

	var steps []Plan
	// brokersToStartTogether picks the dead ones, and adds any other dead brokers without which starting them
	// is unsafe.
	if dead := rp.brokersToStartTogether(behind); len(dead) > 0 {
		andWait := text.Pluralf(len(dead), " and wait until it is in sync", " and wait until they are in sync")
		steps = append(steps, rp.startSafely(dead).withTextAppended("%s", andWait))
	}
	if live := model.Without(behind, rp.downBrokersAmong(behind)); len(live) > 0 {
		steps = append(steps, awaitSync(AwaitReplica, live...))
	}

	if len(steps) == 0 {
		return p
	}
	return sequence(sequence(steps...), p)
}

// brokersBehindOn returns the sorted brokers that are out of sync on any of the given partitions. It
// ignores offline partitions, and replicas that a reassignment is still adding.
func (rp *remedyPlanner) brokersBehindOn(partitions []model.TopicPartition) []int32 {
	behind := map[int32]bool{}
	for _, tp := range partitions {
		partition := rp.view.Partition(tp)
		if partition == nil || partition.Assignment == nil || !partition.IsOnline() {
			continue
		}
		for _, id := range model.Without(outOfSync(partition), partition.Assignment.Adding) {
			behind[id] = true
		}
	}
	return sortedKeys(behind)
}

// RestartAfter extends p with a restart of the given brokers, which clears the leader epochs they
// hold in memory. It returns p unchanged if ids is empty or p already includes a restart.
func (rp *remedyPlanner) RestartAfter(p Plan, ids []int32) Plan {
	if len(ids) == 0 || p.Has(RestartBroker) {
		return p
	}

	// The restart would harm a topic that was recreated, so the operator must first confirm that the
	// state znodes were lost instead.
	withRestart := sequence(p, rp.restartToClearEpochs(ids))
	return rp.withLostStatesCheck(withRestart)
}

// restartToClearEpochs returns a plan that restarts the given brokers so that they accept a recreated
// state znode, whose leader epoch starts again at 0.
func (rp *remedyPlanner) restartToClearEpochs(ids []int32) Plan {
	distinct := slices.Compact(slices.Sorted(slices.Values(ids)))
	restart := rp.restart(distinct...).withTextAppended(" to clear the old leader epoch")

	// The ISRs were lost with the state znodes, so a new leader may lack records.
	return rp.withUnknownISRWarning(restart, rp.statelessPartitions()).withCaveat(
		"if followers stay out of sync afterwards, kstate audit will print the commands to raise the leader epoch")
}
