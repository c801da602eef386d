package ui

import "kstate/model/frame"

// A pauseReminder decides how long to show the message that a pause has timed out.
//
// A paused controller can't handle broker failures, so on a real cluster it resumes automatically
// if the operator is away. The message must still be visible when the operator returns. It
// therefore stays until the next keypress and then expires like an error message.
//
// The methods take the real cluster's latest frame, whose ContinuedAt field is the time when the
// last pause timed out, or 0. The zero value is ready to use.
type pauseReminder struct {
	returnedAt int64 // the time of the first keypress after the pause ended, in Unix milliseconds
}

// keyPressed records that the operator is at the keyboard.
func (r *pauseReminder) keyPressed(live *frame.Frame) {
	if !r.hasReturned(live) {
		r.returnedAt = live.Now
	}
}

// isDue reports whether the reminder should be on the screen.
func (r *pauseReminder) isDue(live *frame.Frame) bool {
	timedOut := live.Pause.ContinuedAt > 0
	wasRead := r.hasReturned(live) && live.Now-r.returnedAt >= errorNoticeMillis
	return timedOut && !wasRead
}

// hasReturned reports whether the operator has pressed a key since the pause timed out.
func (r *pauseReminder) hasReturned(live *frame.Frame) bool {
	return r.returnedAt >= live.Pause.ContinuedAt
}
