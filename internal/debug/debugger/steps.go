package debugger

import (
	"context"

	"kstate/model"
)

// This file takes the steps of the engine, the controller's state machine. A step is one action, such as a
// ZooKeeper call, a request to a broker or a state transition. Each step is recorded, performed, and then
// settled: the engine gets its result and offers the next one. Steps and results also go to the journal, a
// file for replay.
//
// Most steps belong to the event that the controller is handling. Admin requests, such as CreateTopics, have
// steps of their own, which run beside the events; the engine calls these requests "asides".

// takeStep takes the current event's next step if it is allowed to run. It reports whether the step
// has completed, so that another can follow immediately.
func (s *Session) takeStep(ctx context.Context) bool {
	step := s.checkNextStep()
	if step == nil {
		return false
	}
	return s.perform(ctx, step)
}

// perform records and starts step, even if the controller is paused, and reports whether it has
// already completed. Any faults injected before the step run first.
func (s *Session) perform(ctx context.Context, step model.Step) bool {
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
func (s *Session) dispatch(step model.Step) bool {
	if call, ok := step.(*model.Call); ok {
		seq := s.opt.Journal.Step(s.opt.Clock(), s.opt.Engine.EventSeq(), 0, step)
		hits := s.faults.onCall(call, s.opt.Engine.HasOpenRequests())
		wait := waitsForZooKeeper
		if len(hits) > 0 {
			wait = waitsForFault
		}
		s.inFlight.startEventStep(wait)
		s.calls <- callJob{call, s.opt.Env, s.generation, hits, seq}
		return false
	}
	if link, ok := step.(*model.Link); ok && !link.Up {
		s.faults.release(link.Broker.ID) // nobody waits for its answers any more
	}
	s.settle(step, s.performNow(step, s.opt.Engine.EventSeq(), 0))
	return true
}

// performNow performs a non-blocking step and returns its result. A step with external effects is
// written to the journal before it is performed.
//
// The step belongs to either an event or an admin request. Pass the event's sequence number (event)
// or the request's ID (aside), and 0 for the other.
func (s *Session) performNow(step model.Step, event, aside uint64) model.Result {
	j := s.opt.Journal
	if !Performed(step) {
		r := model.Result{At: s.recordedAt}
		j.Taken(r.At, event, aside, step)
		return r
	}
	journalSeq := j.Step(s.opt.Clock(), event, aside, step)
	r := model.Result{At: s.opt.Clock()}
	reply, answersOperator := replyToOperator(step)
	if answersOperator {
		s.handleReply(reply)
	} else {
		r = s.opt.Env.Perform(step)
	}
	if reply != nil && !answersOperator {
		s.hold.Replied(reply)
	}
	s.recordResult(journalSeq, step, r)
	return r
}

// Performed reports whether a step acts on the world outside the engine. The journal has separate entries for
// such a step and for its result.
func Performed(step model.Step) bool {
	_, local := step.(*model.Watch)
	return step.Grain() == model.IOGrain && !local
}

// settle passes a step's result to the engine. If the step ends an event, settle also handles any
// resulting change in kstate's controller role.
func (s *Session) settle(step model.Step, r model.Result) {
	end, endsEvent := step.(*model.End)
	if endsEvent {
		s.reportElection(end)
	}
	dropped := s.hold.Take(step, r)
	s.stepsTaken++
	s.stepper.stepTaken(endsEvent && s.opt.Engine.At() == nil)
	if !endsEvent {
		return
	}
	if _, shut := end.Event.Event.(*model.ShutdownEventThread); shut && s.resigning && !s.stopped {
		s.stopped = true // it will not become the controller again
		close(s.resigned)
	}
	s.role.eventEnded(end.Event.Event)
	if dropped != nil {
		s.finishDrop(dropped)
	}
	s.reportTakeoverFailure()
	s.opt.Env.EventEnded(end.Event.Event, s.opt.Engine.View(), s.opt.Engine.IsActive())
}

// A callJob holds a ZooKeeper call and everything needed to perform it outside the session's loop.
type callJob struct {
	call       *model.Call
	env        Environment
	generation int          // Session.generation at the start; the result is dropped if that has changed
	faults     []firedFault // the injected faults that apply to the call
	journalSeq uint64       // the number of the call's entry in the journal
}

// callWorker performs the ZooKeeper calls made by events, one at a time, and passes each result
// back to the session's loop.
func (s *Session) callWorker(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-s.calls:
			r := s.performCall(ctx, job)
			s.runInLoop(func() {
				if s.generation == job.generation {
					s.inFlight.finishEventStep()
					s.recordResult(job.journalSeq, job.call, r)
					s.settle(job.call, r)
				}
			})
		}
	}
}

// takeAdminSteps advances each admin request by one step, even while the controller is paused. It
// reports whether more steps may be ready.
func (s *Session) takeAdminSteps(ctx context.Context) (more bool) {
	if s.replacing {
		return false
	}
	asides := s.opt.Engine.Asides()
	if len(asides) == 0 {
		clear(s.lastAdminOrigins)
	}
	for _, a := range asides {
		if s.inFlight.hasAdminStep(a.ID, a.Step) {
			continue
		}
		r := s.record(model.Record{At: s.opt.Clock(), Step: a.Step, Aside: a.ID, Origin: s.opt.Engine.Origin(a.ID)})
		s.checkBreakpoints(&r, s.lastAdminOrigins[a.ID])
		s.lastAdminOrigins[a.ID] = r.Origin
		s.dirty = true
		call, ok := a.Step.(*model.Call)
		if !ok {
			s.opt.Engine.SettleAside(a.ID, s.performNow(a.Step, 0, a.ID))
			more = true
			continue
		}
		s.inFlight.startAdminStep(a.ID, a.Step)
		s.startAdminCall(ctx, a.ID, call)
	}
	return more
}

// startAdminCall performs an admin request's ZooKeeper call on a new goroutine and passes the
// result back to the session's loop.
func (s *Session) startAdminCall(ctx context.Context, id uint64, call *model.Call) {
	hits := s.faults.onCall(call, false) // an admin request has no unsent requests to brokers
	seq := s.opt.Journal.Step(s.opt.Clock(), 0, id, call)
	job := callJob{call, s.opt.Env, s.generation, hits, seq}
	go func() {
		r := s.performCall(ctx, job)
		s.runInLoop(func() {
			if s.generation == job.generation {
				s.inFlight.finishAdminStep(id)
				s.recordResult(seq, call, r)
				s.opt.Engine.SettleAside(id, r)
			}
		})
	}()
}
