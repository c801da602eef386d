package debugger

import (
	"context"

	"kstate/model"
	"kstate/model/history"
)

// This file takes the steps of admin requests, such as CreateTopics, which run outside the controller's
// event queue.

// takeAdminSteps advances each admin request by one step, even while the controller is paused. It
// reports whether more steps may be ready.
func (s *Session) takeAdminSteps(ctx context.Context) (more bool) {
	if s.isReplacingEngine() {
		return false
	}
	requests := s.opt.Engine.AdminSteps()
	if len(requests) == 0 {
		clear(s.latest.adminStacks)
	}

	for _, request := range requests {
		id, step := request.ID, request.Step
		if s.inFlight.hasAdminStep(id, step) {
			continue
		}

		stack := s.opt.Engine.CallStack(id)
		r := s.record(history.Record{At: s.opt.Clock(), Step: step, AdminRequestID: id, CallStack: stack})
		s.checkBreakpoints(&r, s.latest.adminStacks[id])
		s.latest.adminStacks[id] = r.CallStack
		s.dirty = true

		if call, ok := step.(*model.Call); ok {
			s.startAdminCall(ctx, id, call)
		} else {
			s.opt.Engine.SettleAdminStep(id, s.performNow(step, 0, id))
			more = true
		}
	}
	return more
}

// startAdminCall performs an admin request's ZooKeeper call on a new goroutine and passes the
// result back to the session's loop.
func (s *Session) startAdminCall(ctx context.Context, requestID uint64, call *model.Call) {
	s.inFlight.startAdminStep(requestID, call)
	faults := s.faults.onCall(call, false) // an admin request has no unsent requests to brokers
	journalSeq := s.opt.Journal.Step(s.opt.Clock(), 0, requestID, call)
	job := s.newCallJob(call, faults, journalSeq)

	go func() {
		result := s.performCall(ctx, job)
		s.runInLoop(func() {
			if s.generation == job.generation {
				s.inFlight.finishAdminStep(requestID)
				s.recordResult(journalSeq, call, result)
				s.opt.Engine.SettleAdminStep(requestID, result)
			}
		})
	}()
}
