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

// onStandby reports whether the session is in control mode, and kstate is not, or no longer, the controller. In any
// mode, that includes the time from a dropped step to the end of the takeover that follows.
func (s *Session) onStandby() bool {
	lacksRole := s.role.isDeposed() || !s.opt.Engine.IsActive()
	return s.hold.IsDropping() || (s.opt.Mode == model.ControlMode && lacksRole)
}

// loseRole is called as soon as ZooKeeper reports that the active controller has lost its role. In control mode, that
// ends a pause and slow motion for good: kstate may win the role again when nobody is there.
func (s *Session) loseRole() {
	if s.opt.Mode == model.ControlMode && !s.onStandby() {
		s.release(hold.ByLosingRole)
		s.resume()
		s.role.cancelPause()
		s.pace = 0
	}
	s.role.depose()
}

// deferPause lifts a pause on standby, and restores it once kstate has taken over and the brokers have
// answered its first requests. The loop calls it on every iteration.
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

// pauseBeforeRequest restores a postponed pause early if a step would begin what somebody has asked for. A client whose
// request has ended with the last term repeats it at once.
func (s *Session) pauseBeforeRequest(step model.Step) {
	if s.role.hasPostponedPause() && !s.onStandby() && s.hold.BeginsRequest(step) {
		s.pause(string(s.role.postponed))
	}
}

// takeoverAnswerTimeout is how long a postponed pause waits for brokers that do not answer.
const takeoverAnswerTimeout = 3 * time.Second
