package debugger

import (
	"slices"
	"time"

	"kstate/model"
)

// In control mode, kstate competes with real brokers for the role of controller. It is on standby while it
// does not have the role, and a takeover is the work of assuming it. A pause on standby would only keep kstate
// from learning who the controller is, and a pause during a takeover would leave the cluster without one. So
// the session postpones such a pause until the takeover is complete.

// onStandby reports whether the session is in control mode, and kstate is not, or no longer, the controller. In any
// mode, that includes the time from a dropped step to the end of the takeover that follows.
func (s *Session) onStandby() bool {
	return s.role.isRenewing() || s.opt.Mode == model.ControlMode && (s.role.isDeposed() || !s.opt.Engine.IsActive())
}

// deferPause lifts a pause on standby, and restores it once kstate has taken over and the brokers have
// answered its first requests. The loop calls it on every iteration.
func (s *Session) deferPause() {
	if s.onStandby() {
		s.role.standBy()
		if s.stepper.isManual() {
			s.role.postponePause()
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
		s.pause("paused after the takeover")
	}
}

// takeoverAnswerTimeout is how long a postponed pause waits for brokers that do not answer.
const takeoverAnswerTimeout = 3 * time.Second
