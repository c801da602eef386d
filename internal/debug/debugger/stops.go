package debugger

import (
	"time"

	"kstate/internal/query"
	"kstate/model"
)

// This file decides whether the engine, the controller's state machine, may take its next step, such as
// a ZooKeeper call or a state transition. A pause, a breakpoint or slow motion can hold the step back.

// checkNextStep returns the step that may be taken now, or nil if there is none. It pauses the
// controller if the step hits a breakpoint or is where the operator asked to stop.
func (s *Session) checkNextStep() model.Step {
	if s.inFlight.hasEventStep() || !s.hasEngine() {
		return nil
	}
	step := s.opt.Engine.At()
	if step == nil {
		return nil
	}
	if s.resigning {
		return step // nothing may hold up a shutdown
	}

	// A waiting step comes here repeatedly. Examine it only once, because breakpoints count their hits.
	if s.nextRecord.Step != step {
		s.examineNewStep(step)
	}

	s.pauseIfDue(step)
	if s.stepper.is(paused) && !s.hold.MustNotHold() {
		s.nextRecord.Stop = true // the history marks where the controller has paused
		return nil
	}
	if s.paceWait() > 0 || !s.approveStep() {
		return nil
	}
	return step
}

// examineNewStep sets s.nextRecord to describe step, and checks it against the breakpoints.
func (s *Session) examineNewStep(step model.Step) {
	s.nextRecord = model.Record{
		Position:    s.recordCount + 1,
		EventSeq:    s.opt.Engine.EventSeq(),
		Step:        step,
		BeginsPhase: s.history.BeginsPhase(step),
		Origin:      s.opt.Engine.Origin(0),
	}
	s.stepper.markIfPassed(&s.nextRecord)
	s.checkBreakpoints(&s.nextRecord, s.latest.origin)
}

// pauseIfDue pauses the controller before step if a postponed pause must take effect, if the operator
// asked to run only this far, or if the step erases data and needs confirmation.
func (s *Session) pauseIfDue(step model.Step) {
	s.pauseBeforeRequest(step)
	if reason, stop := s.stepper.stopsBefore(&s.nextRecord, s.position(), s.latest.phase); stop {
		s.pause(reason)
	}
	if !s.stepper.is(paused) && s.hold.NeedsKeypress(s.stepper.is(stepping)) {
		s.pause("this cannot be undone")
	}
}

// checkBreakpoints tests the input or step in r against the breakpoints. A match pauses the
// controller, or adds a note to the history if the breakpoint is log-only. previous is the call stack
// of the preceding step, if any (see query.Record).
func (s *Session) checkBreakpoints(r *model.Record, previous *model.Origin) {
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

// inSlowMotion reports whether the operator has limited the controller's pace.
func (s *Session) inSlowMotion() bool { return s.pace > 0 }

// isAtFullSpeed reports whether the controller is running with no place to stop and no slow motion.
func (s *Session) isAtFullSpeed() bool { return s.stepper.is(running) && s.pace == 0 }

// paceWait returns how long the next step must wait in slow motion, which allows s.pace state
// transitions per second. Slow motion doesn't apply while the operator is stepping manually or
// kstate is on standby, waiting to become the controller.
func (s *Session) paceWait() time.Duration {
	if s.pace == 0 || s.stepper.isManual() || !s.nextRecord.IsTransition() || s.onStandby() {
		return 0
	}

	intervalMillis := time.Second.Milliseconds() / int64(s.pace)
	dueAt := s.latest.transitionAt + intervalMillis
	return time.Duration(max(0, dueAt-s.opt.Clock())) * time.Millisecond
}

// resume ends any pause or stepping and lets the controller run.
func (s *Session) resume() {
	s.stepper.run()
	s.purpose = pausePurpose{}
	s.dirty = true
}

// pause stops the controller before its next step and shows reason in the UI. It replaces any pause
// that was postponed until kstate becomes the controller.
func (s *Session) pause(reason string) {
	s.role.cancelPause()
	s.autoResumed = resumption{}
	s.dirty = true

	position := uint64(noPosition)
	if !s.inFlight.hasEventStep() && s.opt.Engine.At() != nil {
		position = s.position()
	}
	s.stepper.pause(reason, position)
}
