package ui

import (
	"io"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
)

// This file finds out whether the terminal draws the dashboard's Unicode symbols at the right width. It prints a few
// of them and asks the terminal for the cursor position. If the column is wrong, the dashboard falls back to ASCII.
//
// The locale is no guide: LANG=C works in PuTTY, and zh_CN.UTF-8 doubles the symbols' width in some terminals only.

const (
	// sampleSymbols ends in a space, because a GBK terminal may take the last byte before it for the first half of
	// a character.
	sampleSymbols = "─●· "
	sampleWidth   = 4 // columns

	// symbolQuery prints the sample, requests the cursor position, erases the sample and moves back up. It uses the
	// row below the cursor, because a reply for the top row looks like F3 with a modifier.
	symbolQuery = "\r\n" + sampleSymbols + ansi.RequestCursorPositionReport + "\r" + ansi.EraseLineRight + ansi.CUU1

	// endProtectedArea sends DECSCA 0, because a Latin-1 xterm takes a byte of "►" for the start of an area that
	// can't be erased. It then erases the line, in case the terminal doesn't know the sequence and has printed it.
	endProtectedArea = "\r\x1b[0\"q\r" + ansi.EraseLineRight

	asciiNotice = "using ASCII: this terminal draws symbols at the wrong width"
)

// querySymbols sends symbolQuery to the terminal. It must run in Init, when the terminal no longer echoes the reply
// and nothing has been drawn yet.
//
// It doesn't wait for the reply. Bubble Tea separates the reply from keypresses, and waits up to 500 ms for it if
// the program ends at once.
func (p *program) querySymbols() {
	if p.tty == nil || p.canvas.ASCII {
		return
	}

	// With RUNEWIDTH_EASTASIAN set, Bubble Tea itself counts the symbols as two columns each.
	if ansi.StringWidth(sampleSymbols) != sampleWidth {
		p.useASCII()
		return
	}

	_, err := io.WriteString(p.tty, symbolQuery)
	p.awaitsCursor = err == nil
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
		// Clear the screen, because the text drawn so far is not where Bubble Tea believes it to be.
		p.terminal.request(tea.Sequence(tea.Raw(endProtectedArea), tea.ClearScreen))
	}
}

// useASCII switches the dashboard to ASCII and tells the operator.
func (p *program) useASCII() {
	p.canvas.ASCII = true

	// Redraw without delay. Otherwise the cleared screen would be filled with the symbols again.
	p.dirty = true
	p.redrawScheduled = false

	p.notices.postBehindWarning(asciiNotice, p.frame.Present().Now)
}
