package hold

import (
	"maps"
	"slices"

	"kstate/model"
)

// A topic deletion is stepped if the operator requested it while the controller was paused, in order to
// watch it step by step. It stays stepped until the operator continues at full speed or a broker is
// told to delete its logs. Only a keypress can take it that far (see erasure.go), and dropping the
// controller's pending step withdraws it.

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

		// The logs can already be gone if somebody removed the znode of a deletion that is still queued.
		isTooLate := h.deletionOf(ref.Topic).logsGone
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

// Stepped returns a description of the stepped deletions (see HasStepped), or nil if there are none.
func (h *Hold) Stepped() *model.HeldRequest {
	if !h.HasStepped() {
		return nil
	}
	return h.summary().stepped.shown()
}

// describeStepped computes the description that Stepped returns.
func (h *Hold) describeStepped() *description {
	if !h.HasStepped() {
		return nil
	}
	return h.describeIntact(slices.Sorted(maps.Keys(h.operator.steppedTopics)))
}

// CarryOutStepped stops requiring keypresses for the stepped deletions (see HasStepped), so that they
// can finish. It returns a description of those deletions. It returns nil if there are none or if a
// scheduled Drop is about to withdraw them.
func (h *Hold) CarryOutStepped() *model.HeldRequest {
	if h.IsDropDue() {
		return nil
	}

	deletions := h.Stepped()
	h.revision++
	clear(h.operator.steppedTopics)
	return deletions
}
