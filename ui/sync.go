package ui

import (
	"fmt"
	"time"

	"kstate/model/frame"
)

// syncKey lets a test that drives the dashboard through a terminal wait until its earlier keys have been handled.
// The test presses the key and then watches the window title for the reply (see syncTitle and term.Scripted).
const syncKey = "f12"

// syncRequests counts presses of syncKey. The zero value is ready to use.
type syncRequests struct {
	count  int
	lastAt int64 // time of the last press, in Unix milliseconds
}

func (r *syncRequests) add(now time.Time) {
	r.count++
	r.lastAt = now.UnixMilli()
}

// syncTitle returns the window title that replies to the last request, such as "sync=3 dialogs=0 idle=true". It
// withholds the reply while the screen is out of date.
func (d *dashboard) syncTitle(r syncRequests) string {
	if d.dirty {
		return "drawing"
	}
	return fmt.Sprintf("sync=%d dialogs=%d idle=%t", r.count, d.dialogs.len(), d.isIdleAfter(r.lastAt))
}

// isIdleAfter reports whether the current frame (a snapshot of the cluster) was made after the given time, and shows
// a controller that is paused or has no work.
func (d *dashboard) isIdleAfter(unixMillis int64) bool {
	// The screen is still changing while a step is unfinished or an animation is running.
	if !d.hasFrame() || d.steps.hasInFlight() || d.motion.isActive() {
		return false
	}

	// A broker's response may give the controller more work.
	f := d.frame.Present()
	if f.Now <= unixMillis || awaitsBrokerResponse(f) {
		return false
	}

	hasNextStep := f.PendingStep != nil
	hasNoWork := f.Run == frame.Running && !hasNextStep && f.QueueLen == 0
	return f.Run == frame.Paused || hasNoWork
}
