package ui

import "time"

const (
	// keyRepeatGap is longer than the time between the repeats of a key that is held down.
	keyRepeatGap = 150 * time.Millisecond

	// minReadingTime is how long a warning must be on the screen before a key may erase data. It is
	// longer than the delay before a held key begins to repeat.
	minReadingTime = 700 * time.Millisecond
)

// keyTooSoonText is the notice for a key that came before minReadingTime was over, which starts that time again.
const keyTooSoonText = "key ignored: let go, then press again"

// A confirmGuard prevents the operator from confirming a prompt without having seen it. It ignores
// keys that are typed ahead or held down. The zero value represents a prompt that hasn't been drawn yet.
//
// A dialog calls markDrawn whenever it draws its prompt, and accepts when the confirming key arrives.
type confirmGuard struct {
	drawnAt       time.Time // when the current text was first drawn; zero if it hasn't been
	lastIgnoredAt time.Time // when the guard last ignored a key, or zero; ignoreHeldKey sets it ahead
}

// markDrawn records that the prompt is on the screen.
func (g *confirmGuard) markDrawn() {
	if g.drawnAt.IsZero() {
		g.drawnAt = time.Now()
	}
}

// markChanged records that the prompt has a new text, which must be drawn before a key counts. A
// key that is still held down remains ignored.
func (g *confirmGuard) markChanged() { g.drawnAt = time.Time{} }

// ignoreHeldKey keeps the key that has just opened the prompt from answering it too, if that key is
// held down.
func (g *confirmGuard) ignoreHeldKey() {
	// A held key starts to repeat only after a delay. With this time in the future, the next key
	// counts as a repeat if it comes within minReadingTime.
	g.lastIgnoredAt = time.Now().Add(minReadingTime - keyRepeatGap)
}

// accepts reports whether a key counts as an answer. It doesn't if the prompt hasn't been drawn, or
// if it repeats a key that was ignored. An ignored key is recorded, so call accepts once per key.
func (g *confirmGuard) accepts() bool { return g.acceptsAfter(0) }

// acceptsAfter is like accepts, but requires the prompt to have been on the screen for readingTime.
// A keypress that comes too early restarts the wait.
func (g *confirmGuard) acceptsAfter(readingTime time.Duration) bool {
	wasRead := !g.drawnAt.IsZero() && time.Since(g.drawnAt) >= readingTime
	isRepeat := time.Since(g.lastIgnoredAt) < max(readingTime, keyRepeatGap)
	if !wasRead || isRepeat {
		g.lastIgnoredAt = time.Now()
		return false
	}
	return true
}

func (g *confirmGuard) hasIgnoredKey() bool { return !g.lastIgnoredAt.IsZero() }
