package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file warns of data loss that a plan causes indirectly: a started broker lets the controller
// finish a topic deletion, or a new controller elects a replica whose log has been emptied.
//
// A topic is "half-deleted" if its deletion request was removed by hand after the brokers had been told
// to delete its logs.

// withCostOfQueuedDeletions makes p cancel a topic's deletion before it starts brokers that the
// deletion is waiting for. It considers only deletions whose request znode was removed. The current
// controller still has these queued in memory and would finish them. A simulation can't show this,
// because it lacks that in-memory state. If there are too few signs to allow a cancellation, p gets
// a data loss warning instead.
func (rp *remedyPlanner) withCostOfQueuedDeletions(p Plan) Plan {
	queued := rp.queuedWithoutRequest()
	topics := slices.Concat(rp.suspectedTopics(), queued)
	if len(topics) == 0 || p.Has(CancelDeletion) {
		return p
	}
	slices.Sort(topics)
	topics = slices.Compact(topics)

	started := p.Brokers(finding.ActionStart, finding.ActionStartEmpty)
	var toCancel, toWarnAbout []string
	for _, topic := range topics {
		down := rp.downHosts(topic)
		if !overlap(started, down) {
			continue
		}
		if rp.needsCancelling(topic) {
			toCancel = append(toCancel, topic)
		} else if !rp.replacesController(p) {
			toWarnAbout = append(toWarnAbout, topic)
		}
	}

	if len(toCancel) > 0 {
		// Starting a broker can erase the signs for the other doubtful topics, so they can't wait.
		toCancel = append(toCancel, sortedKeys(rp.doubtfulOutages())...)
		slices.Sort(toCancel)
		toCancel = slices.Compact(toCancel)
		p = rp.withCostOfElections(rp.cancelToKeepLogs(toCancel, p), toCancel...)
	}
	if len(toWarnAbout) == 0 {
		return p
	}

	warning := fmt.Sprintf("the controller will still delete %s unless you cancel the deletion first",
		text.FirstOf(toWarnAbout, FewLines, ", "))
	if !slices.ContainsFunc(toWarnAbout, func(topic string) bool { return slices.Contains(queued, topic) }) {
		warning = "if a deletion request was removed by hand, " + warning
	}
	return p.withSideEffect(finding.LosesRecords, warning)
}

// withCostOfFailover adds a data loss warning to p if p replaces the controller. The warning names
// the offline partitions that may lose records when the new controller elects leaders. Only
// unsimulated plans need this, because a simulation would reveal the loss.
func (rp *remedyPlanner) withCostOfFailover(p Plan) Plan {
	if !rp.replacesController(p) || p.Has(CancelDeletion) || p.harm >= finding.LosesRecords {
		return p
	}
	return rp.withCostOfElections(p)
}

// withCostOfElections adds a data loss warning to p if electing the last in-sync replicas of the offline partitions may
// lose records. It skips the topics whose deletion p cancels, because that repairs their ISRs.
func (rp *remedyPlanner) withCostOfElections(p Plan, cancelled ...string) Plan {
	risks := rp.znodes.ElectionRisks()
	var conditions state.PossibleLosses
	var atRisk []model.TopicPartition
	for tp, partition := range partitionsNotBeingDeleted(rp.view) {
		if partition.IsOnline() || slices.Contains(cancelled, tp.Topic) {
			continue
		}
		nextLeader := model.NoLeader
		if isr := partition.ISR(); len(isr) > 0 {
			nextLeader = isr[0]
		}
		if condition := risks.LossIfElected(tp, nextLeader); condition != state.NoLossCondition {
			conditions.Add(condition, tp.Topic)
			atRisk = append(atRisk, tp)
		}
	}
	if atRisk == nil {
		return p
	}

	if !rp.answers().Informative() {
		p = QueryFirst(p)
	}
	warning := "records from " + NamePartitions(atRisk) + " will be lost " + conditions.Text()
	return sequence(p, Plan{loses: atRisk}).withSideEffect(finding.LosesRecords, warning)
}
