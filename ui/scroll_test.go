package ui

import (
	"strings"
	"testing"
)

// To the right, the log and the inspector stop at the end of their longest line, and one step
// to the left goes back at once.
func TestSidewaysStopsAtTheEnd(t *testing.T) {
	for name, keys := range map[string][]string{"the log": {"v"}, "the inspector": {"2", "enter"}, "the controller": {"8"}} {
		s := newScreen(deletionFrame(), 80, 24).typed(keys...)
		before := s.text()
		for range 100 {
			s.typed("right")
		}
		end := s.text()
		if body := strings.Join(strings.Split(end, "\n")[3:20], ""); len(strings.TrimSpace(body)) < 200 {
			t.Errorf("%s is empty at the end:\n%s", name, end)
		}
		if end != before && s.typed("left").text() == end {
			t.Errorf("%s went past its end:\n%s", name, end)
		}
	}
}
