package ui

import "kstate/model"

// A pauseReminder decides how long to show the message that a pause has timed out.
//
// A paused controller can't handle broker failures, so on a real cluster it resumes automatically
// if the operator is away. The message must still be visible when the operator returns. It
// therefore stays until the next keypress and then expires like an error message.
//
// Both methods take the real cluster's latest frame, whose ContinuedAt field is the time when the
// last pause timed out, or 0. The zero value is ready to use.
type pauseReminder struct {
	returnedAt int64 // the time of the first key after the pause ended, in ms since 1970
}

// keyPressed records that the operator is at the keyboard.
func (r *pauseReminder) keyPressed(live *model.Frame) {
	if r.returnedAt < live.ContinuedAt {
		r.returnedAt = live.Now
	}
}

// isDue reports whether the reminder should be on the screen.
func (r *pauseReminder) isDue(live *model.Frame) bool {
	wasRead := r.returnedAt >= live.ContinuedAt && live.Now-r.returnedAt >= errorMillis
	return live.ContinuedAt > 0 && !wasRead
}
