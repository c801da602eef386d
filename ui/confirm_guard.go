package ui

import "time"

const (
	// keyRepeat is longer than the time between the repeats of a key that is held down.
	keyRepeat = 150 * time.Millisecond
	// deliberateGap is how long a warning must be on the screen before a key may erase data. It is longer than the delay
	// before a held key begins to repeat.
	deliberateGap = 700 * time.Millisecond
)

// A confirmGuard prevents the operator from confirming a prompt without having seen it. It ignores keys that
// are typed ahead or held down. The zero value represents a prompt that hasn't been drawn yet.
type confirmGuard struct {
	since time.Time // when the text was first drawn
	early time.Time // of the last key that did not count
}

func (s *confirmGuard) markDrawn() {
	if s.since.IsZero() {
		s.since = time.Now()
	}
}

// markChanged is called when the text is replaced. A key that is still held down remains ignored.
func (s *confirmGuard) markChanged() { s.since = time.Time{} }

// ignoreHeldKey keeps the key that has just opened the text from answering it too, if that key is held down.
func (s *confirmGuard) ignoreHeldKey() { s.early = time.Now().Add(deliberateGap - keyRepeat) }

// accepts reports whether a key counts. It does not if it was typed ahead, or repeats a key that was.
func (s *confirmGuard) accepts() bool { return s.acceptsAfter(0) }

// acceptsAfter is like accepts, but requires the prompt to have been on screen for the given
// reading time. A keypress that comes too early restarts the wait.
func (s *confirmGuard) acceptsAfter(reading time.Duration) bool {
	wasRead := !s.since.IsZero() && time.Since(s.since) >= reading
	isRepeat := time.Since(s.early) < max(reading, keyRepeat)
	if !wasRead || isRepeat {
		s.early = time.Now()
		return false
	}
	return true
}

func (s *confirmGuard) hasIgnoredKey() bool { return !s.early.IsZero() }
