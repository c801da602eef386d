package debugger

import (
	"cmp"
	"slices"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/frame"
)

// In control mode, kstate competes with real brokers for the role of controller. It is on standby while it
// does not have the role, and a takeover is the work of assuming it. A pause on standby would only keep kstate
// from learning who the controller is, and a pause during a takeover would leave the cluster without one. So
// the session postpones such a pause until the takeover is complete.

// takeoverResponseTimeout is how long a postponed pause waits for brokers that do not respond.
const takeoverResponseTimeout = 3 * time.Second

// onStandby reports whether kstate is waiting to become the controller. In control mode, this is
// true whenever it isn't the controller. In every mode, it is also true while kstate is starting a
// new controller epoch in order to drop a step.
func (s *Session) onStandby() bool {
	lacksRole := s.role.isDeposed() || !s.opt.Engine.IsActive()
	return s.hold.IsDropping() || (s.opt.Mode == frame.ControlMode && lacksRole)
}

// loseRole handles ZooKeeper's notification that kstate is no longer the controller. In control
// mode, it cancels any pause or slow motion. They are not restored later, because the operator may
// be away by the time kstate regains the role.
func (s *Session) loseRole() {
	if s.opt.Mode == frame.ControlMode && !s.onStandby() {
		s.releaseHold(hold.ByLosingRole)
		s.resume()
		s.role.cancelPause()
		s.pace = 0
	}
	s.role.depose()
}

// updatePostponedPause postpones a pause while kstate is on standby, and restores it after the
// takeover. The session's loop calls it on every iteration.
func (s *Session) updatePostponedPause() {
	if !s.onStandby() {
		s.restorePauseAfterTakeover()
		return
	}

	s.role.standBy()
	if s.stepper.isManual() {
		// A pause that is already postponed keeps its reason.
		s.role.postponePause(cmp.Or(s.role.postponed, afterTakeover))
		s.resume()
	}
}

// restorePauseAfterTakeover restores a postponed pause once the new controller has no more steps to
// take and its first broker requests have completed or timed out.
func (s *Session) restorePauseAfterTakeover() {
	if !s.role.hasPostponedPause() || s.inFlight.hasEventStep() || s.opt.Engine.At() != nil {
		return
	}

	now := s.opt.Clock()
	s.role.markTakeoverComplete(now)

	hasRequests := func(c model.Channel) bool { return c.Depth > 0 }
	awaitsResponse := slices.ContainsFunc(s.opt.Env.Channels(), hasRequests) || s.hasQueuedWork()
	if !awaitsResponse || s.role.sinceTakeover(now) >= takeoverResponseTimeout {
		s.pause(string(s.role.postponed))
	}
}

// pauseBeforeRequest restores a postponed pause early if the given step would start a requested
// election, deletion or reassignment. Clients retry their requests immediately after the controller
// epoch changes, so a request could otherwise run before the pause takes effect.
func (s *Session) pauseBeforeRequest(step model.Step) {
	if s.role.hasPostponedPause() && !s.onStandby() && s.hold.BeginsRequest(step) {
		s.pause(string(s.role.postponed))
	}
}
