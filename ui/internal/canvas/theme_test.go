package canvas

import (
	"strings"
	"testing"
)

func TestReversedTextIsNeverBold(t *testing.T) {
	for _, light := range []bool{false, true} {
		for _, style := range []Style{Badge, Alarm, Current, Moving, Bad | Selected} {
			// Bold would come first.
			if got := NewTheme("", light)[style]; !strings.HasPrefix(got, "\x1b[7") {
				t.Errorf("style %d begins with %q", style, got)
			}
		}
	}
}

func TestAlarmIsWhiteOnRed(t *testing.T) {
	if got, want := NewTheme("", false)[Alarm], "\x1b[7;38;5;124;48;5;231m"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
