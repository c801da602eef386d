package ui

import (
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"

	"kstate/ui/internal/dialog"
)

// A typingDetector notices that the operator is typing a name although no text field is open, usually after
// forgetting /. The name's letters are then keys: the My in "cdcMysql" would move the controller.
//
// Typing begins with a character that means nothing where it arrives, or with a second letter outside a dialog. It
// lasts until the operator stops for typingGap, whichever dialogs open or close meanwhile. The detector can't foresee
// the rest of a name, so the first keys of one still count.
//
// The zero value has seen no key.
type typingDetector struct {
	typedAt    time.Time // when the typing last went on
	lastKey    nameKey   // outside text fields
	lastLetter nameKey   // that did more than move the cursor
}

// typingGap is longer than the time between two characters of a name.
const typingGap = time.Second

// A nameKey is the press of a key whose character can be part of a topic's name.
type nameKey struct {
	char     rune
	at       time.Time
	use      dialog.KeyUse
	inDialog bool // a dialog handles it, rather than a view
	steps    bool // it steps forwards or back
}

// nameCharOf returns the character that k types, if a topic's name can contain it. Letters of any alphabet count.
func nameCharOf(k tea.KeyPressMsg) (char rune, ok bool) {
	char, _ = utf8.DecodeRuneInString(k.Text)
	return char, unicode.IsLetter(char) || unicode.IsDigit(char) || strings.ContainsRune("._-", char)
}

// isTyping reports whether the operator is typing at the given time.
func (t *typingDetector) isTyping(now time.Time) bool { return now.Sub(t.typedAt) < typingGap }

// record takes note of a key outside a text field.
func (t *typingDetector) record(k nameKey) {
	if t.isTyping(k.at) || t.beginsTyping(k) {
		t.typedAt = k.at
	}

	t.lastKey = k
	if unicode.IsLetter(k.char) && k.use != dialog.CursorKey {
		t.lastLetter = k
	}
}

func (t *typingDetector) beginsTyping(k nameKey) bool {
	switch {
	case k.use == dialog.StrayKey, k.use == dialog.HarmlessKey:
		return true
	case k.inDialog, k.use == dialog.CursorKey:
		return false
	case k.char == '-':
		// A dash slows the controller, and may follow a digit or a cursor letter, as in "k-means".
		return k.continuesWord(t.lastKey)
	}
	return unicode.IsLetter(k.char) && k.continuesWord(t.lastLetter)
}

// continuesWord reports whether k and an earlier key look like parts of one word. Operators repeat a key, and step
// back and forth, as fast as they type.
func (k nameKey) continuesWord(earlier nameKey) bool {
	isRepeat := k.char == earlier.char || (k.steps && earlier.steps)
	return !isRepeat && k.at.Sub(earlier.at) < typingGap
}

// recordAnswer is called when a dialog has sent its command. The keys that led there were no name, so the operator
// may go straight on to the next command.
func (t *typingDetector) recordAnswer() { t.lastLetter = nameKey{} }
