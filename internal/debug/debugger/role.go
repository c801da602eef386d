package debugger

import (
	"cmp"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A roleTracker tracks whether kstate is the active controller, so that a pause can end when it no longer is.
//
// The engine learns that it has lost the role by handling an event, which it can't do while paused.
// Without the tracker, kstate would stay registered and serve stale metadata to clients. The
// tracker notices the loss as soon as ZooKeeper reports it. It also remembers a pause that has been
// postponed until kstate regains the role.
//
// The zero value has seen no loss and has no postponed pause.
type roleTracker struct {
	deposed     bool         // ZooKeeper has reported a loss of the role that the engine has not handled yet
	postponed   postponement // the pause to restore after the next takeover, if any
	activeSince int64        // when the takeover was first seen complete, in Unix milliseconds; 0 before that
}

// A postponement identifies why a pause is postponed until kstate has taken over as controller. Its
// value is the reason that the UI shows once the pause takes effect.
type postponement string

const (
	notPostponed  postponement = ""
	afterTakeover postponement = "paused after the takeover" // kstate was not the controller yet
	afterDrop     postponement = "paused again"              // the operator ended the epoch to drop a step
)

func (r *roleTracker) isDeposed() bool                  { return r.deposed }
func (r *roleTracker) depose()                          { r.deposed = true }
func (r *roleTracker) hasPostponedPause() bool          { return r.postponed != notPostponed }
func (r *roleTracker) postponePause(until postponement) { r.postponed = until }
func (r *roleTracker) cancelPause()                     { r.postponed = notPostponed }

// endsRole reports whether the input means that an active controller has lost its role.
func endsRole(in model.Input) bool {
	switch in := in.(type) {
	case *model.SessionExpired:
		return true
	case *model.WatchFired:
		return in.Path == znode.ControllerPath && in.Kind != model.NodeCreated
	}
	return false
}

// eventEnded clears the deposed flag after an event in which the engine has rechecked whether it is
// the controller.
func (r *roleTracker) eventEnded(event model.Event) {
	switch event.(type) {
	case *model.Reelect, *model.ControllerChange, *model.Expire:
		r.deposed = false
	}
}

// standBy records that kstate is not the controller, which resets the time of the takeover.
func (r *roleTracker) standBy() { r.activeSince = 0 }

// markTakeoverComplete records when kstate finished taking over as controller. Only the first call
// after standBy has an effect.
func (r *roleTracker) markTakeoverComplete(now int64) { r.activeSince = cmp.Or(r.activeSince, now) }

// sinceTakeover returns the time that has passed since the takeover was marked complete.
func (r *roleTracker) sinceTakeover(now int64) time.Duration {
	return time.Duration(now-r.activeSince) * time.Millisecond
}
