package canvas

import (
	"strings"
	"testing"
)

// PuTTY draws text grey if it is both bold and in reverse video.
func TestReversedTextIsNeverBold(t *testing.T) {
	// In a bold style, the code for bold (1) would come before that for reverse video (7).
	const wantPrefix = "\x1b[7"

	for _, light := range []bool{false, true} {
		theme := NewTheme("", light)
		for _, style := range []Style{Badge, Alarm, Current, Moving, Bad | Selected} {
			if got := theme[style]; !strings.HasPrefix(got, wantPrefix) {
				t.Errorf("style %d (light=%t) = %q, want prefix %q", style, light, got, wantPrefix)
			}
		}
	}
}

func TestAlarmIsWhiteOnRed(t *testing.T) {
	// Reverse video (7) swaps the dark red foreground (124) with the white background (231).
	const want = "\x1b[7;38;5;124;48;5;231m"
	if got := NewTheme("", false)[Alarm]; got != want {
		t.Errorf("Alarm style = %q, want %q", got, want)
	}
}
