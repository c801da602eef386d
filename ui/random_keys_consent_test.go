package ui

import (
	"regexp"
	"strings"
	"time"
)

// This file decides, from the text on the terminal, to which loss an operator agrees by pressing a key.
// TestRandomKeysEraseOnlyWhatScreenAnnounced allows no other loss.

// A lossWarning is the loss that a screen warns of, and the one key that agrees to it.
type lossWarning struct {
	key  string
	loss erasedData
}

// offsetsWarning matches the wordings of the warning that committed offsets will be erased.
var offsetsWarning = compileWrappable(
	`erases? (the consumers' )?(committed )?offsets(\.|;| for|[[:blank:]]*│)|all records and committed offsets`)

// compileWrappable compiles a pattern in which each space also matches a line break inside a dialog.
func compileWrappable(pattern string) *regexp.Regexp {
	const spaceOrBreak = `(?: | *│\n│ +)`
	return regexp.MustCompile(strings.ReplaceAll(pattern, " ", spaceOrBreak))
}

// findLossWarning goes only by the text on the terminal. If a warning is reworded, it finds none, and
// any erasure then fails the test.
func findLossWarning(terminal string) lossWarning {
	_, terminal, isAsking := strings.Cut(terminal, "─ Confirm ─")
	if !isAsking {
		return lossWarning{}
	}

	terminal, _, _ = strings.Cut(terminal, "esc cancel") // the text behind the dialog does not count
	loss := erasedData{offsets: offsetsWarning.MatchString(terminal), logs: strings.Contains(terminal, "NO WAY BACK")}
	return lossWarning{key: "ctrl+y", loss: loss}
}

// lookAtScreen draws the screen, and notes since when its warning has been visible.
func (o *randomTypist) lookAtScreen() {
	o.terminal = o.text()
	if warning := findLossWarning(o.terminal); warning != o.warning {
		o.warning = warning
		o.warningSince = time.Now()
	}
}

// lossAgreedBy returns the loss to which the operator would agree by pressing key now.
func (o *randomTypist) lossAgreedBy(key string) erasedData {
	const readingTime = 700 * time.Millisecond
	if key != o.warning.key || time.Since(o.warningSince) < readingTime {
		return erasedData{}
	}
	return o.warning.loss
}
