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

// OperatorWrites is called before the operator creates znodes. With isPaused, the deletions among them are stepped.
func (h *Hold) OperatorWrites(paths []string, isPaused bool) {
	h.revision++
	h.operatorAsked = true
	for _, path := range paths {
		ref := model.ParsePath(path)
		switch ref.Kind {
		case model.DeleteTopicZnode, model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode:
			h.ownZnodes[path] = true
		}
		isTooLate := h.deletionOf(ref.Topic).logsGone // somebody has removed the marker of a deletion that is still queued
		if ref.Kind == model.DeleteTopicZnode && isPaused && !isTooLate {
			h.stepped[ref.Topic] = true
		}
	}
}

// Disown is called if a znode has been deleted, or was not created after all. One of that path is somebody else's.
func (h *Hold) Disown(path string) {
	if h.ownZnodes[path] {
		h.revision++
		delete(h.ownZnodes, path)
		delete(h.stepped, model.ParsePath(path).Topic)
	}
}

// HasStepped reports whether any deletion is stepped.
func (h *Hold) HasStepped() bool { return len(h.stepped) > 0 }

// Stepped describes the stepped deletions. It is nil if there are none.
func (h *Hold) Stepped() *model.HeldRequest {
	if !h.HasStepped() {
		return nil
	}
	return h.describe().stepped.shown()
}

func (h *Hold) describeStepped() *description {
	if !h.HasStepped() {
		return nil
	}
	return h.describeKept(slices.Sorted(maps.Keys(h.stepped)))
}

// CarryOutStepped makes the stepped deletions ordinary ones, and returns them. It returns nil if there are none, or if a
// drop is about to abandon them.
func (h *Hold) CarryOutStepped() *model.HeldRequest {
	if h.IsDropDue() {
		return nil
	}
	deletions := h.Stepped()
	h.revision++
	clear(h.stepped)
	return deletions
}

// erased is what the brokers erase in a phase of a deletion.
type erased uint8

const (
	committedOffsets erased = iota + 1
	replicaLogs
)

// erasure is such a phase, from its first transition until a broker has been told of each topic.
type erasure struct {
	of        erased
	topics    map[string]bool
	permitted bool // the operator has pressed a key at one of its steps
}

// trackErasure looks at the step that an event has just proposed.
func (h *Hold) trackErasure(next model.Step) {
	if what, topic := erasureOf(next); h.deletions[topic] != nil {
		h.work.erasure.add(what, topic)
	}
}

// Kafka: TopicDeletionManager.onTopicDeletion, onPartitionDeletion.
func erasureOf(s model.Step) (what erased, topic string) {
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

// ErasedTopic returns the topic whose offsets or logs a transition erases if that topic is being deleted, or "".
func ErasedTopic(s model.Step) string {
	_, topic := erasureOf(s)
	return topic
}

func (e *erasure) add(what erased, topic string) {
	if e.of != what || len(e.topics) == 0 {
		*e = erasure{of: what, topics: map[string]bool{}}
	}
	e.topics[topic] = true
}

func (e *erasure) sent(what erased, topic string) {
	if e.of == what {
		delete(e.topics, topic)
	}
}

// Erases reports whether the next step belongs to a phase that erases offsets or logs on real brokers.
func (h *Hold) Erases() bool {
	return h.opt.Protects && len(h.work.erasure.topics) > 0 && !h.IsDropping()
}

// ErasesLogs reports whether that phase deletes the logs.
func (h *Hold) ErasesLogs() bool { return h.Erases() && h.work.erasure.of == replicaLogs }

// PermitErasure is called for a key that takes the step on the screen. It is good for that step's phase only.
func (h *Hold) PermitErasure() { h.work.erasure.permitted = true }

// NeedsKeypress reports whether the controller must pause before the next step, because that erases something. Unless the
// operator isStepping, only the stepped deletions count.
func (h *Hold) NeedsKeypress(isStepping bool) bool {
	if !h.Erases() || h.work.erasure.permitted {
		return false
	}
	for topic := range h.stepped {
		if h.work.erasure.topics[topic] {
			return true
		}
	}
	return isStepping
}
