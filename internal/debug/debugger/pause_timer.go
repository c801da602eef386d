package debugger

import (
	"cmp"
	"time"
)

// pauseTimer measures how much longer the controller may stay paused. A paused controller handles no broker
// failures, so a pause must end by itself if the operator walks away. The timer only does the arithmetic: its
// caller supplies the time, in Unix milliseconds, and ends the pause.
//
// The zero value is a stopped timer.
type pauseTimer struct {
	startedAt  int64 // when the pause began; 0 while the timer is stopped
	extendedAt int64 // when the operator last asked for more time
}

// start starts the timer, unless it is already running.
func (t *pauseTimer) start(now int64) { t.startedAt = cmp.Or(t.startedAt, now) }

// stop stops the timer. The next pause gets the full time again.
func (t *pauseTimer) stop() { t.startedAt = 0 }

// extend gives the current pause the full time again, counted from now.
func (t *pauseTimer) extend(now int64) { t.extendedAt = now }

// deadline returns when a pause with the given limit must end, or 0 if the timer is stopped.
func (t *pauseTimer) deadline(limit time.Duration) int64 {
	if t.startedAt == 0 {
		return 0
	}
	return max(t.startedAt, t.extendedAt) + limit.Milliseconds()
}
