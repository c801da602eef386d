package debugger

import (
	"slices"
	"time"

	"kstate/model"
)

// settleTimeout is how long a pause that is due after a takeover waits for brokers that do not answer.
const settleTimeout = 3 * time.Second

// deferredPause is a pause that begins when kstate has taken over. On standby it would only keep kstate from
// knowing who the controller is, and during the takeover it would leave the cluster without one.
type deferredPause struct {
	due         bool
	activeSince int64 // ms since 1970; 0 on standby
}

func (s *Session) onStandby() bool {
	return s.opt.Mode == model.ControlMode && (s.deposed || !s.opt.Engine.IsActive())
}

// noteDeposition notes that the role is gone before the engine does. Held until then, kstate would stay
// registered, and answer clients from a view that nobody updates.
func (s *Session) noteDeposition(in model.Input) {
	lost := false
	switch in := in.(type) {
	case *model.SessionExpired:
		lost = true
	case *model.WatchFired:
		lost = in.Path == model.ControllerPath && in.Kind != model.NodeCreated
	}
	if lost && s.opt.Engine.IsActive() {
		s.deposed = true
	}
}

// settleDeposition leaves the answer to the engine again, after an event in which it has checked its role.
func (s *Session) settleDeposition(ended model.Event) {
	switch ended.(type) {
	case *model.Reelect, *model.ControllerChange, *model.Expire:
		s.deposed = false
	}
}

// deferPause lets a controller on standby run, and pauses it again once the brokers have answered its takeover.
func (s *Session) deferPause() {
	p := &s.deferred
	if s.onStandby() {
		p.activeSince = 0
		if s.stepper.isManual() {
			p.due = true
			s.resume()
		}
		return
	}
	if !p.due || s.inFlight != nil || s.opt.Engine.At() != nil {
		return
	}
	now := s.opt.Clock()
	if p.activeSince == 0 {
		p.activeSince = now
	}
	awaitsAnswer := slices.ContainsFunc(s.opt.Env.Channels(), func(c model.Channel) bool { return c.Depth > 0 }) || s.hasQueuedWork()
	if !awaitsAnswer || now-p.activeSince >= settleTimeout.Milliseconds() {
		s.pause("paused after the takeover")
	}
}
