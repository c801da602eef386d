package ui

import "kstate/model"

// pauseReminder decides how long the screen says that a pause has ended by itself.
//
// A paused controller cannot handle broker failures, so on a real cluster it continues by itself if the operator is
// away. The reminder must still be there when the operator returns. It therefore stays until the next key, and from
// then on for as long as an error message would.
//
// Both methods take the newest frame (snapshot) of the real cluster, whose ContinuedAt is when the last pause ended
// by itself, or 0. The zero value is ready to use.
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
