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
// have steps of their own (see admin_steps.go).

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
