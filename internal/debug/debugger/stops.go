package debugger

import (
	"time"

	"kstate/internal/query"
	"kstate/model"
)

// This file decides whether the engine, the controller's state machine, may take its next step, such as a
// ZooKeeper call or a state transition. A pause, a breakpoint or slow motion can hold the step back.

// checkNextStep returns the step that may be taken now, or nil if there is none. It pauses the
// controller if the step hits a breakpoint or is where the operator asked to stop.
func (s *Session) checkNextStep() model.Step {
	if s.inFlight.hasEventStep() || !s.hasEngine() {
		return nil
	}
	step := s.opt.Engine.At()
	if step == nil || s.resigning { // nothing may hold up a shutdown
		return step
	}
	if s.nextRecord.Step != step { // check each step only once, because breakpoints count their hits
		s.nextRecord = model.Record{Position: s.recordCount + 1, EventSeq: s.opt.Engine.EventSeq(), Step: step, BeginsPhase: s.history.BeginsPhase(step)}
		s.nextRecord.Passed = s.stepper.passes(&s.nextRecord)
		s.nextRecord.Origin = s.opt.Engine.Origin(0)
		s.checkBreakpoints(&s.nextRecord, s.latest.origin)
	}
	s.pauseBeforeRequest(step)
	if reason, stop := s.stepper.stopsBefore(&s.nextRecord, s.position(), s.latest.phase); stop {
		s.pause(reason)
	}
	if !s.stepper.is(paused) && s.hold.NeedsKeypress(s.stepper.is(stepping)) {
		s.pause("this cannot be undone")
	}
	if s.stepper.is(paused) && !s.hold.MustNotHold() {
		s.nextRecord.Stop = true // the history marks where the controller has paused
		return nil
	}
	if s.paceWait() > 0 || !s.approveStep() {
		return nil
	}
	return step
}

// checkBreakpoints tests the input or step in r against the breakpoints. A match pauses the
// controller, or adds a note to the history if the breakpoint is log-only. The second argument is
// the call stack of the preceding step, if any (see query.Record).
func (s *Session) checkBreakpoints(r *model.Record, previous *model.Origin) {
	stop, logged := s.opt.Breakpoints.Hit(query.Record{Record: r, Previous: previous})
	for _, text := range logged {
		s.acceptNow(&model.Remarked{Text: text})
	}
	if stop != "" && !s.stepper.is(paused) {
		s.pause(stop)
		s.stepper.markBreakpoint()
		s.notify(model.Info, "stopped at "+stop)
	}
}

// paceWait returns how long the next step must wait in slow motion, which allows s.pace state
// transitions per second. Slow motion doesn't apply while the operator is stepping manually or
// kstate is on standby.
func (s *Session) paceWait() time.Duration {
	if s.pace == 0 || s.stepper.isManual() || !s.nextRecord.IsTransition() || s.onStandby() {
		return 0
	}
	return time.Duration(max(0, s.latest.transitionAt+1000/int64(s.pace)-s.opt.Clock())) * time.Millisecond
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
	var position uint64 // of the step that waits, if one does
	if !s.inFlight.hasEventStep() && s.opt.Engine.At() != nil {
		position = s.position()
	}
	s.stepper.pause(reason, position)
}
