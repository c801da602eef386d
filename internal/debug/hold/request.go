package hold

import (
	"cmp"
	"slices"

	"kstate/model"
)

// This file finds the request that a paused controller is working on. election.go, deletion.go and moves.go describe
// each kind, and what it takes to abandon it.

const nothingDone = "Nothing of it has been written or sent."

// request is a model.HeldRequest, with what the screen does not need.
type request struct {
	model.HeldRequest
	partitions []model.TopicPartition // for which abandoning it refuses the waiting clients
	accepted   bool                   // a client has already been told yes
	unrestored []string               // Lost, in a few words each
}

func tooLate(what, why string) *request {
	return &request{HeldRequest: model.HeldRequest{What: what, TooLate: why}}
}

// described is the result of the last describe.
type described struct {
	basis   descriptionBasis
	request *request               // may be nil
	lossy   []model.TopicPartition // see findLossyElections
}

// descriptionBasis has all that a description depends on. The znodes may be a moment behind the controller.
type descriptionBasis struct {
	revision  int
	markers   int
	elects    bool
	reassigns bool
}

// Request returns the request that the controller is working on or about to begin, or nil.
func (h *Hold) Request() *model.HeldRequest {
	if r := h.describe().request; r != nil {
		return &r.HeldRequest
	}
	return nil
}

const toldYes = "A client has already been told that its request succeeded."

func (h *Hold) describe() *described {
	basis := descriptionBasis{
		revision:  h.revision,
		markers:   h.Children(model.DeleteTopicsPath).Len(),
		elects:    !h.znode(model.PreferredReplicaElectionPath).Missing,
		reassigns: !h.znode(model.ReassignPartitionsPath).Missing,
	}
	if basis == h.described.basis {
		return &h.described
	}
	r := h.findRequest()
	if r != nil && r.accepted {
		r.Done += " " + toldYes
	}
	h.described = described{basis, r, h.findLossyElections()}
	return &h.described
}

func (h *Hold) findRequest() *request {
	w := &h.work
	events := h.Events()
	if w.deleting != nil && w.choices == nil { // an event resumes deletions after its elections
		return h.describeDeletions(w.deleting)
	}
	if w.choices != nil || w.elected {
		if r := h.describeMoves(h.movesOf(events[0])); r != nil { // the election is a part of it
			return r
		}
		if w.choices != nil {
			return h.describeChoices(events[0].Event)
		}
		return tooLate("the election", "its new leaders are written to ZooKeeper")
	}
	for _, q := range events {
		if r := h.requestOf(q); r != nil {
			return r
		}
	}
	return cmp.Or(h.describeDeletions(h.stepped.topics), h.describeMoves(h.stepped.moves, false))
}

// requestOf describes the request of an event that has not elected or deleted anything yet. It may be nil.
func (h *Hold) requestOf(q model.QueuedEvent) *request {
	if e, ok := h.undecidedElection(q); ok {
		var unclean []model.TopicPartition
		if e.strategy == model.OfflineUncleanStrategy {
			unclean = e.partitions
		}
		return h.describeElection(e, unclean)
	}
	if _, ok := q.Event.(*model.TopicDeletion); ok {
		unread := slices.DeleteFunc(h.Children(model.DeleteTopicsPath).Names(), h.engine.View().IsQueued)
		return h.describeDeletions(unread)
	}
	return h.describeMoves(h.movesOf(q))
}

// BeginsRequest reports whether a step begins an election, a deletion or a reassignment that somebody has asked for.
func (h *Hold) BeginsRequest(step model.Step) bool {
	begin, ok := step.(*model.Begin)
	return ok && h.requestOf(begin.Event) != nil
}
