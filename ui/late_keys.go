package ui

import (
	"slices"
	"time"
)

// lateKeys intercepts keypresses that arrive too late for their intended target. This happens when
// a dialog closes by itself, or a playback or a pause ends, just before the operator presses a key.
type lateKeys struct {
	lateUntil time.Time // keys before then were meant for the dialog
	played    bool      // no key has come since a playback reached the present
	resumed   bool      // only step keys have come since a pause ended with its request
}

// lateGap is how long an operator who looks at the keyboard may take for the next letter of an answer.
const lateGap = 3 * time.Second

// expectLateKeys is called when a dialog closes before it was answered.
func (r *lateKeys) expectLateKeys(now time.Time) { r.lateUntil = now.Add(lateGap) }

// takeLate reports whether a key belongs to the answer to that dialog. The keys that leave or quit never do.
func (r *lateKeys) takeLate(key string, now time.Time) bool {
	isLateYes := (key == "y" || key == continueKey) && !r.lateUntil.IsZero() // at any time, if no other key has come first
	isLate := (now.Before(r.lateUntil) || isLateYes) && !slices.Contains([]string{"esc", "q", "ctrl+c"}, key)
	r.lateUntil = time.Time{}
	if isLate && key != "enter" {
		r.expectLateKeys(now)
	}
	return isLate
}

// expectLateResume is called when a pause ends with its request. The key that would have resumed the controller
// now pauses it.
func (r *lateKeys) expectLateResume() { r.resumed = true }

// takeLateResume takes every key, and reports whether it may have been meant for that pause. Space counts only
// once. A step key counts any number of times, because it may be held down.
func (r *lateKeys) takeLateResume(key string, isStepKey bool) bool {
	isLate := r.resumed && (isStepKey || key == "space")
	r.resumed = r.resumed && isStepKey
	return isLate
}

// expectLatePause is called when a playback ends by itself. The key that would have paused it now continues the controller.
func (r *lateKeys) expectLatePause() { r.played = true }

// takeLatePause takes every key, and reports whether it may have been meant to pause that playback.
func (r *lateKeys) takeLatePause(key string) bool {
	isLate := r.played && key == "space"
	r.played = false
	return isLate
}
