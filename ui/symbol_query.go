package ui

import (
	"io"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
)

// This file finds out whether the terminal can draw our symbols. It prints some, and asks where the cursor is then.
// The locale cannot tell: LANG=C works in PuTTY, and zh_CN.UTF-8 doubles their width in some terminals only.

const (
	// sampleSymbols end in a space, which completes a character that a GBK terminal has begun.
	sampleSymbols = "─●· "
	sampleWidth   = 4

	// symbolQuery uses the row below the cursor, because a reply for row 1 looks like F3 with a modifier. It erases
	// the sample again, and moves back up.
	symbolQuery = "\r\n" + sampleSymbols + ansi.RequestCursorPositionReport + "\r" + ansi.EraseLineRight + ansi.CUU1

	// unprotect is DECSCA 0. A Latin-1 xterm takes a byte of "►" for the start of an area that cannot be erased.
	// The rest erases what a terminal prints that does not know this sequence.
	unprotect = "\r\x1b[0\"q\r" + ansi.EraseLineRight

	asciiNotice = "using ASCII: this terminal draws symbols at the wrong width"
)

// querySymbols must run in Init: the terminal then no longer echoes the reply, and nothing is drawn yet. The reply is
// not awaited. Bubble Tea tells it from the keys, and waits up to 500 ms for it if the program ends at once.
func (p *program) querySymbols() {
	switch {
	case p.tty == nil || p.canvas.ASCII:
	case ansi.StringWidth(sampleSymbols) != sampleWidth: // RUNEWIDTH_EASTASIAN makes Bubble Tea count them double
		p.useASCII()
	default:
		_, err := io.WriteString(p.tty, symbolQuery)
		p.awaitsCursor = err == nil
	}
}

// checkSymbols handles the reply to symbolQuery.
func (p *program) checkSymbols(cursor tea.CursorPositionMsg) {
	mayBeF3 := cursor.Y == 0
	if !p.awaitsCursor || mayBeF3 {
		return
	}
	p.awaitsCursor = false
	if cursor.X != sampleWidth {
		p.useASCII()
		// What has been drawn is not where Bubble Tea believes it to be.
		p.terminal.request(tea.Sequence(tea.Raw(unprotect), tea.ClearScreen))
	}
}

func (p *program) useASCII() {
	p.canvas.ASCII = true
	p.dirty = true
	p.redrawScheduled = false // or the cleared screen would be filled with the symbols again
	p.notices.postBehindWarning(asciiNotice, p.frame.Present().Now)
}
