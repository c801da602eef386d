package hold

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file keeps a topic deletion from erasing data before the operator has seen the warning. Two
// phases of a deletion erase data. Each begins with state transitions, which are still harmless, and
// ends with a request that makes the brokers erase something:
//
//	transition                           request          erases
//	partition to NonExistentPartition    UpdateMetadata   the consumers' committed offsets
//	replica to ReplicaDeletionStarted    StopReplica      the logs
//
// An operator who is stepping through the deletion confirms each phase. For a stepped deletion (see
// stepped.go), the second phase begins sooner, at the first write to the topic's znodes. That write shrinks
// each ISR to one arbitrary member. If kstate were killed after it, the next controller could not tell which
// replicas have all the records.

// erasedData identifies the kind of data that brokers erase in one phase of a topic deletion.
type erasedData uint8

const (
	nothingErased erasedData = iota
	committedOffsets
	replicaLogs
)

// An erasure tracks one of the two phases. It begins with the phase's first state transition and ends
// once every topic in the phase has been included in a request to a broker.
type erasure struct {
	data      erasedData
	topics    map[string]bool // the topics whose request has not been sent yet
	permitted bool            // the operator has confirmed it
}

// add includes topic in the phase that erases the given data. If that phase isn't in progress, add
// starts it, and the operator's earlier permission lapses.
func (e *erasure) add(data erasedData, topic string) {
	if e.data != data || len(e.topics) == 0 {
		*e = erasure{data: data, topics: map[string]bool{}}
	}
	e.topics[topic] = true
}

// markSent records that a broker has been told to erase the given data for topic.
func (e *erasure) markSent(data erasedData, topic string) {
	if e.data == data {
		delete(e.topics, topic)
	}
}

// trackErasure checks whether the step that the engine has just proposed will lead to a topic's
// offsets or logs being erased. If so, it adds the topic to h.work.erasure.
func (h *Hold) trackErasure(next model.Step) {
	if data, topic := erasureOf(next); h.deletions[topic] != nil {
		h.work.erasure.add(data, topic)
	}

	if !h.HasStepped() {
		return
	}
	for _, topic := range RewrittenTopics(next) {
		if h.IsStepped(topic) && h.deletions[topic] != nil {
			h.work.erasure.add(replicaLogs, topic)
		}
	}
}

// RewrittenTopics returns the topics whose znodes s changes, apart from their markers. A topic may be repeated.
func RewrittenTopics(s model.Step) (topics []string) {
	call, isCall := s.(*model.Call)
	if !isCall || !call.Writes() {
		return nil
	}

	for i := range call.Ops {
		ref := znode.ParsePath(call.Ops[i].Path)
		if call.Ops[i].Kind.Writes() && ref.Topic != "" && ref.Kind != znode.DeleteTopicKind {
			topics = append(topics, ref.Topic)
		}
	}
	return topics
}

// erasureOf returns the kind of data that the state transition s erases as part of a topic
// deletion, along with the topic. It returns zero values for any other step.
// Kafka: TopicDeletionManager.onTopicDeletion, onPartitionDeletion.
func erasureOf(s model.Step) (data erasedData, topic string) {
	switch s := s.(type) {
	case *model.MovePartition:
		if s.To == model.NonExistentPartition {
			return committedOffsets, s.Topic
		}
	case *model.MoveReplica:
		if s.To == model.ReplicaDeletionStarted {
			return replicaLogs, s.Topic
		}
	}
	return nothingErased, ""
}

// ErasedTopic returns the topic whose committed offsets or logs are erased by the state transition
// s, or "" for any other step. The caller must check that the topic is actually being deleted.
func ErasedTopic(s model.Step) string {
	_, topic := erasureOf(s)
	return topic
}

// Erases reports whether the next step is part of a topic deletion phase that erases committed
// offsets or logs on real brokers.
func (h *Hold) Erases() bool {
	return h.opt.HasRealBrokers && len(h.work.erasure.topics) > 0 && !h.IsDropping()
}

// ErasesLogs is like Erases, but reports true only for the phase that deletes the logs.
func (h *Hold) ErasesLogs() bool { return h.Erases() && h.work.erasure.data == replicaLogs }

// Unconfirmed returns the sorted topics whose offsets or logs are erased by the phase that Erases reports.
// It returns nil if there is no such phase, or the operator has confirmed it.
func (h *Hold) Unconfirmed() []string {
	const isStepping = true
	if !h.NeedsKeypress(isStepping) {
		return nil
	}

	// A phase takes up its topics one by one, but a single confirmation covers them all.
	topics := maps.Clone(h.work.erasure.topics)
	view := h.engine.View()
	for _, topic := range h.unfinishedDeletions(h.work.deletingTopics) {
		if !view.TopicsIneligibleForDeletion.Has(topic) {
			topics[topic] = true
		}
	}
	return slices.Sorted(maps.Keys(topics))
}

// PermitErasure records that the operator has confirmed the phase of the displayed step. If that deletes logs,
// it returns the stepped deletions among its topics. Their markers must be written first (see MarkersCall).
func (h *Hold) PermitErasure() (needMarkers []string) {
	if h.ErasesLogs() {
		needMarkers = slices.DeleteFunc(h.Unconfirmed(), func(topic string) bool { return !h.IsStepped(topic) })
	}
	h.work.erasure.permitted = true
	return needMarkers
}

// NeedsKeypress reports whether the controller must pause for confirmation because the next step
// erases committed offsets or logs. If isStepping is false, only stepped deletions need confirmation.
func (h *Hold) NeedsKeypress(isStepping bool) bool {
	if !h.Erases() {
		return false
	}

	e := &h.work.erasure
	for topic := range h.operator.stepped {
		// Only its marker lets a deletion go on to the logs, whatever has been confirmed.
		if e.topics[topic] && (!e.permitted || e.data == replicaLogs) {
			return true
		}
	}
	return isStepping && !e.permitted
}
