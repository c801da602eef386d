package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file has the guards: steps that go before or after a plan so that it does less harm. There
// are two kinds:
//
//   - Package audit simulates each plan. If it sees harm, it tries a matching guard (CancelFirst,
//     DisableUncleanFirst, CatchUpFirst or RestartAfter), and keeps it if the harm is then smaller.
//   - A simulation can't show whether the others help, so they are added without that comparison
//     (QueryFirst, WithPrerequisites and WithFirstAid).
//
// A guard that doesn't apply returns the plan unchanged. sequence(a, b) is the plan "a, and then b", in
// which either part may be empty.

// CancelFirst prepends steps that cancel the deletion of the given topics, so that p doesn't resume
// it. It returns p unchanged if topics is empty or a new controller would fail to start.
func (rp *remedyPlanner) CancelFirst(p Plan, topics []string) Plan {
	if len(topics) == 0 || !rp.hasSuccessor() {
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
	for _, tp := range p.loses {
		lossAccepted[tp] = true
	}

	isLostAnyway := func(tp model.TopicPartition) bool { return lossAccepted[tp] }
	atRisk := slices.DeleteFunc(slices.Clone(endangered), isLostAnyway)

	isDisabled := func(topic string) bool { return !rp.mayBeUnclean(topic) }
	return slices.DeleteFunc(topicsOf(atRisk), isDisabled)
}

// CatchUpFirst prepends steps that bring the replicas of the given partitions back in sync. They
// start the dead brokers, and then wait for the live ones. It returns p unchanged if p already starts
// a broker.
func (rp *remedyPlanner) CatchUpFirst(p Plan, partitions []model.TopicPartition) Plan {
	if p.Has(StartBroker, StartEmptyBroker) {
		return p
	}
	behind := rp.brokersBehindOn(partitions)

	if live := model.Without(behind, rp.downOf(behind)); len(live) > 0 {
		p = sequence(awaitSync(AwaitReplica, live...), p)
	}
	if dead := rp.startGroup(behind); len(dead) > 0 {
		startAndWait := rp.bringBack(dead).
			withTextAppended(" and wait until %s in sync", singularOrPlural(dead, "it is", "they are"))
		p = sequence(startAndWait, p)
	}
	return p
}

// brokersBehindOn returns the sorted brokers that are out of sync on any of the given partitions. It
// ignores offline partitions, and replicas that a reassignment is still adding.
func (rp *remedyPlanner) brokersBehindOn(partitions []model.TopicPartition) []int32 {
	behind := map[int32]bool{}
	for _, tp := range partitions {
		p := rp.view.Partition(tp)
		if p == nil || p.Assignment == nil || !p.IsOnline() {
			continue
		}
		for _, id := range model.Without(outOfSync(p), p.Assignment.Adding) {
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
	withRestart := sequence(p, rp.clearEpochs(ids))
	return rp.ifStatesWereLost(withRestart)
}

// clearEpochs returns a plan that restarts the given brokers so that they accept a recreated state
// znode, whose leader epoch starts again at 0.
func (rp *remedyPlanner) clearEpochs(ids []int32) Plan {
	distinct := slices.Compact(slices.Sorted(slices.Values(ids)))
	restart := rp.restart(distinct...).withTextAppended(" to clear the old leader epoch")

	// The ISRs were lost with the state znodes, so a new leader may lack records.
	restart = rp.withUnknownISR(restart, rp.statelessPartitions()...)
	return restart.withCaveat("if followers stay out of sync afterwards, kstate audit will print the commands to raise the leader epoch")
}

// QueryFirst prepends a step that queries the brokers. Use it when their responses would
// show whether p loses records.
func QueryFirst(p Plan) Plan {
	query := askBrokers("query the brokers to see which logs they have, and follow the advice that you get then")
	return sequence(query, p)
}

// WithPrerequisites prepends steps that deal with what would make a broker fail again: a crash loop,
// or a topic's config. It returns p unchanged if p starts no brokers. A simulation wouldn't show the
// need for these steps, because only real brokers fail in those ways.
func (rp *remedyPlanner) WithPrerequisites(p Plan) Plan {
	if !p.StartsBrokers() {
		return p
	}

	var steps []Plan
	for _, f := range rp.fatalSettingFindings() {
		steps = append(steps, rp.removeFatalSettings(&f))
	}

	fixConfigs := sequence(steps...)
	if len(steps) > FewLines {
		summary := fmt.Sprintf("fix the configuration of %d topics, which prevents brokers from starting", len(steps))
		fixConfigs = fixConfigs.asOneStep(summary)
	}
	return sequence(rp.examineCrashLoops(p), fixConfigs, p)
}

// examineCrashLoops returns steps that read the logs of the brokers that p starts, if they have
// stopped after each of their last starts.
func (rp *remedyPlanner) examineCrashLoops(p Plan) (steps Plan) {
	for _, id := range rp.downOf(p.Brokers(finding.ActionStart, finding.ActionStartEmpty)) {
		if rp.isInCrashLoop(id) {
			words := fmt.Sprintf("find out from broker %d's %s why it keeps stopping, and fix that", id, serverLog)
			steps = sequence(steps, readLogs(words, serverLog))
		}
	}
	return steps
}

// PrerequisiteTopics returns the topics whose configs WithPrerequisites may change. A simulated
// cluster must include them, or every plan that starts a broker would fail on it.
func (rp *remedyPlanner) PrerequisiteTopics() (topics []string) {
	for _, f := range rp.fatalSettingFindings() {
		topics = append(topics, f.Topic)
	}
	return topics
}

// WithFirstAid prepends preparatory steps to p, such as backing up logs or ending a hung broker's
// process. A simulation wouldn't show the need for them, because they depend on
// broker responses or a paused controller's pending step. If p begins by reading log files, it
// still does that first, since reading changes nothing and identifies the cause.
func (rp *remedyPlanner) WithFirstAid(p Plan) Plan {
	readLogs, rest := rp.withCostOfQueuedDeletions(p).splitAfterLogs()
	return sequence(
		readLogs,
		rp.checkNoneIsRunning(p),
		rp.abandonFirst(p),   // abandon a paused controller's pending request
		rp.saveLastCopies(p), // back up the logs that p may cause to be truncated
		rp.endProcesses(p),
		rp.reclaimForeignBrokers(p),
		rp.reconnectingZombies(rest),
	)
}
