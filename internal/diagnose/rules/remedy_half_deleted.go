package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the advice for a deletion whose marker was removed by hand; see state.Cluster.HalfDeleted.

// cancelHalfDeletions returns a plan that cancels the deletion of half-deleted topics, saving the logs that
// remain on dead brokers. Cancelling moves the controller, so one plan covers all the topics.
func (adv *adviser) cancelHalfDeletions() Plan {
	var topics []string
	var down []int32
	for _, topic := range sorted(adv.halfDeleted()) {
		if adv.halfDeleted()[topic] == state.Yes {
			topics = append(topics, topic)
			down = append(down, adv.downHosts(topic)...)
		}
	}
	return then(adv.cancelToKeepLogs(topics), adv.startInOrder(adv.startGroup(down), adv.leaderlessPartitions()))
}

// cancelToKeepLogs returns the step that must precede the start of any broker that hosts the given half-deleted topics.
func (adv *adviser) cancelToKeepLogs(topics []string) Plan {
	plan := adv.cancelDeletion(topics...).adding(" to keep what is left")
	plan.actions[0].command.args = append(plan.actions[0].command.args, "--ask-brokers") // it is refused without
	return plan
}

func (adv *adviser) downHosts(topic string) []int32 {
	var hosts []int32
	for _, p := range adv.view.Topic(topic).Partitions() {
		hosts = append(hosts, model.Without(p.Assignment.Replicas, hosts)...)
	}
	return adv.downOf(hosts)
}

// lookForLogs proposes checking whether a possibly half-deleted topic still has its logs, and then
// moving the controller. Moving the controller is the right fix only if the logs still exist.
func (adv *adviser) lookForLogs(same []*model.Finding) []Proposal {
	first := askBrokers("query the brokers to see whether they still have the logs")
	if adv.answers().Asked() {
		first = look("check the brokers' disks to see whether the in-sync replicas still have their logs")
	}
	return append([]Proposal{{Plan: first}}, anotherController(adv, same)...)
}

// withCostOfQueuedDeletions adds a data loss warning to p if it starts brokers that a topic
// deletion is waiting for. It considers only deletions whose request znode was removed. The current
// controller still has these queued in memory and would finish them. A simulation can't show this,
// because it lacks that in-memory state. If several of a topic's brokers are down, the deletion is
// cancelled first instead.
func (adv *adviser) withCostOfQueuedDeletions(p Plan) Plan {
	queued := adv.queuedWithoutRequest()
	topics := slices.Concat(sorted(adv.halfDeleted()), queued)
	if len(topics) == 0 || adv.replacesController(p) {
		return p
	}
	slices.Sort(topics)
	started := p.Brokers(model.ActionStart, model.ActionStartEmpty)
	topics = slices.DeleteFunc(slices.Compact(topics), func(topic string) bool { return !overlap(started, adv.downHosts(topic)) })

	// The finding about such a topic has its own steps, but with a second broker down, that broker gets the blame.
	needsCancelStep := func(topic string) bool {
		return adv.halfDeleted()[topic] == state.Yes && len(adv.downHosts(topic)) > 1
	}
	toCancel := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return !needsCancelStep(topic) })
	if len(toCancel) > 0 {
		p = adv.withCostOfElections(then(adv.cancelToKeepLogs(toCancel), p))
	}

	topics = slices.DeleteFunc(topics, needsCancelStep)
	if len(topics) == 0 {
		return p
	}
	price := fmt.Sprintf("the controller will still delete %s unless you cancel the deletion first", model.FirstOf(topics, FewLines, ", "))
	isCertain := func(topic string) bool {
		return adv.halfDeleted()[topic] == state.Yes || slices.Contains(queued, topic)
	}
	if !slices.ContainsFunc(topics, isCertain) {
		price = "if a deletion request was removed by hand, " + price
	}
	return p.costing(model.LosesRecords, price)
}

// withCostOfFailover adds a data loss warning to p if p replaces the controller. The warning names
// the offline partitions that may lose records when the new controller elects leaders. Only
// unsimulated plans need this, because a simulation would reveal the loss.
func (adv *adviser) withCostOfFailover(p Plan) Plan {
	if !adv.replacesController(p) || p.Has(CancelDeletion) || p.harm >= model.LosesRecords {
		return p
	}
	return adv.withCostOfElections(p)
}

// withCostOfElections adds a data loss warning to p if electing the last in-sync replicas of the offline partitions may
// lose records.
func (adv *adviser) withCostOfElections(p Plan) Plan {
	risks := adv.znodes.ElectionRisks()
	var possible state.PossibleLosses
	var lost []model.TopicPartition
	for tp, partition := range neededPartitions(adv.view) {
		if partition.IsOnline() {
			continue
		}
		next := model.NoLeader
		if isr := partition.ISR(); len(isr) > 0 {
			next = isr[0]
		}
		if condition := risks.LossIfElected(tp, next); condition != state.NoLossCondition {
			possible.Add(condition, tp.Topic)
			lost = append(lost, tp)
		}
	}
	if lost == nil {
		return p
	}
	if !adv.answers().Asked() {
		p = QueryFirst(p)
	}
	return then(p, Plan{loses: lost}).costing(model.LosesRecords, "records from "+NamePartitions(lost)+" will be lost "+possible.Text())
}
