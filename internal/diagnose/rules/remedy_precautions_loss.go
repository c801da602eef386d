package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file guards against data loss in half-deleted topics, whose deletion request was removed by hand
// after the deletion had begun. The brokers that were up have already deleted their logs, and the
// controller still has the deletion queued in memory. A plan can then lose the remaining records in two ways:
//
//   - It starts a broker, which lets the controller finish the deletion (withQueuedDeletionPrecautions).
//   - It replaces the controller, and the new one elects an emptied replica (withFailoverLossWarning).

// withQueuedDeletionPrecautions protects the topics that may be half-deleted, if p starts a broker that
// their deletion is waiting for. Where the evidence allows it, p first cancels the deletion. Otherwise p
// gets a data loss warning. A simulation can't show the need for either, because it lacks the
// controller's in-memory state.
func (rp *remedyPlanner) withQueuedDeletionPrecautions(p Plan) Plan {
	if p.Has(CancelDeletion) {
		return p
	}

	toCancel, toWarnAbout := rp.deletionsResumedBy(p)
	if len(toCancel) > 0 {
		p = rp.withDeletionsCancelledFirst(p, toCancel)
	}
	if len(toWarnAbout) > 0 {
		p = p.withSideEffect(finding.LosesRecords, rp.queuedDeletionWarning(toWarnAbout))
	}
	return p
}

// deletionsResumedBy returns the topics whose deletion p may resume by starting one of their brokers.
// The evidence justifies a cancellation for those in toCancel, and only a warning for the others.
func (rp *remedyPlanner) deletionsResumedBy(p Plan) (toCancel, toWarnAbout []string) {
	started := p.Brokers(finding.ActionStart, finding.ActionStartEmpty)
	for _, topic := range model.SortedUnion(rp.deletionsWithoutRequest(), rp.possiblyHalfDeletedTopics()) {
		if !overlap(started, rp.deadBrokersHosting(topic)) {
			continue
		}
		if rp.mustCancelBeforeStart(topic) {
			toCancel = append(toCancel, topic)
		} else if !rp.replacesController(p) { // a new controller wouldn't know of the deletion
			toWarnAbout = append(toWarnAbout, topic)
		}
	}
	return toCancel, toWarnAbout
}

// withDeletionsCancelledFirst makes p cancel the deletion of the given topics before it starts any broker.
func (rp *remedyPlanner) withDeletionsCancelledFirst(p Plan, topics []string) Plan {
	// Once a broker has started, the next audit may find no sign of the deletions that are only
	// suspected. So this plan has to cancel those too.
	suspected := sortedKeys(rp.topicsAtRiskOfErasure())
	topics = model.SortedUnion(topics, suspected)
	p = rp.cancelToKeepLogs(topics, p)

	// The cancellation moves the controller to clear its queue, and the new one elects leaders for other topics too.
	return rp.withElectionLossWarning(p, topics...)
}

// queuedDeletionWarning returns the warning that the controller will finish deleting topics. It is
// conditional unless one of them is known to be in the controller's queue.
func (rp *remedyPlanner) queuedDeletionWarning(topics []string) string {
	warning := fmt.Sprintf("the controller will still delete %s unless you cancel the deletion first",
		text.FirstOf(topics, ShortListLen, ", "))

	for _, queued := range rp.deletionsWithoutRequest() {
		if slices.Contains(topics, queued) {
			return warning
		}
	}
	return "if a deletion request was removed by hand, " + warning
}

// withFailoverLossWarning warns of the records that a new controller's elections may lose, if p replaces
// the controller. Only unsimulated plans need this, because a simulation would reveal the loss.
func (rp *remedyPlanner) withFailoverLossWarning(p Plan) Plan {
	alreadyWarns := p.harm >= finding.LosesRecords
	if !rp.replacesController(p) || p.Has(CancelDeletion) || alreadyWarns {
		return p
	}
	return rp.withElectionLossWarning(p)
}

// withElectionLossWarning returns p with a warning if a new controller's elections may lose records:
//
//	records from orders-0 will be lost if a request to delete orders was removed by hand
//
// If no broker has responded yet, the plan also begins with a query, which would settle that condition.
// It skips the topics whose deletion p cancels, because that repairs their ISRs.
func (rp *remedyPlanner) withElectionLossWarning(p Plan, cancelledTopics ...string) Plan {
	atRisk, conditions := rp.lossesByElection(cancelledTopics)
	if len(atRisk) == 0 {
		return p
	}

	if !rp.answers().Informative() {
		p = QueryFirst(p)
	}
	warning := fmt.Sprintf("records from %s will be lost %s", NamePartitions(atRisk), conditions.Text())
	return p.withRecordLossIn(atRisk, warning)
}

// lossesByElection returns the offline partitions that may lose records when their last in-sync replica
// is elected, and the conditions under which they would.
func (rp *remedyPlanner) lossesByElection(
	skippedTopics []string,
) (atRisk []model.TopicPartition, conditions state.PossibleLosses) {
	risks := rp.znodes.ElectionRisks()
	for tp, partition := range partitionsNotBeingDeleted(rp.view) {
		if partition.IsOnline() || slices.Contains(skippedTopics, tp.Topic) {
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
	return atRisk, conditions
}
