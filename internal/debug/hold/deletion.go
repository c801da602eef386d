package hold

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file follows the deletions of topics, and describes what abandoning them puts back.

// A deletion records the progress of a topic that is queued for deletion.
type deletion struct {
	inherited    bool   // an earlier controller may have begun it
	forgotten    bool   // a broker has been told to forget it
	stopped      bool   // a broker has been told to stop its replicas
	logsGone     bool   // a broker has, or may have, been told to delete its logs
	accepted     bool   // a client has been told that it is deleted
	lastEventSeq uint64 // the last event that has listed it in work.deletingTopics
}

func (h *Hold) trackDeletion(mark *model.Mark) {
	if mark.Set == model.ToBeDeleted && !mark.On {
		delete(h.deletions, mark.Topic)
		return
	}
	event := h.engine.Current()
	d := h.deletions[mark.Topic]
	if d == nil {
		_, byWatch := event.Event.(*model.TopicDeletion)
		isNew := (byWatch && mark.Set == model.ToBeDeleted) || h.operator.steppedTopics[mark.Topic]
		d = &deletion{inherited: !isNew, logsGone: !isNew && mayHaveBegun(h.engine.View().Topic(mark.Topic))}
		h.deletions[mark.Topic] = d
	}
	isHalted := mark.Set == model.IneligibleForDeletion && mark.On
	if isHalted || h.IsDropping() || d.lastEventSeq == event.Seq {
		return
	}
	d.lastEventSeq = event.Seq
	h.work.deletingTopics = append(h.work.deletingTopics, mark.Topic)
	h.lastRequest = &request{kind: deletionRequest, eventSeq: event.Seq, topics: h.work.deletingTopics}
	if !d.logsGone {
		h.addPrecondition(model.DeleteTopicPath(mark.Topic))
	}
}

// mayHaveBegun reports whether t's partition states suggest that a controller has already started
// deleting its logs.
func mayHaveBegun(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.Leadership == nil { // the znodes of the states go after the logs
			return true
		}
		if _, begun := state.KeptISR(&p.Leadership.LeaderAndIsr, nil, nil); begun {
			return true
		}
	}
	return false
}

// trackReplacedStates saves the leader and ISR that each partition had before a topic deletion
// overwrote them. The saved ISR stays valid for two reasons. The leader is never notified of the
// smaller ISR, and it can no longer update the ISR itself.
func (h *Hold) trackReplacedStates(call *model.Call, result model.Result) {
	w := &h.work
	for i := range result.Ops {
		op := &call.Ops[i]
		ref := model.ParsePath(op.Path)
		if op.Kind != model.OpSet || ref.Kind != model.PartitionStateZnode || h.deletions[ref.Topic] == nil {
			continue
		}
		if w.replacedStates == nil {
			w.replacedStates = map[model.TopicPartition]*model.LeaderAndIsr{}
		}
		if tp := ref.TopicPartition(); result.Ops[i].Code == model.CodeOK && w.replacedStates[tp] == nil {
			w.replacedStates[tp] = w.lastStateRead.replacedBy(op)
		}
	}
}

func (h *Hold) trackForgottenTopics(r *model.UpdateMetadataRequest) {
	if len(h.deletions) == 0 {
		return
	}
	for i := range r.Entries {
		x := &r.Entries[i]
		if x.Leadership.Leader == model.LeaderDuringDelete && h.deletions[x.Topic] != nil {
			h.deletions[x.Topic].forgotten = true
			h.work.erasure.markSent(committedOffsets, x.Topic)
		}
	}
}

func (h *Hold) trackStoppedReplica(x model.StopReplicaEntry) {
	d := h.deletions[x.Topic]
	d.stopped = true
	if x.Delete {
		h.work.erasure.markSent(replicaLogs, x.Topic)
		d.logsGone = true
		delete(h.operator.steppedTopics, x.Topic)
		delete(h.work.preconditions.paths, model.DeleteTopicPath(x.Topic))
	}
}

// unfinishedDeletions returns the subset of topics whose deletion is still in progress. Once a deletion is
// complete, a topic with the same name is a different topic.
func (h *Hold) unfinishedDeletions(topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return h.deletions[topic] == nil })
}

// describeDeletions describes the deletion of the given topics. It skips unknown topics. It also
// skips deletions that the operator requested during a pause, because describeStepped covers those.
// It returns nil if it skips every topic.
func (h *Hold) describeDeletions(topics []string) *description {
	memory := h.engine.View()
	var kept, erased []string
	for _, topic := range topics {
		switch {
		case !memory.KnowsTopic(topic), h.operator.steppedTopics[topic]:
		case h.deletionOf(topic).logsGone:
			erased = append(erased, topic)
		default:
			kept = append(kept, topic)
		}
	}
	switch {
	case kept == nil && erased == nil:
		return nil
	case kept == nil:
		why := "the brokers have been told to delete the logs"
		if slices.ContainsFunc(erased, func(topic string) bool { return !h.deletionOf(topic).stopped }) { // see mayHaveBegun
			why = "an earlier controller may have deleted the logs"
		}
		return describeTooLate(h.deletionRequestOf(erased), "the deletion of "+nameFew(erased, "topic"), why)
	}
	return h.describeIntact(kept)
}

// describeIntact describes the deletion of topics whose logs are still intact, including how the
// operator can withdraw it.
func (h *Hold) describeIntact(kept []string) *description {
	memory := h.engine.View()
	r := newDescription(h.deletionRequestOf(kept))
	r.What = "the deletion of " + nameFew(kept, "topic")
	r.Done = "No log has been deleted, and the brokers have not been notified."
	r.Returns = "Abandoning removes the request, and the logs stay intact."
	if len(kept) > maxNamesInPhrase {
		r.Returns = "Abandoning removes the requests, and the logs stay intact: " + model.FirstOf(kept, maxTopicsListed, ", ") + "."
	}
	r.Withdrawal.Deletions = kept
	for _, topic := range kept {
		for n := range memory.Topic(topic).Partitions() {
			tp := model.TP(topic, n)
			r.partitions = append(r.partitions, tp)
			if was := h.work.replacedStates[tp]; was != nil {
				r.Withdrawal.Leaders = append(r.Withdrawal.Leaders, model.FormerLeader{TopicPartition: tp, Leader: was.Leader, ISR: was.ISR})
			}
		}
	}
	h.describeLosses(r)
	if slices.ContainsFunc(kept, func(topic string) bool { return h.deletionOf(topic).accepted }) {
		r.markAccepted()
	}
	return r
}

// deletionOf returns the progress of topic's deletion, or an empty deletion if none is being
// tracked. It never returns nil.
func (h *Hold) deletionOf(topic string) *deletion { return cmp.Or(h.deletions[topic], &deletion{}) }

// describeLosses adds warnings to r about the losses that will remain even if a topic deletion is
// withdrawn. For example, committed offsets are lost as soon as the brokers are notified of the
// deletion. Kafka: GroupCoordinator.onPartitionsDeleted,
// TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue, RemoteLogManager.stopPartitions.
func (h *Hold) describeLosses(r *description) {
	isInherited := func(topic string) bool { return h.deletionOf(topic).inherited }
	isUntold := func(topic string) bool { return !h.deletionOf(topic).forgotten }
	isIntact := func(topic string) bool { return isUntold(topic) && !isInherited(topic) }
	forgotten := slices.DeleteFunc(slices.Clone(r.Withdrawal.Deletions), isIntact)
	if len(forgotten) == 0 {
		return
	}
	r.Done = "No log has been deleted, but clients can no longer read or write."
	fate := " have been deleted."
	if slices.ContainsFunc(forgotten, isUntold) {
		r.Done = "No log has been deleted, but an earlier controller may have notified the brokers."
		fate = " may have been deleted."
	}
	if h.Gone() == nil && !slices.ContainsFunc(forgotten, isInherited) { // an earlier controller may have shrunk the ISRs
		r.Returns += " It also restores client access, with the previous leaders and ISRs."
	}
	r.Lost = "The consumers' committed offsets for " + nameFew(forgotten, "topic") + fate +
		" Each group will fall back to its auto.offset.reset unless it commits again first. A transaction that ends " +
		"during the deletion will commit or abort with its producer's next one. As a result, read_committed consumers " +
		"may miss committed records or see aborted ones. If no transaction follows, the original will hang (see " +
		"hanging-transaction)."
	r.unrestored = []string{"the consumers' committed offsets",
		"transactions that ended during the deletion, which may hang or wrongly commit or abort (see hanging-transaction)"}

	tiered := slices.DeleteFunc(forgotten, func(topic string) bool { return !h.deletionOf(topic).stopped || !h.isTiered(topic) })
	if len(tiered) > 0 {
		r.Lost += " Uploads from " + nameFew(tiered, "topic") + " to tiered storage won't resume until the leaders change."
		r.unrestored = append(r.unrestored, "uploads to tiered storage (until the leaders change)")
	}
}
