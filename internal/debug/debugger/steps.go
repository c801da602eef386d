package debugger

import (
	"context"

	"kstate/model"
)

// This file takes the steps of the engine, the controller's state machine. A step is one action, such as
// a ZooKeeper call, a request to a broker or a state transition. Each step is recorded, performed, and
// then settled: the engine gets its result and proposes the next one. Steps and results also go to the
// journal, a file for replay.
//
// Most steps belong to the event that the controller is handling. Admin requests, such as CreateTopics,
// have steps of their own, which run outside the event queue. The engine calls these requests "asides".

// takeStep takes the current event's next step if it is allowed to run. It reports whether the step
// has completed, so that another can follow immediately.
func (s *Session) takeStep(ctx context.Context) (completed bool) {
	step := s.checkNextStep()
	if step == nil {
		return false
	}
	return s.startStep(ctx, step)
}

// startStep records and starts step, even if the controller is paused, and reports whether it has
// already completed. Any faults injected before the step run first.
func (s *Session) startStep(ctx context.Context, step model.Step) (completed bool) {
	switch step.(type) {
	case *model.Begin, *model.Call:
		s.beginWork()
	}
	s.recordStep(step)
	s.dirty = true

	if s.injectBeforeStep(ctx, step) {
		return false
	}
	return s.dispatch(step)
}

// dispatch performs a step that has already been recorded and reports whether it has completed. ZooKeeper
// calls complete later because they are handed to callWorker to keep the loop from blocking.
func (s *Session) dispatch(step model.Step) (completed bool) {
	if call, ok := step.(*model.Call); ok {
		s.startEventCall(call)
		return false
	}

	// Once the channel to a broker is closed, nobody waits for the responses that faults have withheld.
	if link, ok := step.(*model.Link); ok && !link.Up {
		s.faults.release(link.Broker.ID)
	}

	result := s.performNow(step, s.opt.Engine.EventSeq(), 0)
	s.settle(step, result)
	return true
}

// performNow performs a non-blocking step and returns its result. A step with external effects is
// written to the journal before it is performed.
//
// The step belongs to either an event or an admin request. Pass 0 for eventSeq or requestID,
// whichever doesn't apply.
func (s *Session) performNow(step model.Step, eventSeq, requestID uint64) model.Result {
	if !HasExternalEffect(step) {
		result := model.Result{At: s.latest.recordAt}
		s.opt.Journal.Taken(result.At, eventSeq, requestID, step)
		return result
	}

	journalSeq := s.opt.Journal.Step(s.opt.Clock(), eventSeq, requestID, step)
	result := model.Result{At: s.opt.Clock()}
	reply, isReply := step.(*model.Reply)
	switch {
	case isReply && isOperatorRequest(reply.RequestID):
		s.handleReply(reply)
	case isReply:
		result = s.opt.Env.Perform(step)
		s.hold.Replied(reply)
	default:
		result = s.opt.Env.Perform(step)
	}
	s.recordResult(journalSeq, step, result)
	return result
}

// HasExternalEffect reports whether a step acts on the world outside the engine. The journal has separate
// entries for such a step and for its result.
func HasExternalEffect(step model.Step) bool {
	_, isWatch := step.(*model.Watch) // it only registers a handler; a read sets the watch
	return step.Grain() == model.IOGrain && !isWatch
}

// settle passes a step's result to the engine. If the step ends an event, settle also handles any
// resulting change in kstate's controller role.
func (s *Session) settle(step model.Step, result model.Result) {
	end, endsEvent := step.(*model.End)
	if endsEvent {
		s.reportElection(end)
	}

	dropOutcome := s.hold.Take(step, result) // calls Engine.Settle
	s.stepsTaken++
	becameIdle := endsEvent && s.opt.Engine.At() == nil
	s.stepper.stepTaken(becameIdle)
	if !endsEvent {
		return
	}

	event := end.Event.Event
	_, isShutdown := event.(*model.ShutdownEventThread)
	if isShutdown && s.resigning && s.engineState != engineStopped {
		s.engineState = engineStopped // it will not become the controller again
		close(s.resigned)
	}

	s.role.eventEnded(event)
	if dropOutcome != nil {
		s.finishDrop(dropOutcome)
	}
	s.reportTakeoverFailure()
	s.opt.Env.EventEnded(event, s.opt.Engine.View(), s.opt.Engine.IsActive())
}

// A callJob holds a ZooKeeper call and everything needed to perform it outside the session's loop.
type callJob struct {
	call       *model.Call
	env        Environment
	generation int          // Session.generation at the start; the result is ignored if that has changed
	faults     []firedFault // the injected faults that apply to the call
	journalSeq uint64       // the number of the call's entry in the journal
}

// newCallJob returns a job that performs call in the session's current environment.
func (s *Session) newCallJob(call *model.Call, faults []firedFault, journalSeq uint64) callJob {
	return callJob{call: call, env: s.opt.Env, generation: s.generation, faults: faults, journalSeq: journalSeq}
}

// startEventCall hands the current event's ZooKeeper call to callWorker.
func (s *Session) startEventCall(call *model.Call) {
	journalSeq := s.opt.Journal.Step(s.opt.Clock(), s.opt.Engine.EventSeq(), 0, call)
	faults := s.faults.onCall(call, s.opt.Engine.HasOpenRequests())
	if len(faults) > 0 {
		s.inFlight.startEventStep(waitsForFault)
	} else {
		s.inFlight.startEventStep(waitsForZooKeeper)
	}
	s.calls <- s.newCallJob(call, faults, journalSeq)
}

// callWorker performs the ZooKeeper calls made by events, one at a time, and passes each result
// back to the session's loop.
func (s *Session) callWorker(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-s.calls:
			result := s.performCall(ctx, job)
			s.runInLoop(func() {
				if s.generation == job.generation {
					s.inFlight.finishEventStep()
					s.recordResult(job.journalSeq, job.call, result)
					s.settle(job.call, result)
				}
			})
		}
	}
}

// takeAdminSteps advances each admin request by one step, even while the controller is paused. It
// reports whether more steps may be ready.
func (s *Session) takeAdminSteps(ctx context.Context) (more bool) {
	if s.isReplacingEngine() {
		return false
	}
	requests := s.opt.Engine.Asides()
	if len(requests) == 0 {
		clear(s.latest.adminOrigins)
	}

	for _, request := range requests {
		id, step := request.ID, request.Step
		if s.inFlight.hasAdminStep(id, step) {
			continue
		}

		r := s.record(model.Record{At: s.opt.Clock(), Step: step, Aside: id, Origin: s.opt.Engine.Origin(id)})
		s.checkBreakpoints(&r, s.latest.adminOrigins[id])
		s.latest.adminOrigins[id] = r.Origin
		s.dirty = true

		if call, ok := step.(*model.Call); ok {
			s.startAdminCall(ctx, id, call)
		} else {
			s.opt.Engine.SettleAside(id, s.performNow(step, 0, id))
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
				s.opt.Engine.SettleAside(requestID, result)
			}
		})
	}()
}
