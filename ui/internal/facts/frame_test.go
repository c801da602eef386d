package facts

import (
	"testing"

	"kstate/model"
)

func TestIsStaleOnlyWhenDisconnectedFromRealCluster(t *testing.T) {
	tests := []struct {
		mode                 model.Mode
		wantWhenDisconnected bool
	}{
		{model.AdminMode, true},
		{model.ControlMode, true},
		{model.LabMode, false},
	}
	for _, tt := range tests {
		f := &model.Frame{Mode: tt.mode}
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
	f := &model.Frame{Outcome: &model.PlanProgress{Number: 1}}
	tests := []struct {
		name string
		plan *model.Plan
		want *model.PlanProgress
	}{
		{"same plan", &model.Plan{Number: 1}, f.Outcome},
		{"later plan", &model.Plan{Number: 2}, nil},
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
