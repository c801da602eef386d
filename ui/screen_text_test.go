package ui

import (
	"strings"
	"testing"
	"unicode"

	"github.com/charmbracelet/x/ansi"

	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dialogtest"
)

// This file has helpers for reading and checking what a screen has drawn.

// Short names for the checks in package dialogtest that need no screen.
var (
	checkContains    = dialogtest.CheckContains
	checkOmits       = dialogtest.CheckOmits
	checkPhraseCount = dialogtest.CheckPhraseCount
	checkSentExactly = dialogtest.CheckSentExactly
	checkNothingSent = dialogtest.CheckNothingSent
)

// A terminalSize is a number of columns and rows.
type terminalSize struct{ w, h int }

// terminalSizes has a small, a medium and a large terminal.
var terminalSizes = []terminalSize{{80, 24}, {120, 36}, {160, 50}}

// checkFitsTerminal checks that content, which may have escape sequences, fits in w columns and h rows
// and has no control characters.
func checkFitsTerminal(t *testing.T, label, content string, w, h int) {
	t.Helper()
	rows := strings.Split(content, "\n")
	if len(rows) > h {
		t.Errorf("%s: got %d rows, want at most %d", label, len(rows), h)
	}

	for y, row := range rows {
		if width := ansi.StringWidth(row); width > w {
			t.Errorf("%s: row %d is %d wide, want at most %d: %q", label, y, width, w, row)
		}
		if width := ansi.StringWidthWc(row); width > w {
			t.Errorf("%s: row %d is %d wide on a terminal without graphemes, want at most %d: %q", label, y, width, w, row)
		}
		if strings.ContainsFunc(ansi.Strip(row), unicode.IsControl) {
			t.Errorf("%s: row %d has a control character: %q", label, y, row)
		}
	}
}

// cellsOf copies the cells of a canvas, row by row. Unlike screen.text, it keeps their styles.
func cellsOf(c *canvas.Canvas) []canvas.Cell {
	var cells []canvas.Cell
	all := c.All()
	for y := range all.H {
		for x := range all.W {
			cells = append(cells, all.At(x, y))
		}
	}
	return cells
}

// A runeGrid is the text of a screen, indexed by row and then by column.
type runeGrid [][]rune

func newRuneGrid(text string) runeGrid {
	var g runeGrid
	for row := range strings.SplitSeq(text, "\n") {
		g = append(g, []rune(row))
	}
	return g
}

// at returns the rune in column x of row y, or a space if that is outside the grid.
func (g runeGrid) at(x, y int) rune {
	if y < 0 || y >= len(g) || x < 0 || x >= len(g[y]) {
		return ' '
	}
	return g[y][x]
}
