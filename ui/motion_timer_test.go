package ui

import (
	"testing"

	"kstate/model/command"
	"kstate/ui/internal/keytest"
)

// In the real program, a timer drives the animations. This test plays the part of Bubble Tea: it passes a frameMsg
// to Update for each frame, and a motionMsg for a tick of the timer.
func TestAnimationTimerRunsOnlyWhileMarkersMove(t *testing.T) {
	cluster := newOrdersCluster([]int32{3, 1, 2})
	defer cluster.engine.Close()
	before := cluster.frame()
	after := cluster.killBroker(3).frameWhenIdle()

	tests := []struct {
		name      string
		noMotion  bool
		tab       string
		wantTimer bool
	}{
		{name: "Home", tab: keyHomeTab, wantTimer: true},
		{name: "animations off", noMotion: true, tab: keyHomeTab, wantTimer: false},
		{name: "tab without graphs", tab: keyTopicsTab, wantTimer: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := newProgram(t.Context(), Options{NoMotion: tt.noMotion, Submit: func(command.Submission) {}}, nil)
			p.resize(80, 24)
			p.Update(frameMsg(*before))
			p.press(keytest.Press(tt.tab))

			p.Update(frameMsg(*before))
			if p.motionScheduled {
				t.Error("without a change: got a timer, want none")
			}

			p.Update(frameMsg(*after))
			if p.motionScheduled != tt.wantTimer {
				t.Errorf("after a broker failure: got timer %t, want %t", p.motionScheduled, tt.wantTimer)
			}

			p.motion.stop() // as if the last marker had arrived
			_, nextTick := p.Update(motionMsg{})
			if nextTick != nil {
				t.Error("after the animation: got another tick, want none")
			}
		})
	}
}
