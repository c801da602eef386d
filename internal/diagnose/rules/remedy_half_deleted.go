package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the advice for a deletion whose marker was removed by hand; see state.Cluster.HalfDeleted.

// cancelHalfDeletions keeps what the brokers that are down still have. It moves the controller, so it covers all
// such topics at once.
func (adv *adviser) cancelHalfDeletions() Plan {
	var topics []string
	var down []int32
	for _, topic := range sorted(adv.halfDeleted()) {
		if adv.halfDeleted()[topic] == state.Yes {
			topics = append(topics, topic)
			down = append(down, adv.downHosts(topic)...)
		}
	}
	cancel := adv.cancelDeletion(topics...).adding(" to keep what is left")
	cancel.actions[0].command.args = append(cancel.actions[0].command.args, "--ask-brokers") // it is refused without
	return then(cancel, adv.startInOrder(adv.entangled(down), adv.leaderlessPartitions()))
}

func (adv *adviser) downHosts(topic string) []int32 {
	var hosts []int32
	for _, p := range adv.view.Topic(topic).Partitions() {
		hosts = append(hosts, model.Without(p.Assignment.Replicas, hosts)...)
	}
	return adv.downOf(hosts)
}

// lookForLogs comes before a move of the controller, which is the fix only if the logs are still there.
func (adv *adviser) lookForLogs(same []*model.Finding) []Proposal {
	first := askBrokers("query the brokers to see whether they still have the logs")
	if adv.answers().Asked() {
		first = look("check the brokers' disks to see whether the in-sync replicas still have their logs")
	}
	return append([]Proposal{{Plan: first}}, anotherController(adv, same)...)
}

// withCostOfHalfDeletions adds what a copy cannot show, because its controller does not remember these deletions.
func (adv *adviser) withCostOfHalfDeletions(p Plan) Plan {
	var emptied, finished []string
	condition := ""
	queued := adv.queuedWithoutRequest()
	topics := slices.Concat(sorted(adv.halfDeleted()), queued)
	slices.Sort(topics)
	replacesController := len(topics) > 0 && adv.replacesController(p)
	for _, topic := range slices.Compact(topics) {
		verdict, hasBegun := adv.halfDeleted()[topic]
		isCertain := verdict == state.Yes
		switch {
		case isCertain && p.Has(CancelDeletion):
		case replacesController && !hasBegun:
		case replacesController:
			emptied = append(emptied, topic)
		case overlap(p.Brokers(model.ActionStart, model.ActionStartEmpty), adv.downHosts(topic)):
			finished = append(finished, topic)
		}
		if !isCertain && !slices.Contains(queued, topic) {
			condition = "if a deletion request was removed by hand, "
		}
	}
	switch {
	case emptied != nil:
		return p.costing(model.LosesRecords, fmt.Sprintf("%sthe new controller will elect "+
			"empty replicas for %s", condition, model.FirstOf(emptied, FewLines, ", ")))
	case finished != nil:
		return p.costing(model.LosesRecords, fmt.Sprintf("%sthe controller will still delete %s unless you "+
			"cancel the deletion first", condition, model.FirstOf(finished, FewLines, ", ")))
	}
	return p
}
