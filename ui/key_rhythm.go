package ui

import (
	"slices"
	"time"
)

// deliberateGap is longer than the delay before a key that is held down begins to repeat.
const deliberateGap = 700 * time.Millisecond

// keyRhythm tells a stepping key that is pressed on purpose from one that is held down or tapped in a hurry. It also
// counts those in a dialog, where s is an answer. The zero value has seen no key.
type keyRhythm struct {
	lastStep  time.Time
	hurried   bool
	ignored   bool
	lateUntil time.Time // keys before then were meant for a dialog that has closed by itself
	played    bool      // no key has come since a playback reached the present
}

// pressed takes every key.
func (r *keyRhythm) pressed(key string, now time.Time) {
	r.hurried = false
	r.ignored = false
	continues := key == "space" || key == "c"
	if continues || slices.Contains(forwardKeys, key) || key == debuggerKey {
		r.hurried = now.Sub(r.lastStep) < deliberateGap
		r.lastStep = now
	}
}

// isHurried reports whether the last key was a stepping key that closely followed another.
func (r *keyRhythm) isHurried() bool { return r.hurried }

// ignore notes that the last key has not counted. That is no notice, because the next one would replace it.
func (r *keyRhythm) ignore()          { r.ignored = true }
func (r *keyRhythm) wasIgnored() bool { return r.ignored }

// lateGap is how long an operator who looks at the keyboard may take for the next letter of an answer.
const lateGap = 3 * time.Second

// expectLateKeys is called when a dialog closes before it was answered.
func (r *keyRhythm) expectLateKeys(now time.Time) { r.lateUntil = now.Add(lateGap) }

// takeLate reports whether a key belongs to the answer to that dialog. The keys that leave or quit never do.
func (r *keyRhythm) takeLate(key string, now time.Time) bool {
	isLateYes := key == "y" && !r.lateUntil.IsZero() // at any time, if no other key has come first
	isLate := (now.Before(r.lateUntil) || isLateYes) && !slices.Contains([]string{"esc", "q", "ctrl+c"}, key)
	r.lateUntil = time.Time{}
	if isLate && key != "enter" {
		r.expectLateKeys(now)
	}
	return isLate
}

// expectLatePause is called when a playback ends by itself. The key that would have paused it now continues the controller.
func (r *keyRhythm) expectLatePause() { r.played = true }

// takeLatePause takes every key, and reports whether it may have been meant to pause that playback.
func (r *keyRhythm) takeLatePause(key string) bool {
	isLate := r.played && key == "space"
	r.played = false
	return isLate
}
