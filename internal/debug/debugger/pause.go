package debugger

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
)

// This file pauses and resumes the controller, and handles the operator's commands to pause, continue and
// step. Before they let a pending step be taken, these commands call releaseHold, which tells
// package hold that the operator has ended the wait.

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

// resume ends any pause or stepping and lets the controller run.
func (s *Session) resume() {
	s.stepper.run()
	s.purpose = pausePurpose{}
	s.dirty = true
}

// pauseOnRequest handles a Pause command. An existing pause keeps its reason.
func (s *Session) pauseOnRequest(c command.Pause) {
	s.setPausePurpose(c)
	if s.stepper.is(paused) {
		return
	}

	if s.stepper.is(seeking) {
		s.notify(model.Info, "no longer running until a step contains: "+s.stepper.soughtText())
	}
	s.pause(cmp.Or(c.Why, "paused on request"))
	if c.AtBreakpoint {
		s.stepper.markBreakpoint()
	}
}

// continueFrom resumes a paused controller. seen is what was on the operator's screen, or
// nil. If that has outdated information about topic deletions requested during the pause,
// continueFrom warns the operator instead of resuming.
func (s *Session) continueFrom(ctx context.Context, seen *command.Screen) error {
	fromScreen := seen != nil
	if fromScreen && !s.showsSteppedDeletions(seen) {
		return s.refuse(model.Warn, "can't continue: the screen was out of date")
	}
	if s.hold.HasStepped() && s.inFlight.hasEventStep() {
		return s.refuse(model.Warn, "can't continue: the last step is still waiting for ZooKeeper")
	}

	// A deletion that the operator chose to step through may not have been announced yet.
	// This timestamp makes admitWrite reject it, now that the pause is over.
	if fromScreen && s.stepper.isManual() {
		s.pauseEndedAt = time.Now()
	}

	s.releaseHold(hold.ByKeypress)
	promisedToStop := fromScreen && seen.StopsToErase
	s.writeMarkers(ctx, s.confirmByResuming(promisedToStop))

	s.resume()
	s.role.cancelPause()
	s.autoResumed = resumption{}
	return nil
}

// confirmByResuming records what the operator allows by resuming the controller, and returns the stepped
// deletions that become final. That is all of them, unless the operator evidently still wants to watch.
func (s *Session) confirmByResuming(promisedToStop bool) (final []string) {
	if s.stepper.is(paused) {
		final = s.hold.PermitErasure()
	}
	if promisedToStop || s.isOperatorWatching() || !s.hold.HasStepped() {
		return final
	}

	s.notify(model.Info, s.hold.Stepped().What+" will finish without asking you again, even if it has to wait")
	return s.hold.SteppedTopics()
}

// stepBy performs the pending step and then advances the controller by the step size in c.Grain, such
// as one event. It rejects the command if the pending step is no longer the one that the operator saw.
func (s *Session) stepBy(ctx context.Context, c command.StepBy) error {
	step := s.opt.Engine.At()
	switch {
	case s.isLateStep():
		return s.refuse(model.Warn, "can't step: "+command.RequestEnded+", and the controller is running")
	case s.inFlight.hasEventStep():
		return s.refuse(model.Warn, "can't step: the last step is still waiting for ZooKeeper")
	case step == nil:
		s.stepper.stepBy(c.Grain, nil, noPosition)
		s.notify(model.Info, "nothing to step: the controller is idle")
	case c.Position != s.position():
		return s.refuse(model.Warn, "can't step: "+s.describeMovedOn(c.Position))
	case s.hold.Unconfirmed() != nil && !c.Confirms:
		s.pause(erasureReason)
		return s.refuse(model.Warn, "can't step: this step erases data, so it needs your confirmation")
	default:
		s.releaseHold(hold.ByKeypress)
		s.stepper.stepBy(c.Grain, step, s.position())
		if c.Confirms {
			s.writeMarkers(ctx, s.hold.PermitErasure())
		}
		if s.inFlight.hasEventStep() {
			return nil // the markers are being written
		}
		if approved, refusal := s.approveStep(); !approved {
			return refusal
		}
		s.startStep(ctx, step)
	}
	return nil
}

// describeMovedOn explains that a command refers to a step that is no longer the pending one.
func (s *Session) describeMovedOn(seenPosition uint64) string {
	return fmt.Sprintf("the controller has moved on to step %d (you saw step %d)", s.position(), seenPosition)
}

// runUntil runs the controller until it reaches a step whose text contains the pattern c.Step. The
// step at which it is currently paused is not considered a match.
func (s *Session) runUntil(c command.RunUntil) error {
	if c.Step == "" {
		return s.refuse(model.Warn, "enter the step text to stop at")
	}

	s.releaseHold(hold.ByKeypress)
	s.stepper.seek(c.Step)
	s.notify(model.Info, "running until a step contains: "+string(c.Step))
	return nil
}
