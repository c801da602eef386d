package debugger

import (
	"context"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// An askResult holds the return values of Session.Ask.
type askResult struct {
	response model.Response
	err      error
}

// Ask sends r to the controller as a client would and waits for the response. A paused controller responds
// only once it has been stepped far enough. An OperatorElects request has no response, so Ask returns nil
// when the election finishes. A non-nil error is either ctx.Err() or wraps ErrDropped.
func (s *Session) Ask(ctx context.Context, r model.Request) (model.Response, error) {
	answered := make(chan askResult, 1)
	s.runInLoop(func() {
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

// interceptListReassignments responds directly to a client's ListPartitionReassignments request during a pause,
// and reports whether it did. This keeps kafka-topics --describe, which sends the request, from
// hanging or shortening the pause. The listener has already authorized the request. Because the
// request bypasses the engine, it appears in neither the history nor the journal.
func (s *Session) interceptListReassignments(in model.Input) bool {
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

// failWaiters makes all pending calls to Ask return err. Those callers won't see any response that
// the controller sends later.
func (s *Session) failWaiters(err error) {
	for _, waiter := range s.replyWaiters {
		waiter <- askResult{err: err}
	}
	clear(s.replyWaiters)
	if s.electionWaiter != nil {
		s.electionWaiter <- askResult{err: err}
		s.electionWaiter = nil
	}
}

// sendRequest submits a request to the controller on the operator's behalf, using the next unused request ID.
func (s *Session) sendRequest(a model.Request) {
	s.lastRequestID++
	s.acceptNow(&model.Asked{ID: hold.OperatorRequestBit | s.lastRequestID, From: "operator", Request: a})
}

// reassign sends the controller an AlterPartitionReassignments request that starts or cancels the
// reassignment in c.
func (s *Session) reassign(c model.Reassign) {
	s.sendRequest(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: c.TopicPartition, Target: c.Target, Cancel: c.Cancel}}})
	if c.Cancel {
		s.cancelRequest = hold.OperatorRequestBit | s.lastRequestID
	}
}

// replyToOperator returns step as a *model.Reply, or nil if it is another kind of step. The boolean
// reports whether the reply is to one of the operator's requests.
func replyToOperator(step model.Step) (*model.Reply, bool) {
	r, ok := step.(*model.Reply)
	return r, ok && r.RequestID&hold.OperatorRequestBit != 0
}

// handleReply delivers r to the Ask call that is waiting for it. If there is none and r is a
// reassignment response, the result is shown to the operator instead.
func (s *Session) handleReply(r *model.Reply) {
	if waiter, ok := s.replyWaiters[r.RequestID]; ok {
		delete(s.replyWaiters, r.RequestID)
		waiter <- askResult{response: r.Response}
		return
	}
	a, ok := r.Response.(*model.AlterPartitionReassignmentsResponse)
	if !ok || r.RequestID == s.leaderMoves.reorderRequestID || s.hold.IsDropping() { // a leader move or a drop reports that
		return
	}
	if a.Error != model.ErrNone {
		s.notify(model.Error, "the reassignment was rejected: "+a.Error.String())
	}
	for _, p := range a.Partitions {
		what := "reassignment of " + p.TopicPartition.String()
		if r.RequestID == s.cancelRequest {
			what = "request to cancel the " + what
		}
		switch p.Error {
		case model.ErrNone:
			s.notify(model.Info, what+" was accepted")
		case model.ErrInvalidReplicaAssignment: // Kafka's answer gives no reason
			s.notify(model.Error, what+" was rejected: "+p.Error.String()+": brokers receiving a replica must be up")
		default:
			s.notify(model.Error, what+" was rejected: "+p.Error.String())
		}
	}
}
