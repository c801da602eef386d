package debugger

import (
	"cmp"
	"time"
)

// A pauseTimer tracks how much longer the controller may stay paused. A paused controller can't handle broker
// failures, so the pause must end automatically if the operator walks away. The timer only computes the
// deadline. The caller supplies the time, in Unix milliseconds, and ends the pause.
//
// There is a long limit and a short one. Suppose that they are 120 s and 30 s, and a pause starts at
// second 0. It normally ends at second 120. If the cluster starts needing the controller at second 10,
// it ends at second 40. If that happens at second 100, it still ends at second 120.
//
// The zero value is a stopped timer.
type pauseTimer struct {
	startedAt  int64 // when the pause began; 0 while the timer is stopped
	extendedAt int64 // when the operator last asked for more time
	neededAt   int64 // when the short limit began to apply; 0 if it doesn't apply
}

// start starts the timer, unless it is already running.
func (t *pauseTimer) start(now int64) { t.startedAt = cmp.Or(t.startedAt, now) }

// stop stops and resets the timer, so that the next pause gets the full time limit.
func (t *pauseTimer) stop() { *t = pauseTimer{} }

// extend restarts the current pause's countdown at the given time.
func (t *pauseTimer) extend(now int64) { t.extendedAt = now }

// setNeeded records whether the cluster currently needs the controller, which shortens the time limit.
func (t *pauseTimer) setNeeded(needed bool, now int64) {
	if needed {
		t.neededAt = cmp.Or(t.neededAt, now)
	} else {
		t.neededAt = 0
	}
}

// deadline returns the time at which the pause must end, or 0 if the timer is stopped. The longer
// duration is the normal time limit. Once the cluster needs the controller, the time remaining is
// capped at the shorter duration (see setNeeded).
func (t *pauseTimer) deadline(short, long time.Duration) int64 {
	if t.startedAt == 0 {
		return 0
	}

	countdownStart := max(t.startedAt, t.extendedAt)
	longDeadline := countdownStart + long.Milliseconds()
	if t.neededAt == 0 {
		return longDeadline
	}

	shortDeadline := max(countdownStart, t.neededAt) + short.Milliseconds()
	return min(longDeadline, shortDeadline)
}
