package debugger

import (
	"cmp"
	"slices"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// In control mode, kstate competes with real brokers for the role of controller. It is on standby while it
// does not have the role, and a takeover is the work of assuming it. A pause on standby would only keep kstate
// from learning who the controller is, and a pause during a takeover would leave the cluster without one. So
// the session postpones such a pause until the takeover is complete.

// onStandby reports whether the session is in control mode and kstate is not currently the
// controller. In any mode, it is also true from when a step is dropped until the takeover that
// follows has finished.
func (s *Session) onStandby() bool {
	lacksRole := s.role.isDeposed() || !s.opt.Engine.IsActive()
	return s.hold.IsDropping() || (s.opt.Mode == model.ControlMode && lacksRole)
}

// loseRole handles ZooKeeper's notification that the active controller has lost its role. In
// control mode, it cancels any pause or slow motion instead of postponing it, because kstate may
// regain the role while the operator is away.
func (s *Session) loseRole() {
	if s.opt.Mode == model.ControlMode && !s.onStandby() {
		s.release(hold.ByLosingRole)
		s.resume()
		s.role.cancelPause()
		s.pace = 0
	}
	s.role.depose()
}

// deferPause suspends a pause while kstate is on standby, and restores it once kstate has taken
// over as controller and the brokers have responded to its first requests or timed out. The loop
// calls it on every iteration.
func (s *Session) deferPause() {
	if s.onStandby() {
		s.role.standBy()
		if s.stepper.isManual() {
			s.role.postponePause(cmp.Or(s.role.postponed, afterTakeover))
			s.resume()
		}
		return
	}
	if !s.role.hasPostponedPause() || s.inFlight.hasEventStep() || s.opt.Engine.At() != nil {
		return // no pause is due, or the controller still has steps to take
	}
	waited := s.role.sinceTakeover(s.opt.Clock())
	hasRequests := func(c model.Channel) bool { return c.Depth > 0 }
	awaitsAnswer := slices.ContainsFunc(s.opt.Env.Channels(), hasRequests) || s.hasQueuedWork()
	if !awaitsAnswer || waited >= takeoverAnswerTimeout {
		s.pause(string(s.role.postponed))
	}
}

// pauseBeforeRequest restores a postponed pause early if step would start a requested election,
// deletion or reassignment. This is needed because a client whose request ended with the previous
// controller epoch retries immediately.
func (s *Session) pauseBeforeRequest(step model.Step) {
	if s.role.hasPostponedPause() && !s.onStandby() && s.hold.BeginsRequest(step) {
		s.pause(string(s.role.postponed))
	}
}

// takeoverAnswerTimeout is how long a postponed pause waits for brokers that do not answer.
const takeoverAnswerTimeout = 3 * time.Second
