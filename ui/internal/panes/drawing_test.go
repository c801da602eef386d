package panes

import (
	"strings"
	"testing"

	"kstate/ui/internal/canvas"
)

// The tests of this package draw one pane on a small canvas, and compare its text.

// pictureOf returns what draw puts on w by h cells.
func pictureOf(w, h int, draw func(area)) string {
	var c canvas.Canvas
	c.Reset(w, h)
	draw(c.All())
	return c.Text()
}

func pictureOfLines(lines []line) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(strings.TrimRight(l.Text(), " ") + "\n")
	}
	return b.String()
}

// checkPicture ignores blank rows at the end. want may begin with a line break, so that its rows are aligned.
func checkPicture(t *testing.T, what, got, want string) {
	t.Helper()
	got = strings.TrimRight(got, "\n")
	want = strings.TrimPrefix(want, "\n")
	if got != want {
		t.Errorf("%s: got\n%s\nwant\n%s", what, got, want)
	}
}
