package ui

import "time"

const (
	// keyRepeat is longer than the time between the repeats of a key that is held down.
	keyRepeat = 150 * time.Millisecond
	// deliberateGap is how long a warning must be on the screen before a key may erase data. It is longer than the delay
	// before a held key begins to repeat.
	deliberateGap = 700 * time.Millisecond
)

// sight decides whether a key answers a text that the operator has seen. The zero value has not been drawn.
type sight struct {
	since time.Time // when the text was first drawn
	early time.Time // of the last key that did not count
}

func (s *sight) markDrawn() {
	if s.since.IsZero() {
		s.since = time.Now()
	}
}

// markChanged is called when the text is replaced. A key that is still held down remains ignored.
func (s *sight) markChanged() { s.since = time.Time{} }

// ignoreHeldKey keeps the key that has just opened the text from answering it too, if that key is held down.
func (s *sight) ignoreHeldKey() { s.early = time.Now().Add(deliberateGap - keyRepeat) }

// agrees reports whether a key counts. It does not if it was typed ahead, or repeats a key that was.
func (s *sight) agrees() bool { return s.agreesAfter(0) }

// agreesAfter is agrees for a text that takes time to read. A key that comes too soon starts that time again.
func (s *sight) agreesAfter(reading time.Duration) bool {
	wasRead := !s.since.IsZero() && time.Since(s.since) >= reading
	isRepeat := time.Since(s.early) < max(reading, keyRepeat)
	if !wasRead || isRepeat {
		s.early = time.Now()
		return false
	}
	return true
}

func (s *sight) hasIgnoredKey() bool { return !s.early.IsZero() }
