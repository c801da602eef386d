package timeline

import (
	"testing"

	"kstate/model/command"
	"kstate/model/frame"
)

// The screen may still show the past when the timeline is already back in the present. A key that was meant
// to play back the history must not resume the live controller.
func TestContinueFromPastFrameIsNotForwarded(t *testing.T) {
	tests := []struct {
		name          string
		seen          *command.Screen
		wantForwarded bool
	}{
		{"no frame given", nil, true},
		{"frame of the present", new(frame.Frame).Screen(), true},
		{"frame of the past", (&frame.Frame{Past: &frame.Past{}}).Screen(), false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, _ := new(timeline).handleCommand(command.Continue{Seen: tt.seen}, 0)
			if got != tt.wantForwarded {
				t.Errorf("forwarded to the session: got %t, want %t", got, tt.wantForwarded)
			}
		})
	}
}
