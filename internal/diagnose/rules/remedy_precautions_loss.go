package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file guards against data loss that a plan causes indirectly.
//
// Removing a topic's deletion request by hand doesn't stop the deletion: the controller still has it
// queued in memory, and the brokers that were up have already deleted their logs. A plan that starts
// another broker then lets the controller finish the deletion. A plan that replaces the controller may
// get an emptied replica elected.

// withQueuedDeletionPrecautions protects the topics whose deletion request was, or may have been, removed
// by hand, if p starts a broker that the deletion is waiting for. Where the evidence allows it, p first
// cancels the deletion. Otherwise p gets a data loss warning. A simulation can't show the need for
// either, because it lacks the controller's in-memory state.
func (rp *remedyPlanner) withQueuedDeletionPrecautions(p Plan) Plan {
	knownQueued := rp.queuedWithoutRequest()
	topics := model.SortedUnion(knownQueued, rp.possiblyHalfDeletedTopics())
	if len(topics) == 0 || p.Has(CancelDeletion) {
		return p
	}

	started := p.Brokers(finding.ActionStart, finding.ActionStartEmpty)
	var toCancel, toWarnAbout []string
	for _, topic := range topics {
		if !overlap(started, rp.deadBrokersHosting(topic)) {
			continue
		}
		if rp.needsCancelling(topic) {
			toCancel = append(toCancel, topic)
		} else if !rp.replacesController(p) { // a new controller wouldn't know of the deletion
			toWarnAbout = append(toWarnAbout, topic)
		}
	}

	if len(toCancel) > 0 {
		p = rp.withDeletionsCancelledFirst(p, toCancel)
	}
	if len(toWarnAbout) > 0 {
		p = p.withSideEffect(finding.LosesRecords, queuedDeletionWarning(toWarnAbout, knownQueued))
	}
	return p
}

// withDeletionsCancelledFirst makes p cancel the deletion of the given topics before it starts any broker.
func (rp *remedyPlanner) withDeletionsCancelledFirst(p Plan, topics []string) Plan {
	// Starting a broker can erase the evidence of other suspected deletions, so they can't wait.
	topics = model.SortedUnion(topics, sortedKeys(rp.doubtfulOutages()))

	// Cancelling a deletion replaces the controller.
	return rp.withElectionLossWarning(rp.cancelToKeepLogs(topics, p), topics...)
}

// queuedDeletionWarning returns the warning that the controller will finish deleting topics. It is
// conditional unless one of them is known to be in the controller's queue.
func queuedDeletionWarning(topics, knownQueued []string) string {
	names := text.FirstOf(topics, ShortListLen, ", ")
	if slices.ContainsFunc(topics, func(topic string) bool { return slices.Contains(knownQueued, topic) }) {
		return fmt.Sprintf("the controller will still delete %s unless you cancel the deletion first", names)
	}
	return fmt.Sprintf(
		"if a deletion request was removed by hand, the controller will still delete %s unless you cancel the deletion first",
		names)
}

// withFailoverLossWarning adds the warning of withElectionLossWarning to p if p replaces the
// controller. Only unsimulated plans need this, because a simulation would reveal the loss.
func (rp *remedyPlanner) withFailoverLossWarning(p Plan) Plan {
	alreadyWarns := p.harm >= finding.LosesRecords
	if !rp.replacesController(p) || p.Has(CancelDeletion) || alreadyWarns {
		return p
	}
	return rp.withElectionLossWarning(p)
}

// withElectionLossWarning adds a warning to p if electing the last in-sync replicas of the offline
// partitions may lose records:
//
//	records from orders-0 will be lost if a request to delete orders was removed by hand
//
// It skips the topics whose deletion p cancels, because that repairs their ISRs.
func (rp *remedyPlanner) withElectionLossWarning(p Plan, cancelledTopics ...string) Plan {
	risks := rp.znodes.ElectionRisks()
	var conditions state.PossibleLosses
	var atRisk []model.TopicPartition
	for tp, partition := range partitionsNotBeingDeleted(rp.view) {
		if partition.IsOnline() || slices.Contains(cancelledTopics, tp.Topic) {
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
	if len(atRisk) == 0 {
		return p
	}

	// The brokers' responses would show whether the records are really at risk.
	if anyBrokerResponded := rp.answers().Informative(); !anyBrokerResponded {
		p = QueryFirst(p)
	}
	warning := fmt.Sprintf("records from %s will be lost %s", NamePartitions(atRisk), conditions.Text())
	return p.withRecordLossIn(atRisk, warning)
}
