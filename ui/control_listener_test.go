package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// In control mode, ISRs that stay shrunk suggest that the brokers can't reach kstate's listener. They also
// stay shrunk for a while after an ordinary restart, so the warning must wait.
func TestListenerWarningWaitsForOrdinaryRestart(t *testing.T) {
	s := newScreen(labFrame(), 120, 36)
	start := s.frame.Now + 1

	// These frames arrive in order, on the same screen.
	frames := []struct {
		name            string
		afterMillis     int64
		underReplicated int
		wantWarning     bool
	}{
		{name: "ISRs shrink", afterMillis: 0, underReplicated: 3},
		{name: "just before the limit", afterMillis: listenerPatienceMillis - 1, underReplicated: 3},
		{name: "at the limit", afterMillis: listenerPatienceMillis, underReplicated: 3, wantWarning: true},
		{name: "ISRs expand", afterMillis: listenerPatienceMillis + 1},
		{name: "ISRs shrink again", afterMillis: listenerPatienceMillis + 2, underReplicated: 3},
	}
	for _, tt := range frames {
		f := labFrame()
		f.Mode = frame.ControlMode
		f.Now = start + tt.afterMillis
		f.Attention = &finding.Attention{Health: model.Health{UnderReplicated: tt.underReplicated}}
		s.setFrame(f)

		status := s.listenerWait.idleText(s.frame).Text
		if warns := strings.Contains(status, "quit if"); warns != tt.wantWarning {
			t.Errorf("%s: got the status %q, want warning=%t", tt.name, status, tt.wantWarning)
		}
	}
}
