package hold

import "kstate/model"

// This file finds the request that a paused controller is working on or about to start, so that the
// operator can see it and withdraw it. It looks in three places, in this order:
//
//  1. The topic deletions that the current event has begun.
//  2. The current event's request, and then those of the queued events.
//  3. A deletion or reassignment that an earlier event left unfinished.

// describeCurrentRequest describes the request that the controller is working on or about to start,
// or returns nil if there is none. It also returns nil if the next request is a stepped deletion: one
// that the operator requested during a pause.
func (h *Hold) describeCurrentRequest() *description {
	// An event resumes deletions only after its elections, so an unwritten election comes first.
	isDeleting := h.work.deletingTopics != nil
	isElecting := h.work.unwrittenChoices != nil
	if isDeleting && !isElecting {
		return h.describeDeletions(h.unfinishedDeletions(h.work.deletingTopics))
	}

	// Otherwise take the first event that has a request.
	for _, q := range h.Events() {
		if d := h.describeEvent(q); d != nil {
			return d
		}
		if _, isDeletion := q.Event.(*model.TopicDeletion); isDeletion && h.HasStepped() {
			return nil // describeStepped describes it
		}
	}
	return h.describeUnfinishedRequest()
}

// describeUnfinishedRequest describes the deletion or reassignment that the controller last worked on, or
// returns nil. These take several events, and the controller may be between two of them.
func (h *Hold) describeUnfinishedRequest() *description {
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

	// Reassignments come first, because any election in the same event is part of them.
	reassignment := r
	if r == nil && isCurrent {
		// An event without a request of its own, such as an ISR change, may be completing one.
		reassignment = h.completedMoves()
	}
	if reassignment.is(reassignmentRequest) {
		if d := h.describeReassignment(reassignment); d != nil {
			return d
		}
	}

	hasChosenLeaders := isCurrent && h.work.unwrittenChoices != nil
	hasWrittenLeaders := isCurrent && h.work.electionWritten
	switch {
	case hasChosenLeaders:
		return h.describeChoices(r)
	case hasWrittenLeaders:
		return describeTooLate(electionFor(r), "the election", "the new leaders are already in ZooKeeper")
	case r.is(deletionRequest):
		return h.describeDeletions(r.topics)
	case h.isUndecidedElection(r):
		return h.describeUndecided(r)
	}
	return nil
}
