package hold

import (
	"cmp"

	"kstate/model"
)

// This file finds the request that a paused controller is working on, so that the operator can see it
// and abandon (withdraw) it. The details for each kind of request are in election.go,
// deletion_description.go and moves_description.go.

// These sentences appear in the descriptions of several kinds of request.
const (
	nothingDone     = "Nothing has been written or sent yet."
	alreadyAccepted = "A client has already been told that its request succeeded."
)

// A description records how far an election, deletion or reassignment has progressed and how the
// operator can withdraw it. It extends model.HeldRequest with fields that the UI doesn't need.
type description struct {
	model.HeldRequest
	request    *request
	partitions []model.TopicPartition // withdrawing rejects the clients that are waiting for these
	accepted   bool                   // a client has been told that the request succeeded
	unrestored []string               // what withdrawing can't undo: a short form of HeldRequest.Lost
}

func newDescription(r *request) *description {
	return &description{request: r, HeldRequest: model.HeldRequest{Own: r.origin == fromOperator}}
}

// describeTooLate describes a request that can no longer be withdrawn, for the reason why.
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

// A requestSummary describes all the controller's pending requests at one time.
type requestSummary struct {
	key summaryKey

	held    *description // the request that the controller is working on or about to start; may be nil
	stepped *description // the topic deletions that the operator requested during a pause; may be nil

	lossyPartitions []model.TopicPartition // where a requested election could lose records
	delayedRequest  string                 // what a client is waiting for; see DelayedRequest
}

// A summaryKey is the cache key for Hold.summary. It includes the state of the request znodes because
// they may lag slightly behind the controller.
type summaryKey struct {
	revision             int
	deletionZnodes       int
	hasElectionZnode     bool
	hasReassignmentZnode bool
}

// Request returns the election, deletion or reassignment that the controller is working on or about
// to start, or nil if there is none.
func (h *Hold) Request() *model.HeldRequest { return h.summary().held.shown() }

// Requests returns the results of both Request and Stepped. They come from the same snapshot, so
// the caller can compare them.
func (h *Hold) Requests() (held, stepped *model.HeldRequest) {
	summary := h.summary()
	return summary.held.shown(), summary.stepped.shown()
}

// summary returns the current summary of the requests, recomputing it if the cached one is stale.
func (h *Hold) summary() *requestSummary {
	key := summaryKey{
		revision:             h.revision,
		deletionZnodes:       h.Children(model.DeleteTopicsPath).Len(),
		hasElectionZnode:     !h.znode(model.PreferredReplicaElectionPath).Missing,
		hasReassignmentZnode: !h.znode(model.ReassignPartitionsPath).Missing,
	}
	if key != h.lastSummary.key {
		stepped := h.describeStepped()
		h.lastSummary = requestSummary{
			key:             key,
			stepped:         stepped,
			lossyPartitions: h.findLossyElections(),
			held:            cmp.Or(h.describeHeld(), stepped),
			delayedRequest:  h.findDelayedRequest(),
		}
	}
	return &h.lastSummary
}

// describeHeld describes the request that the controller is working on or about to start, or
// returns nil if there is none. It also returns nil if the next request is a deletion that the
// operator requested during a pause (see describeStepped).
func (h *Hold) describeHeld() *description {
	// The current event may be deleting topics. It resumes deletions only after its elections, so an
	// unwritten election comes first.
	if h.work.deletingTopics != nil && h.work.unwrittenChoices == nil {
		return h.describeDeletions(h.unfinishedDeletions(h.work.deletingTopics))
	}

	// Otherwise take the first event that has a request.
	for _, q := range h.Events() {
		if d := h.describeEvent(q); d != nil {
			return d
		}
		if _, isDeletion := q.Event.(*model.TopicDeletion); isDeletion && h.HasStepped() {
			return nil
		}
	}

	// Deletions and reassignments take several events, and the controller may be between two of them.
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

	// Reassignments come first, because any election in the same event is part of them. An event without
	// a request of its own, such as an ISR change, may be completing one.
	reassignment := r
	if r == nil && isCurrent {
		reassignment = h.completedMoves()
	}
	if reassignment.is(reassignmentRequest) {
		if d := h.describeReassignment(reassignment); d != nil {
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
	case h.isUndecidedElection(r):
		return h.describeUndecided(r)
	}
	return nil
}
