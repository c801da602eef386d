package hold

import (
	"maps"
	"slices"

	"kstate/model"
)

// This file keeps a deletion from erasing anything that the operator has not seen announced.
//
// A deletion is stepped if the operator has requested it during a pause. It stays so until the operator continues at full
// speed, or a broker is told to delete its logs. Only a key takes it that far, and every drop abandons it.

// OperatorWrites records that the operator is about to create the znodes at paths. It must be
// called before the write. If isPaused is true, any topic deletions that these znodes request will
// wait for a keypress before erasing data (see HasStepped).
func (h *Hold) OperatorWrites(paths []string, isPaused bool) {
	h.revision++
	h.operator.hasAsked = true
	for _, path := range paths {
		ref := model.ParsePath(path)
		switch ref.Kind {
		case model.DeleteTopicZnode, model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode:
			h.operator.znodes[path] = true
		}
		isTooLate := h.deletionOf(ref.Topic).logsGone // somebody has removed the marker of a deletion that is still queued
		if ref.Kind == model.DeleteTopicZnode && isPaused && !isTooLate {
			h.operator.steppedTopics[ref.Topic] = true
		}
	}
}

// Disown stops attributing the znode at path to the operator. If the znode requested a topic
// deletion, HasStepped no longer counts that deletion. Call Disown when the znode has been deleted
// or was never created, since any later znode at that path belongs to another client.
func (h *Hold) Disown(path string) {
	if h.operator.znodes[path] {
		h.revision++
		delete(h.operator.znodes, path)
		delete(h.operator.steppedTopics, model.ParsePath(path).Topic)
	}
}

// HasStepped reports whether there are any stepped deletions, which are topic deletions that the
// operator requested during a pause.
func (h *Hold) HasStepped() bool { return len(h.operator.steppedTopics) > 0 }

// Stepped returns a description of the stepped deletions (topic deletions that the operator
// requested during a pause), or nil if there are none.
func (h *Hold) Stepped() *model.HeldRequest {
	if !h.HasStepped() {
		return nil
	}
	return h.summary().stepped.shown()
}

func (h *Hold) describeStepped() *description {
	if !h.HasStepped() {
		return nil
	}
	return h.describeIntact(slices.Sorted(maps.Keys(h.operator.steppedTopics)))
}

// CarryOutStepped stops requiring keypresses for the topic deletions that the operator requested
// during a pause, so that they can finish. It returns a description of those deletions. It returns
// nil if there are none or if a scheduled Drop is about to withdraw them.
func (h *Hold) CarryOutStepped() *model.HeldRequest {
	if h.IsDropDue() {
		return nil
	}
	deletions := h.Stepped()
	h.revision++
	clear(h.operator.steppedTopics)
	return deletions
}

// erasedData identifies the kind of data that brokers erase in one phase of a topic deletion.
type erasedData uint8

const (
	committedOffsets erasedData = iota + 1
	replicaLogs
)

// An erasure tracks a phase of topic deletion that erases committed offsets or logs. It begins with
// the phase's first state transition and ends once every topic in the phase has been included in a
// request to a broker.
type erasure struct {
	data      erasedData
	topics    map[string]bool
	permitted bool // the operator has pressed a key at one of its steps
}

// trackErasure checks whether the step that the engine has just proposed will lead to a topic's
// offsets or logs being erased. If so, it adds the topic to h.work.erasure.
func (h *Hold) trackErasure(next model.Step) {
	if what, topic := erasureOf(next); h.deletions[topic] != nil {
		h.work.erasure.add(what, topic)
	}
}

// erasureOf returns the kind of data that the state transition s erases as part of a topic
// deletion, along with the topic. It returns zero values for any other step.
// Kafka: TopicDeletionManager.onTopicDeletion, onPartitionDeletion.
func erasureOf(s model.Step) (what erasedData, topic string) {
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
	return 0, ""
}

// ErasedTopic returns the topic whose committed offsets or logs are erased by the state transition
// s, or "" for any other step. The caller must check that the topic is actually being deleted.
func ErasedTopic(s model.Step) string {
	_, topic := erasureOf(s)
	return topic
}

func (e *erasure) add(what erasedData, topic string) {
	if e.data != what || len(e.topics) == 0 {
		*e = erasure{data: what, topics: map[string]bool{}}
	}
	e.topics[topic] = true
}

func (e *erasure) markSent(what erasedData, topic string) {
	if e.data == what {
		delete(e.topics, topic)
	}
}

// Erases reports whether the next step is part of a topic deletion phase that erases committed
// offsets or logs on real brokers.
func (h *Hold) Erases() bool {
	return h.opt.Protects && len(h.work.erasure.topics) > 0 && !h.IsDropping()
}

// ErasesLogs is like Erases, but reports true only for the phase that deletes the logs.
func (h *Hold) ErasesLogs() bool { return h.Erases() && h.work.erasure.data == replicaLogs }

// PermitErasure records that the operator has confirmed the displayed step with a keypress. The
// permission covers only the deletion phase to which that step belongs.
func (h *Hold) PermitErasure() { h.work.erasure.permitted = true }

// NeedsKeypress reports whether the controller must pause for confirmation because the next step
// erases committed offsets or logs. If isStepping is false, only deletions that the operator
// requested during a pause need confirmation.
func (h *Hold) NeedsKeypress(isStepping bool) bool {
	if !h.Erases() || h.work.erasure.permitted {
		return false
	}
	for topic := range h.operator.steppedTopics {
		if h.work.erasure.topics[topic] {
			return true
		}
	}
	return isStepping
}
