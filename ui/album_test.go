package ui

import (
	"fmt"
	"slices"
	"strings"
)

// album collects the pictures of one golden file. Each should show only what its test is about, so that a change
// rewrites few files.
type album struct{ strings.Builder }

// add appends a picture. It counts a run of equal rows, which are mostly blank, instead of repeating them.
func (a *album) add(caption, picture string) {
	fmt.Fprintf(a, "# %s\n", caption)
	rows := slices.Collect(strings.Lines(picture))
	for len(rows) > 0 {
		run := 1
		for run < len(rows) && rows[run] == rows[0] {
			run++
		}
		if run > 2 {
			fmt.Fprintf(a, "%s⋮ %d more\n", rows[0], run-1)
		} else {
			a.WriteString(strings.Repeat(rows[0], run))
		}
		rows = rows[run:]
	}
	a.WriteString("\n")
}

// dialogText returns the top dialog with its border, and nothing of the screen behind it. It is empty if none is open.
func dialogText(s *screen) string {
	if s.dialogs.len() == 0 {
		return ""
	}
	whole := s.text()
	if w, _ := s.dialogs.top().size(s.dashboard); w == wholeScreen {
		return whole
	}
	inside := s.focusedArea
	box := s.canvas.All().Sub(inside.X-frameWidth/2, inside.Y-1, inside.W+frameWidth, inside.H+2)
	var b strings.Builder
	for y := range box.H {
		for x := range box.W {
			b.WriteString(box.At(x, y).Text)
		}
		b.WriteString("\n")
	}
	return b.String()
}
