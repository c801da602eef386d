package hold

import (
	"cmp"

	"kstate/model"
)

// This file finds the request that a paused controller is working on. election.go, deletion.go and moves.go describe
// each kind, and what it takes to abandon it.

const nothingDone = "Nothing has been written or sent yet."

const alreadyAccepted = "A client has already been told that its request succeeded."

// A description records how far an election, deletion or reassignment has progressed and how the
// operator can withdraw it. It extends model.HeldRequest with fields that the UI doesn't need.
type description struct {
	model.HeldRequest
	request    *request
	partitions []model.TopicPartition // for which abandoning it refuses the waiting clients
	accepted   bool                   // a client has already been told yes
	unrestored []string               // Lost, in a few words each
}

func newDescription(r *request) *description {
	return &description{request: r, HeldRequest: model.HeldRequest{Own: r.origin == fromOperator}}
}

func describeTooLate(r *request, what, why string) *description {
	d := newDescription(r)
	d.What = what
	d.TooLate = why
	return d
}

// shown returns the part of d that the UI displays, or nil if d is nil.
func (d *description) shown() *model.HeldRequest {
	if d == nil {
		return nil
	}
	return &d.HeldRequest
}

func (d *description) markAccepted() {
	d.accepted = true
	d.Done += " " + alreadyAccepted
}

// requestSummary caches the result of the last call to describe.
type requestSummary struct {
	key             summaryKey
	held            *description           // may be nil
	stepped         *description           // may be nil
	lossyPartitions []model.TopicPartition // see findLossyElections
	delayedRequest  string                 // see DelayedRequest
}

// A summaryKey is the cache key for Hold.summary. It includes the state of the request
// znodes because they may lag slightly behind the controller.
type summaryKey struct {
	revision  int
	markers   int
	elects    bool
	reassigns bool
}

// Request returns the election, deletion or reassignment that the controller is working on or about
// to start, or nil if there is none.
func (h *Hold) Request() *model.HeldRequest { return h.summary().held.shown() }

// Requests returns the results of both Request and Stepped. They come from the same snapshot, so
// the caller can compare them.
func (h *Hold) Requests() (held, stepped *model.HeldRequest) {
	found := h.summary()
	return found.held.shown(), found.stepped.shown()
}

func (h *Hold) summary() *requestSummary {
	basis := summaryKey{
		revision:  h.revision,
		markers:   h.Children(model.DeleteTopicsPath).Len(),
		elects:    !h.znode(model.PreferredReplicaElectionPath).Missing,
		reassigns: !h.znode(model.ReassignPartitionsPath).Missing,
	}
	if basis != h.lastSummary.key {
		h.lastSummary = requestSummary{key: basis, stepped: h.describeStepped(), lossyPartitions: h.findLossyElections()}
		h.lastSummary.held = cmp.Or(h.describeHeld(), h.lastSummary.stepped)
		h.lastSummary.delayedRequest = h.findDelayedRequest()
	}
	return &h.lastSummary
}

// describeHeld describes the request that the controller is working on or about to start, or
// returns nil if there is none. It also returns nil if the next request is a deletion that the
// operator requested during a pause (see describeStepped).
func (h *Hold) describeHeld() *description {
	w := &h.work
	if w.deletingTopics != nil && w.unwrittenChoices == nil { // an event resumes deletions after its elections
		return h.describeDeletions(h.unfinishedDeletions(w.deletingTopics))
	}
	for _, q := range h.Events() {
		if d := h.describeEvent(q); d != nil {
			return d
		}
		if _, deletes := q.Event.(*model.TopicDeletion); deletes && h.HasStepped() {
			return nil
		}
	}
	switch {
	case h.lastRequest.is(deletionRequest):
		return h.describeDeletions(h.unfinishedDeletions(h.lastRequest.topics))
	case h.lastRequest.is(reassignmentRequest):
		return h.describeReassignment(h.lastRequest)
	}
	return nil
}

// describeEvent describes the request that event q handles, or returns nil if there is none. The
// event must not have started deleting any topics.
func (h *Hold) describeEvent(q model.QueuedEvent) *description {
	r := h.requestOf(q)
	isCurrent := q.Seq == h.engine.EventSeq()
	moves := r
	if r == nil && isCurrent {
		moves = h.completedMoves()
	}
	if moves.is(reassignmentRequest) {
		if d := h.describeReassignment(moves); d != nil { // any election is a part of it
			return d
		}
	}
	switch {
	case isCurrent && h.work.unwrittenChoices != nil:
		return h.describeChoices(r)
	case isCurrent && h.work.electionWritten:
		return describeTooLate(electionFor(r), "the election", "the new leaders are already in ZooKeeper")
	case r.is(deletionRequest):
		return h.describeDeletions(r.topics)
	case !h.isUndecidedElection(r):
		return nil
	case r.strategy == model.OfflineUncleanStrategy:
		return h.describeElection(r, r.partitions)
	}
	return h.describeElection(r, nil)
}
