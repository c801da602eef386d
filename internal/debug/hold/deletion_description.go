package hold

import (
	"slices"

	"kstate/model"
)

// This file tells the operator how far a paused topic deletion has got, and what abandoning
// (withdrawing) it would restore. deletion.go tracks the progress.

// describeDeletions describes the deletion of the given topics. It skips unknown topics. It also
// skips deletions that the operator requested during a pause, because describeStepped covers those.
// It returns nil if it skips every topic.
func (h *Hold) describeDeletions(topics []string) *description {
	view := h.engine.View()
	var intact, erased []string
	for _, topic := range topics {
		if !view.KnowsTopic(topic) || h.IsStepped(topic) {
			continue
		}
		if h.deletionOf(topic).logsGone {
			erased = append(erased, topic)
		} else {
			intact = append(intact, topic)
		}
	}

	switch {
	case intact == nil && erased == nil:
		return nil
	case intact == nil:
		return h.describeErased(erased)
	}

	// As long as any topic can be saved, describe only those that can.
	return h.describeIntact(intact)
}

// describeErased describes the deletion of topics whose logs may be gone, which can't be withdrawn.
func (h *Hold) describeErased(topics []string) *description {
	why := "the brokers have been told to delete the logs"

	// If this controller hasn't even stopped a topic's replicas, logsGone was only inferred by mayHaveBegun.
	isInferred := func(topic string) bool { return !h.deletionOf(topic).stopped }
	if slices.ContainsFunc(topics, isInferred) {
		why = "an earlier controller may have deleted the logs"
	}
	return describeTooLate(h.deletionRequestOf(topics), "the deletion of "+nameFew(topics, "topic"), why)
}

// describeIntact describes the deletion of topics whose logs are still intact, including how the
// operator can withdraw it.
func (h *Hold) describeIntact(topics []string) *description {
	d := newDescription(h.deletionRequestOf(topics))
	d.What = "the deletion of " + nameFew(topics, "topic")
	d.Done = "No log has been deleted, and the brokers have not been notified."
	d.Returns = "Abandoning removes the request, and the logs stay intact."
	if len(topics) > maxNamesInPhrase {
		d.Returns = "Abandoning removes the requests, and the logs stay intact: " + listTopics(topics) + "."
	}

	// Withdrawing also restores the leaders and ISRs that the deletion has overwritten.
	d.Withdrawal.Deletions = topics
	view := h.engine.View()
	for _, topic := range topics {
		for n := range view.Topic(topic).Partitions() {
			tp := model.TP(topic, n)
			d.partitions = append(d.partitions, tp)
			if old := h.work.replacedStates[tp]; old != nil {
				former := model.FormerLeader{TopicPartition: tp, Leader: old.Leader, ISR: old.ISR}
				d.Withdrawal.Leaders = append(d.Withdrawal.Leaders, former)
			}
		}
	}

	h.describeLosses(d)
	if slices.ContainsFunc(topics, func(topic string) bool { return h.deletionOf(topic).accepted }) {
		d.markAccepted()
	}
	return d
}

// describeLosses adds warnings to d about the losses that will remain even if a topic deletion is
// withdrawn. For example, committed offsets are lost as soon as the brokers are notified of the
// deletion. Kafka: GroupCoordinator.onPartitionsDeleted,
// TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue, RemoteLogManager.stopPartitions.
func (h *Hold) describeLosses(d *description) {
	var (
		notified     []string // the topics whose deletion the brokers know of, or may know of
		tiered       []string // those of them whose uploads to tiered storage have stopped
		anyUncertain bool     // only an earlier controller can have notified the brokers of some topic
		anyInherited bool
	)
	for _, topic := range d.Withdrawal.Deletions {
		progress := h.deletionOf(topic)
		if !progress.forgotten && !progress.inherited {
			continue
		}
		notified = append(notified, topic)
		if progress.stopped && h.isTiered(topic) {
			tiered = append(tiered, topic)
		}
		anyUncertain = anyUncertain || !progress.forgotten
		anyInherited = anyInherited || progress.inherited
	}
	if len(notified) == 0 {
		return
	}

	d.Done = "No log has been deleted, but clients can no longer read or write."
	offsetsFate := " have been deleted."
	if anyUncertain {
		d.Done = "No log has been deleted, but an earlier controller may have notified the brokers."
		offsetsFate = " may have been deleted."
	}

	// The ISRs may not come back as they were if a broker went down or an earlier controller shrank them.
	if h.DepartedBrokers() == nil && !anyInherited {
		d.Returns += " It also restores client access, with the previous leaders and ISRs."
	}

	d.Lost = "The consumers' committed offsets for " + nameFew(notified, "topic") + offsetsFate +
		" Each group will fall back to its auto.offset.reset unless it commits again first." +
		" A transaction that ends during the deletion will commit or abort with its producer's next one." +
		" As a result, read_committed consumers may miss committed records or see aborted ones." +
		" If no transaction follows, the original will hang (see hanging-transaction)."
	d.unrestored = []string{
		"the consumers' committed offsets",
		"transactions that ended during the deletion, which may hang or wrongly commit or abort (see hanging-transaction)",
	}

	if len(tiered) > 0 {
		d.Lost += " Uploads from " + nameFew(tiered, "topic") + " to tiered storage won't resume until the leaders change."
		d.unrestored = append(d.unrestored, "uploads to tiered storage (until the leaders change)")
	}
}
