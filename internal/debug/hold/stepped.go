package hold

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A topic deletion is stepped if the operator requested it while the controller was paused, in order to
// watch it step by step. Its request exists only here, and only for the present controller epoch, so no
// crash or failover can complete it. The caller shows it to the engine with AddStepped.
//
// Once the operator has confirmed the loss of the logs (see erasure.go), the caller writes the marker
// under /admin/delete_topics. That makes it an ordinary deletion.

// A steppedDeletion is what a Hold knows about a stepped deletion, besides its progress.
type steppedDeletion struct {
	// mayHaveMarker is set if a client has requested the same deletion, or kstate has tried to write the
	// marker. The deletion then counts as abandoned only once ZooKeeper has confirmed the marker's removal.
	mayHaveMarker bool
}

// CanStep reports whether a deletion of topic can be stepped. It can't if the logs are already gone, as
// when somebody has removed the marker of a deletion that is still queued.
func (h *Hold) CanStep(topic string) bool { return !h.deletionOf(topic).logsGone }

// RequestStepped requests a stepped deletion. The caller must then fire the watch on /admin/delete_topics.
func (h *Hold) RequestStepped(topic string) {
	h.OperatorWrites([]string{znode.DeleteTopicPath(topic)})
	h.operator.stepped[topic] = &steppedDeletion{}

	// If the topic was still queued, the pending step may be one of its deletion already.
	h.trackErasure(h.engine.At())
}

// IsStepped reports whether topic's deletion is stepped.
func (h *Hold) IsStepped(topic string) bool { return h.operator.stepped[topic] != nil }

// HasStepped reports whether there are any stepped deletions.
func (h *Hold) HasStepped() bool { return len(h.operator.stepped) > 0 }

// SteppedTopics returns the sorted topics of the stepped deletions.
func (h *Hold) SteppedTopics() []string { return slices.Sorted(maps.Keys(h.operator.stepped)) }

// Stepped returns a description of the stepped deletions, or nil if there are none.
func (h *Hold) Stepped() *frame.HeldRequest {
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
	return h.describeIntact(h.SteppedTopics())
}

// AddStepped adds the stepped deletions to the result of call, if that lists /admin/delete_topics. It must
// be called before the result is recorded, so that a replay gives the engine the same result.
func (h *Hold) AddStepped(call *model.Call, result *model.Result) {
	if !h.HasStepped() {
		return
	}

	for i := range result.Ops {
		op := &call.Ops[i]
		listing := &result.Ops[i]
		if op.Kind != model.OpChildren || op.Path != znode.DeleteTopicsPath || listing.Code != model.CodeOK {
			continue
		}

		var unwritten []string
		for _, topic := range h.SteppedTopics() {
			if slices.Contains(listing.Children, topic) {
				h.operator.stepped[topic].mayHaveMarker = true
			} else {
				unwritten = append(unwritten, topic)
			}
		}
		listing.AddUnwritten(unwritten)
	}
}

// MarkersCall returns the call that writes the markers of the given stepped deletions, to which the
// operator has agreed. The caller must perform it and pass the result to FinishMarkers. It must take and
// drop no step until then.
func (h *Hold) MarkersCall(topics []string) *model.Call {
	call := &model.Call{Purpose: "create_delete_marker", Fenced: true, Epoch: h.engine.View().EpochZkVersion}
	for _, topic := range topics {
		h.operator.stepped[topic].mayHaveMarker = true
		call.Ops = append(call.Ops, model.Op{Kind: model.OpCreate, Path: znode.DeleteTopicPath(topic)})
	}
	return call
}

// FinishMarkers makes ordinary deletions of those whose markers have been written. The others stay stepped,
// and need a new confirmation.
func (h *Hold) FinishMarkers(written []string) {
	h.revision++
	for _, topic := range written {
		delete(h.operator.stepped, topic)
		if slices.Contains(h.work.deletingTopics, topic) {
			h.addPrecondition(znode.DeleteTopicPath(topic))
		}
	}
}

// hasNoMarker reports whether topic's deletion is stepped, and ZooKeeper is not known to have any trace of it.
func (h *Hold) hasNoMarker(topic string) bool {
	deletion := h.operator.stepped[topic]
	isInZooKeeper := h.tree().Find(znode.DeleteTopicPath(topic)) != nil && !h.tree().IsUnwritten(topic)
	return deletion != nil && !deletion.mayHaveMarker && !isInZooKeeper
}

// forgetStepped ends the stepped deletions. None may outlive its controller epoch, or the next one would
// carry it out unasked.
func (h *Hold) forgetStepped() {
	for topic := range h.operator.stepped {
		h.Disown(znode.DeleteTopicPath(topic))
	}
}
