package hold

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file follows the progress of topic deletions, to know what withdrawing one would still save.
// The controller sends the brokers three requests, and each destroys more:
//
//	UpdateMetadata            The brokers forget the topic and delete its committed offsets.
//	StopReplica               The replicas stop.
//	StopReplica with delete   The logs are deleted. It is now too late to withdraw the deletion.

// A deletion records the progress of a topic that is queued for deletion.
type deletion struct {
	inherited    bool   // an earlier controller may have begun it
	accepted     bool   // a client has been told that the topic is deleted
	lastEventSeq uint64 // the last event that listed the topic in work.deletingTopics

	// The requests that have been sent to at least one broker.
	forgotten bool // UpdateMetadata
	stopped   bool // StopReplica
	logsGone  bool // StopReplica with delete; also set if an earlier controller may have sent it
}

// deletionOf returns the progress of topic's deletion, or an empty deletion if none is being
// tracked. It never returns nil.
func (h *Hold) deletionOf(topic string) *deletion { return cmp.Or(h.deletions[topic], &deletion{}) }

// unfinishedDeletions returns the subset of topics whose deletion is still in progress. Once a deletion
// is complete, a topic with the same name is a different topic.
func (h *Hold) unfinishedDeletions(topics []string) []string {
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return h.deletions[topic] == nil })
}

// trackDeletion records a step that adds a topic to one of the controller's deletion sets, such as
// the topics to be deleted, or removes it from one.
func (h *Hold) trackDeletion(mark *model.Mark) {
	isOver := mark.Set == model.ToBeDeleted && !mark.On
	if isOver {
		delete(h.deletions, mark.Topic)
		return
	}

	event := h.engine.Current()
	d := h.deletions[mark.Topic]
	if d == nil {
		d = h.newDeletion(mark, event.Event)
		h.deletions[mark.Topic] = d
	}

	isHalted := mark.Set == model.IneligibleForDeletion && mark.On
	isAlreadyListed := d.lastEventSeq == event.Seq
	if isHalted || h.IsDropping() || isAlreadyListed {
		return
	}

	// The current event is working on this deletion.
	d.lastEventSeq = event.Seq
	h.work.deletingTopics = append(h.work.deletingTopics, mark.Topic)
	h.lastRequest = &request{kind: deletionRequest, eventSeq: event.Seq, topics: h.work.deletingTopics}
	if !d.logsGone && !h.IsStepped(mark.Topic) {
		h.addPrecondition(znode.DeleteTopicPath(mark.Topic))
	}
}

// newDeletion returns the initial state of a deletion that is first seen at mark, a step of event. The
// deletion is new if a watch has just reported it or the operator requested it during a pause. Any
// other may have been inherited from an earlier controller.
func (h *Hold) newDeletion(mark *model.Mark, event model.Event) *deletion {
	_, byWatch := event.(*model.TopicDeletion)
	isNew := (byWatch && mark.Set == model.ToBeDeleted) || h.IsStepped(mark.Topic)
	if isNew {
		return &deletion{}
	}
	return &deletion{inherited: true, logsGone: mayHaveBegun(h.engine.View().Topic(mark.Topic))}
}

// mayHaveBegun reports whether t's partition states suggest that a controller has already started
// deleting its logs.
func mayHaveBegun(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		// A partition's state znode is removed only after its logs.
		if p.Leadership == nil {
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
		ref := znode.ParsePath(op.Path)
		writesState := op.Kind == model.OpSet && ref.Kind == znode.PartitionStateKind
		if !writesState || h.deletions[ref.Topic] == nil {
			continue
		}

		if w.replacedStates == nil {
			w.replacedStates = map[model.TopicPartition]*model.LeaderAndIsr{}
		}

		// A deletion writes a partition's state repeatedly, and only the first write replaces the original.
		tp := ref.TopicPartition()
		if result.Ops[i].Code == model.CodeOK && w.replacedStates[tp] == nil {
			w.replacedStates[tp] = w.lastStateRead.replacedBy(op)
		}
	}
}

// trackForgottenTopics records the topics that r tells a broker to forget.
func (h *Hold) trackForgottenTopics(r *model.UpdateMetadataRequest) {
	if len(h.deletions) == 0 {
		return
	}

	for i := range r.Entries {
		entry := &r.Entries[i]
		if entry.Leadership.Leader == model.LeaderDuringDelete && h.deletions[entry.Topic] != nil {
			h.deletions[entry.Topic].forgotten = true
			h.work.erasure.markSent(committedOffsets, entry.Topic)
		}
	}
}

// trackStoppedReplica records that a broker is told to stop or delete a replica of a topic that is
// being deleted.
func (h *Hold) trackStoppedReplica(entry model.StopReplicaEntry) {
	d := h.deletions[entry.Topic]
	d.stopped = true
	if !entry.Delete {
		return
	}

	// The deletion can't be withdrawn any more, so it needs neither keypresses nor polling.
	d.logsGone = true
	h.work.erasure.markSent(replicaLogs, entry.Topic)
	delete(h.work.preconditions.paths, znode.DeleteTopicPath(entry.Topic))
}
