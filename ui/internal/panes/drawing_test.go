package panes

import (
	"strings"
	"testing"

	"kstate/ui/internal/canvas"
)

// Most tests of this package draw one pane on a small canvas, and compare the text with a picture:
//
//	got := render(24, 2, func(a area) { DrawWrites(a, sample.LabFrame(), step) })
//	checkScreen(t, got, `
//	─ Writes ───────────────
//	 only for 1 ISR report`)

// render returns the text that draw puts on a canvas of the given size.
func render(width, height int, draw func(area)) string {
	var c canvas.Canvas
	c.Reset(width, height)
	draw(c.All())
	return c.Text()
}

// renderLines returns the text of the lines, without trailing blanks.
func renderLines(lines []line) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(strings.TrimRight(l.Text(), " ") + "\n")
	}
	return b.String()
}

// checkScreen compares rendered text with want, ignoring blank rows at the end of got. want may
// begin with a line break, so that its rows are aligned in the source.
func checkScreen(t *testing.T, got, want string) {
	t.Helper()
	got = strings.TrimRight(got, "\n")
	want = strings.TrimPrefix(want, "\n")
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
