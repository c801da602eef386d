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
	deposed     bool         // ZooKeeper has reported a loss of the role that the engine has not handled yet
	postponed   postponement // of a pause, until after the next takeover
	activeSince int64        // when the takeover was first seen complete, in Unix milliseconds; 0 before that
}

// postponement says why a pause waits for a takeover. It is the reason that the screen then shows.
type postponement string

const (
	notPostponed  postponement = ""
	afterTakeover postponement = "paused after the takeover"
	afterDrop     postponement = "paused again"
)

func (r *roleTracker) isDeposed() bool                  { return r.deposed }
func (r *roleTracker) depose()                          { r.deposed = true }
func (r *roleTracker) hasPostponedPause() bool          { return r.postponed != notPostponed }
func (r *roleTracker) postponePause(until postponement) { r.postponed = until }
func (r *roleTracker) cancelPause()                     { r.postponed = notPostponed }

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
