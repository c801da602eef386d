package debugger

import (
	"kstate/internal/query"
	"kstate/model"
	"kstate/model/history"
)

// This file decides whether the engine, the controller's state machine, may take its next step, such as
// a ZooKeeper call or a state transition. Three things can keep the step waiting, checked in this order:
//
//  1. A pause. The step itself may cause one, for example by hitting a breakpoint.
//  2. Slow motion (see paceWait).
//  3. The check that a step which has waited is still safe to take (see approveStep).

// erasureReason is the reason for a pause before a step that erases data.
const erasureReason = "this cannot be undone"

// checkNextStep returns the step that may be taken now, or nil if there is none. It pauses the
// controller if the step hits a breakpoint or is where the operator asked to stop.
func (s *Session) checkNextStep() model.Step {
	if s.inFlight.hasEventStep() || !s.hasEngine() {
		return nil // the previous step is unfinished, or the controller isn't running
	}
	step := s.opt.Engine.At()
	if step == nil {
		return nil // the controller is idle
	}
	if s.resigning {
		return step // nothing may hold up a shutdown
	}

	// A waiting step comes here repeatedly. Examine it only once, because breakpoints count their hits.
	if s.nextRecord.Step != step {
		s.examineNewStep(step)
	}

	s.pauseIfDue(step)
	if s.isPauseInEffect() {
		s.nextRecord.Stop = true // the history marks where the controller has paused
		return nil
	}
	if s.paceWait() > 0 {
		return nil
	}
	if approved, _ := s.approveStep(); !approved {
		return nil
	}
	return step
}

// isPauseInEffect reports whether a pause keeps the next step waiting. A paused controller still runs
// through the start of a failover on a real cluster, where stopping is unsafe.
func (s *Session) isPauseInEffect() bool {
	return s.stepper.is(paused) && !s.hold.MustNotHold()
}

// examineNewStep sets s.nextRecord to describe step, and checks it against the breakpoints.
func (s *Session) examineNewStep(step model.Step) {
	s.nextRecord = history.Record{
		Position:    s.recordCount + 1,
		EventSeq:    s.opt.Engine.EventSeq(),
		Step:        step,
		BeginsPhase: s.history.BeginsPhase(step),
		CallStack:   s.opt.Engine.CallStack(0),
	}
	s.stepper.markIfSteppedOver(&s.nextRecord)
	s.checkBreakpoints(&s.nextRecord, s.latest.stack)
}

// pauseIfDue pauses the controller before step if there is a reason to, other than a breakpoint.
func (s *Session) pauseIfDue(step model.Step) {
	// A pause that was postponed may have to take effect now.
	s.pauseBeforeRequest(step)

	// The operator may have asked to run only this far.
	if reason, stop := s.stepper.stopsBefore(&s.nextRecord, s.position(), s.latest.run); stop {
		s.pause(reason)
	}

	// A step that erases data may need the operator's confirmation.
	isStepping := s.stepper.is(stepping)
	if !s.stepper.is(paused) && s.hold.NeedsKeypress(isStepping) {
		s.pause(erasureReason)
	}
}

// checkBreakpoints tests the input or step in r against the breakpoints. A match pauses the
// controller, or adds a note to the history if the breakpoint is log-only. previous is the call stack
// of the preceding step, if any (see query.Record).
func (s *Session) checkBreakpoints(r *history.Record, previous *model.CallStack) {
	stopReason, logMessages := s.opt.Breakpoints.Hit(query.Record{Record: r, Previous: previous})
	for _, text := range logMessages {
		s.acceptNow(&model.Remarked{Text: text})
	}

	if stopReason != "" && !s.stepper.is(paused) {
		s.pause(stopReason)
		s.stepper.markBreakpoint()
		s.notify(model.Info, "stopped at "+stopReason)
	}
}
