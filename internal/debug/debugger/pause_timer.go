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
	neededAt   int64 // since when the short limit applies; 0 if it does not
}

// start starts the timer, unless it is already running.
func (t *pauseTimer) start(now int64) { t.startedAt = cmp.Or(t.startedAt, now) }

// stop stops the timer. The next pause gets the full time again.
func (t *pauseTimer) stop() { *t = pauseTimer{} }

// extend gives the current pause the full time again, counted from now.
func (t *pauseTimer) extend(now int64) { t.extendedAt = now }

// setNeeded says whether the cluster needs the controller now.
func (t *pauseTimer) setNeeded(needed bool, now int64) {
	if needed {
		t.neededAt = cmp.Or(t.neededAt, now)
	} else {
		t.neededAt = 0
	}
}

// deadline returns when the pause must end, or 0 if the timer is stopped. The pause may last for long, but only for short
// from when the controller is needed.
func (t *pauseTimer) deadline(short, long time.Duration) int64 {
	if t.startedAt == 0 {
		return 0
	}
	since := max(t.startedAt, t.extendedAt)
	end := since + long.Milliseconds()
	if t.neededAt == 0 {
		return end
	}
	return min(end, max(since, t.neededAt)+short.Milliseconds())
}
