package ui

import (
	"strings"
	"testing"
)

// To the right, the log and the partitions stop at the end of their longest line, and one step
// to the left goes back at once.
func TestSidewaysStopsAtTheEnd(t *testing.T) {
	for name, keys := range map[string][]string{"the log": {"v"}, "the partitions": {"2", "enter"}} {
		s := newScreen(deletionFrame(), 80, 24).pressKeys(keys...)
		view := func() string { return strings.Join(strings.Split(s.text(), "\n")[:22], "\n") } // the status row says that it is the end
		before := view()
		for range 100 {
			s.pressKeys("right")
		}
		end := view()
		if body := strings.Join(strings.Split(end, "\n")[3:20], ""); len(strings.TrimSpace(body)) < 200 {
			t.Errorf("%s is empty at the end:\n%s", name, end)
		}
		if s.pressKeys("left"); end != before && view() == end {
			t.Errorf("%s went past its end:\n%s", name, end)
		}
	}
}
