package debugger

import (
	"cmp"
	"time"

	"kstate/model"
)

// roleTracker follows kstate as it loses and gains the role of Kafka's controller, so that it stays paused only
// while it has the role.
//
// The engine (the controller's state machine) learns that it has lost the role by handling an event, which it
// cannot do while paused. It would stay registered, and answer clients from metadata that nobody updates. The
// tracker sees the loss as soon as ZooKeeper reports it. It also remembers a pause that has been postponed
// until kstate takes the role over again.
//
// The zero value has seen no loss and has no postponed pause.
type roleTracker struct {
	deposed        bool  // ZooKeeper has reported a loss of the role that the engine has not handled yet
	renewing       bool  // a step has been dropped, and the term after it has not begun yet
	pausePostponed bool  // the controller is to be paused after the next takeover
	activeSince    int64 // when the takeover was first seen complete, in Unix milliseconds; 0 before that
}

func (r *roleTracker) isDeposed() bool         { return r.deposed }
func (r *roleTracker) depose()                 { r.deposed = true }
func (r *roleTracker) isRenewing() bool        { return r.renewing }
func (r *roleTracker) beginRenewal()           { r.renewing = true }
func (r *roleTracker) endRenewal()             { r.renewing = false }
func (r *roleTracker) hasPostponedPause() bool { return r.pausePostponed }
func (r *roleTracker) postponePause()          { r.pausePostponed = true }
func (r *roleTracker) cancelPause()            { r.pausePostponed = false }

// endsRole reports whether an input says that an active controller has lost its role.
func endsRole(in model.Input) bool {
	switch in := in.(type) {
	case *model.SessionExpired:
		return true
	case *model.WatchFired:
		return in.Path == model.ControllerPath && in.Kind != model.NodeCreated
	}
	return false
}

// eventEnded trusts the engine again after an event in which it has checked its role.
func (r *roleTracker) eventEnded(event model.Event) {
	switch event.(type) {
	case *model.Reelect, *model.ControllerChange, *model.Expire:
		r.deposed = false
	}
}

// standBy notes that kstate does not have the role, so that the next takeover is timed afresh.
func (r *roleTracker) standBy() { r.activeSince = 0 }

// sinceTakeover returns how long ago the takeover was completed. The first call after standBy marks that time.
func (r *roleTracker) sinceTakeover(now int64) time.Duration {
	r.activeSince = cmp.Or(r.activeSince, now)
	return time.Duration(now-r.activeSince) * time.Millisecond
}
