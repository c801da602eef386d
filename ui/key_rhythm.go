package ui

import (
	"slices"
	"time"
)

// deliberateGap is longer than the delay before a key that is held down begins to repeat.
const deliberateGap = 700 * time.Millisecond

// keyRhythm tells a stepping key that is pressed on purpose from one that is held down or tapped in a hurry. It also
// counts those in a dialog, where s and n are answers. The zero value has seen no key.
type keyRhythm struct {
	lastStep time.Time
	hurried  bool
	ignored  bool
}

// pressed takes every key.
func (r *keyRhythm) pressed(key string, now time.Time) {
	r.hurried = false
	r.ignored = false
	continues := key == "space" || key == "c"
	if continues || slices.Contains(forwardKeys, key) || slices.Contains(debuggerKeys, key) {
		r.hurried = now.Sub(r.lastStep) < deliberateGap
		r.lastStep = now
	}
}

// isHurried reports whether the last key was a stepping key that closely followed another.
func (r *keyRhythm) isHurried() bool { return r.hurried }

// ignore notes that the last key has not counted. That is no notice, because the next one would replace it.
func (r *keyRhythm) ignore()          { r.ignored = true }
func (r *keyRhythm) wasIgnored() bool { return r.ignored }
