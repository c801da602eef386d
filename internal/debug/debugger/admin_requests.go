package debugger

import (
	"cmp"
	"context"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
)

// This file sends admin requests, such as AlterPartitionReassignments, to the controller on the
// operator's behalf and routes the replies. The controller handles them like any client's requests. Their
// IDs have hold.OperatorRequestBit set, so that the replies come here instead of going to the network.

// operatorRequests tracks the operator's admin requests and the calls to Ask that are waiting for them.
type operatorRequests struct {
	lastNumber   uint64 // the last request's ID, without hold.OperatorRequestBit
	lastCancelID uint64 // the ID of the last request that cancels a reassignment

	replyWaiters   map[uint64]chan<- askResult // by request ID
	electionWaiter chan<- askResult            // waits for an OperatorElects to finish; may be nil
	reassignments  map[uint64]pendingCommand   // the commands whose reply is the controller's response, by request ID
}

// An askResult holds the return values of Session.Ask.
type askResult struct {
	response model.Response
	err      error
}

// Ask sends r to the controller as a client would and waits for the response. A paused controller responds
// only once it has been stepped far enough. An OperatorElects request has no response, so Ask returns nil
// when the election finishes. A non-nil error is either ctx.Err() or wraps ErrDropped.
func (s *Session) Ask(ctx context.Context, r model.Request) (model.Response, error) {
	done := make(chan askResult, 1)
	s.runInLoop(func() {
		if election, ok := r.(*model.OperatorElects); ok {
			s.acceptNow(election)
			s.requests.electionWaiter = done
			return
		}
		id := s.sendRequest(r)
		s.requests.replyWaiters[id] = done
	})

	select {
	case result := <-done:
		return result.response, result.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// interceptListReassignments responds directly to a client's ListPartitionReassignments request during
// a pause, and reports whether it did. This keeps kafka-topics --describe, which sends the request,
// from hanging or shortening the pause. The listener has already authorized the request. Because the
// request bypasses the engine, it appears in neither the history nor the journal.
func (s *Session) interceptListReassignments(in model.Input) bool {
	asked, ok := in.(*model.Asked)
	if !ok || !s.hasEngine() {
		return false
	}
	request, ok := asked.Request.(*model.ListPartitionReassignments)
	if !ok {
		return false
	}

	// Without ZooKeeper, kstate wouldn't notice that another controller has taken over.
	if !s.opt.Env.Connection().Connected {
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
	for _, waiter := range s.requests.replyWaiters {
		waiter <- askResult{err: err}
	}
	clear(s.requests.replyWaiters)
	s.failReassignments(err)

	if s.requests.electionWaiter != nil {
		s.requests.electionWaiter <- askResult{err: err}
		s.requests.electionWaiter = nil
	}
}

// sendRequest submits a request to the controller on the operator's behalf and returns its ID.
func (s *Session) sendRequest(request model.Request) (id uint64) {
	s.requests.lastNumber++
	id = hold.OperatorRequestBit | s.requests.lastNumber
	s.acceptNow(&model.Asked{ID: id, From: "operator", Request: request})
	return id
}

// isOperatorRequest reports whether the request with the given ID came from the operator.
func isOperatorRequest(id uint64) bool { return id&hold.OperatorRequestBit != 0 }

// reassign sends the controller a request that starts or cancels the reassignment in c.
func (s *Session) reassign(cmd pendingCommand, c command.Reassign) (async bool) {
	return s.alterReassignments(cmd, []model.ReassignmentTarget{model.ReassignmentTarget(c)})
}

// alterReassignments sends an AlterPartitionReassignments request for cmd. Either all targets are
// cancellations, or none is. It reports whether handleReply will complete cmd.
func (s *Session) alterReassignments(cmd pendingCommand, targets []model.ReassignmentTarget) (async bool) {
	id := s.sendRequest(&model.AlterPartitionReassignments{Partitions: targets})
	if targets[0].Cancel {
		s.requests.lastCancelID = id
	}
	if cmd.awaitsController {
		s.requests.reassignments[id] = cmd
	}
	return cmd.awaitsController
}

// failReassignments completes the commands that await the controller's response with err.
func (s *Session) failReassignments(err error) {
	for _, cmd := range s.requests.reassignments {
		cmd.complete("", err)
	}
	clear(s.requests.reassignments)
}

// cancelReassignments sends a request that cancels the running reassignments of a topic, or of all topics if it
// is empty.
func (s *Session) cancelReassignments(cmd pendingCommand, topic string) (async bool, refusal error) {
	if !s.hasEngine() {
		return false, s.refuse(model.Warn, "nothing was done: the controller is restarting")
	}

	var targets []model.ReassignmentTarget
	for t := range s.opt.Engine.View().Topics() {
		for n, p := range t.Partitions() {
			if p.Reassigning && (topic == "" || t.Name == topic) {
				targets = append(targets, model.ReassignmentTarget{TopicPartition: model.TP(t.Name, n), Cancel: true})
			}
		}
	}
	if targets == nil {
		return false, s.refuse(model.Warn, "nothing was done: no partition is being reassigned")
	}
	return s.alterReassignments(cmd, targets), nil
}

// handleReply delivers a reply to the Ask call that is waiting for it. If there is none and the reply
// is to a reassignment, the result is shown to the operator instead.
func (s *Session) handleReply(reply *model.Reply) {
	if waiter, ok := s.requests.replyWaiters[reply.RequestID]; ok {
		delete(s.requests.replyWaiters, reply.RequestID)
		waiter <- askResult{response: reply.Response}
		return
	}

	response, ok := reply.Response.(*model.AlterPartitionReassignmentsResponse)
	if !ok {
		return
	}

	// Batched leader moves and dropped steps report their own results.
	isReported := reply.RequestID == s.leaderMoves.reorderRequestID || s.hold.IsDropping()
	cmd, isAwaited := s.requests.reassignments[reply.RequestID]
	if isReported && !isAwaited {
		return
	}

	refusal := s.reportReassignment(reply.RequestID, response)
	if isAwaited {
		delete(s.requests.reassignments, reply.RequestID)
		cmd.complete("", refusal)
	}
}

// reportReassignment tells the operator whether the controller accepted each partition's reassignment.
// It returns the first rejection, or nil.
func (s *Session) reportReassignment(requestID uint64, response *model.AlterPartitionReassignmentsResponse) error {
	var rejections []error
	reject := func(why string) { rejections = append(rejections, s.refuse(model.Error, why)) }

	if response.Error != model.ErrNone {
		reject("the reassignment was rejected: " + response.Error.String())
	}

	for _, p := range response.Partitions {
		what := "reassignment of " + p.TopicPartition.String()
		if requestID == s.requests.lastCancelID {
			what = "request to cancel the " + what
		}

		switch p.Error {
		case model.ErrNone:
			s.notify(model.Info, what+" was accepted")
		case model.ErrInvalidReplicaAssignment: // Kafka's response gives no reason
			reject(what + " was rejected: " + p.Error.String() + ": brokers receiving a replica must be up")
		default:
			reject(what + " was rejected: " + p.Error.String())
		}
	}
	return cmp.Or(rejections...)
}
