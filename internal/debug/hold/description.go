package hold

import (
	"kstate/model"
	"kstate/model/frame"
)

// The operator can see the request that a paused controller is working on, and withdraw it. This file
// declares how such a request is described. The details for each kind of request are in election.go,
// deletion_description.go and moves_description.go.

// These sentences appear in the descriptions of several kinds of request.
const (
	nothingDone     = "Nothing has been written or sent yet."
	nothingElected  = "This election has written and sent nothing yet." // the replicas may have been reordered for it
	alreadyAccepted = "A client has already been told that its request succeeded."
)

// A description records how far an election, deletion or reassignment has progressed and how the
// operator can withdraw it. It extends frame.HeldRequest with fields that the UI doesn't need.
type description struct {
	frame.HeldRequest
	request    *request
	partitions []model.TopicPartition // withdrawing rejects the clients that are waiting for these
	accepted   bool                   // a client has been told that the request succeeded
	unrestored []string               // what withdrawing can't undo: a short form of HeldRequest.Lost
}

func newDescription(r *request) *description {
	return &description{request: r, HeldRequest: frame.HeldRequest{Own: r.origin == fromOperator}}
}

// describeTooLate describes a request that can no longer be withdrawn, for the reason why.
func describeTooLate(r *request, what, why string) *description {
	d := newDescription(r)
	d.What = what
	d.TooLate = why
	return d
}

// shown returns the part of d that the UI displays, or nil if d is nil.
func (d *description) shown() *frame.HeldRequest {
	if d == nil {
		return nil
	}
	return &d.HeldRequest
}

func (d *description) markAccepted() {
	d.accepted = true
	d.Done += " " + alreadyAccepted
}
