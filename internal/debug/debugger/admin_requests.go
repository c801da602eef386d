package debugger

import (
	"context"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// answer is what Ask returns.
type answer struct {
	response model.Response
	err      error
}

// Ask sends the controller a request, as a client would, and waits for the response. A paused controller
// responds when it has been stepped that far. An OperatorElects request has no response: Ask returns nil when
// the election is over. The error is ctx.Err(), or wraps ErrDropped.
func (s *Session) Ask(ctx context.Context, r model.Request) (model.Response, error) {
	answered := make(chan answer, 1)
	s.inLoop(func() {
		if election, ok := r.(*model.OperatorElects); ok {
			s.acceptNow(election)
			s.electionWaiter = answered
			return
		}
		s.sendRequest(r)
		s.replyWaiters[hold.OperatorRequestBit|s.lastRequestID] = answered
	})
	select {
	case a := <-answered:
		return a.response, a.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// answerListing answers a client's ListPartitionReassignments during a pause, and reports whether it has. That request
// is part of kafka-topics --describe, which must neither hang nor shorten the pause. The listener has authorized it.
// The engine never sees it, so it is in neither the history nor the journal.
func (s *Session) answerListing(in model.Input) bool {
	asked, ok := in.(*model.Asked)
	if !ok || !s.hasEngine() {
		return false
	}
	request, ok := asked.Request.(*model.ListPartitionReassignments)
	if !ok || !s.opt.Env.Connection().Connected { // without ZooKeeper, a failover would go unnoticed
		return false
	}
	response := s.hold.ListReassignments(request)
	if response == nil {
		return false
	}
	s.opt.Env.Perform(&model.Reply{RequestID: asked.ID, Response: response})
	return true
}

// failWaiters gives an error to the callers of Ask. The controller's own answers to their requests are not shown.
func (s *Session) failWaiters(err error) {
	for _, waiter := range s.replyWaiters {
		waiter <- answer{err: err}
	}
	clear(s.replyWaiters)
	if s.electionWaiter != nil {
		s.electionWaiter <- answer{err: err}
		s.electionWaiter = nil
	}
}

// sendRequest gives the controller a request in the operator's name, with the next free ID.
func (s *Session) sendRequest(a model.Request) {
	s.lastRequestID++
	s.acceptNow(&model.Asked{ID: hold.OperatorRequestBit | s.lastRequestID, From: "operator", Request: a})
}

// reassign sends the controller the request for a reassignment.
func (s *Session) reassign(c model.Reassign) {
	s.sendRequest(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: c.TopicPartition, Target: c.Target, Cancel: c.Cancel}}})
	if c.Cancel {
		s.cancelRequest = hold.OperatorRequestBit | s.lastRequestID
	}
}

// replyToOperator returns a step of the controller as a reply, and reports whether it answers a request of
// the operator.
func replyToOperator(step model.Step) (*model.Reply, bool) {
	r, ok := step.(*model.Reply)
	return r, ok && r.RequestID&hold.OperatorRequestBit != 0
}

// handleReply passes a reply to the caller of Ask that waits for it. If nobody waits, the outcome of a
// reassignment is shown on the screen.
func (s *Session) handleReply(r *model.Reply) {
	if waiter, ok := s.replyWaiters[r.RequestID]; ok {
		delete(s.replyWaiters, r.RequestID)
		waiter <- answer{response: r.Response}
		return
	}
	a, ok := r.Response.(*model.AlterPartitionReassignmentsResponse)
	if !ok || r.RequestID == s.leaders.request || s.hold.IsDropping() { // a leader move or a drop reports that
		return
	}
	if a.Error != model.ErrNone {
		s.notice(model.Error, "the reassignment was rejected: "+a.Error.String())
	}
	for _, p := range a.Partitions {
		what := "reassignment of " + p.TopicPartition.String()
		if r.RequestID == s.cancelRequest {
			what = "request to cancel the " + what
		}
		switch p.Error {
		case model.ErrNone:
			s.notice(model.Info, what+" was accepted")
		case model.ErrInvalidReplicaAssignment: // Kafka's answer gives no reason
			s.notice(model.Error, what+" was rejected: "+p.Error.String()+": brokers receiving a replica must be up")
		default:
			s.notice(model.Error, what+" was rejected: "+p.Error.String())
		}
	}
}
