package ui

import (
	"fmt"
	"time"

	"kstate/model"
)

// syncKey is how a test in a terminal asks whether its earlier keys have been handled; see term.Scripted.
const syncKey = "f12"

// syncRequests counts presses of syncKey, which tests use to synchronize with the dashboard. The
// zero value is ready to use.
type syncRequests struct {
	count  int
	lastAt int64 // ms since 1970
}

func (r *syncRequests) add(now time.Time) {
	r.count++
	r.lastAt = now.UnixMilli()
}

// syncTitle is the window title that answers the last request.
func (d *dashboard) syncTitle(r syncRequests) string {
	if d.dirty {
		return "drawing"
	}
	return fmt.Sprintf("sync=%d dialogs=%d idle=%t", r.count, d.dialogs.len(), d.isIdleAfter(r.lastAt))
}

// isIdleAfter reports whether a frame made after that time shows a controller that is paused or has no work.
func (d *dashboard) isIdleAfter(at int64) bool {
	if !d.hasFrame() || d.steps.hasInFlight() || d.motion.isActive() {
		return false
	}
	f := d.frame.Present()
	if f.Now <= at || awaitsAnswer(f) {
		return false
	}
	hasNoWork := f.Run == model.Running && f.At == nil && f.QueueLen == 0
	return f.Run == model.Paused || hasNoWork
}
