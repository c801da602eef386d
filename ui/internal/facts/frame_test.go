package facts

import (
	"testing"

	"kstate/model/command"
	"kstate/model/frame"
)

func TestIsStaleOnlyWhenDisconnectedFromRealCluster(t *testing.T) {
	tests := []struct {
		mode                 frame.Mode
		wantWhenDisconnected bool
	}{
		{frame.AdminMode, true},
		{frame.ControlMode, true},
		{frame.LabMode, false},
	}
	for _, tt := range tests {
		f := &frame.Frame{Mode: tt.mode}
		if got := IsStale(f); got != tt.wantWhenDisconnected {
			t.Errorf("%s, disconnected: IsStale() = %t, want %t", tt.mode, got, tt.wantWhenDisconnected)
		}

		f.Connection.Connected = true
		if IsStale(f) {
			t.Errorf("%s, connected: IsStale() = true, want false", tt.mode)
		}
	}
}

func TestOutcomeOfIgnoresEarlierPlan(t *testing.T) {
	f := &frame.Frame{Outcome: &command.PlanProgress{Number: 1}}
	tests := []struct {
		name string
		plan *command.Plan
		want *command.PlanProgress
	}{
		{"same plan", &command.Plan{Number: 1}, f.Outcome},
		{"later plan", &command.Plan{Number: 2}, nil},
		{"no plan", nil, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := OutcomeOf(f, tt.plan); got != tt.want {
				t.Errorf("OutcomeOf() = %v, want %v", got, tt.want)
			}
		})
	}
}
