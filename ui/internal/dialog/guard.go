package dialog

import "time"

const (
	// keyRepeatGap is longer than the time between the repeats of a key that is held down.
	keyRepeatGap = 150 * time.Millisecond

	// MinReadingTime is how long a warning must be on the screen before a key may erase data. It is
	// longer than the delay before a held key begins to repeat.
	MinReadingTime = 700 * time.Millisecond
)

// KeyTooSoonText is the notice for a key that came before MinReadingTime was over, which starts that time again.
const KeyTooSoonText = "key ignored: let go, then press again"

// A Guard prevents the operator from confirming a prompt without having seen it. It ignores
// keys that are typed ahead or held down. The zero value represents a prompt that hasn't been drawn yet.
//
// A dialog calls MarkDrawn whenever it draws its prompt, and Accepts when the confirming key arrives.
type Guard struct {
	drawnAt       time.Time // when the current text was first drawn; zero if it hasn't been
	lastIgnoredAt time.Time // when the guard last ignored a key, or zero; IgnoreHeldKey sets it ahead
}

// MarkDrawn records that the prompt is on the screen.
func (g *Guard) MarkDrawn() {
	if g.drawnAt.IsZero() {
		g.drawnAt = time.Now()
	}
}

// MarkChanged records that the prompt has a new text, which must be drawn before a key counts. A
// key that is still held down remains ignored.
func (g *Guard) MarkChanged() { g.drawnAt = time.Time{} }

// IgnoreHeldKey keeps the key that has just opened the prompt from answering it too, if that key is
// held down.
func (g *Guard) IgnoreHeldKey() {
	// A held key starts to repeat only after a delay. With this time in the future, the next key
	// counts as a repeat if it comes within MinReadingTime.
	g.lastIgnoredAt = time.Now().Add(MinReadingTime - keyRepeatGap)
}

// Accepts reports whether a key counts as an answer. It doesn't if the prompt hasn't been drawn, or
// if it repeats a key that was ignored. An ignored key is recorded, so call Accepts once per key.
func (g *Guard) Accepts() bool { return g.AcceptsAfter(0) }

// AcceptsAfter is like Accepts, but requires the prompt to have been on the screen for readingTime.
// A keypress that comes too early restarts the wait.
func (g *Guard) AcceptsAfter(readingTime time.Duration) bool {
	wasRead := !g.drawnAt.IsZero() && time.Since(g.drawnAt) >= readingTime
	isRepeat := time.Since(g.lastIgnoredAt) < max(readingTime, keyRepeatGap)
	if !wasRead || isRepeat {
		g.lastIgnoredAt = time.Now()
		return false
	}
	return true
}

// HasIgnoredKey reports whether the guard has ignored a key, or is about to ignore a held one.
func (g *Guard) HasIgnoredKey() bool { return !g.lastIgnoredAt.IsZero() }
