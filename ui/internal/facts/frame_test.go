package facts

import (
	"testing"

	"kstate/model"
)

func TestIsStaleWithoutAConnectionToARealCluster(t *testing.T) {
	for mode, want := range map[model.Mode]bool{model.AdminMode: true, model.ControlMode: true, model.LabMode: false} {
		f := &model.Frame{Mode: mode}
		if got := IsStale(f); got != want {
			t.Errorf("%s, disconnected: %v", mode, got)
		}
		f.Connection.Connected = true
		if IsStale(f) {
			t.Errorf("%s is stale while it is connected", mode)
		}
	}
}

func TestOutcomeOfAnEarlierPlanIsIgnored(t *testing.T) {
	f := &model.Frame{Outcome: &model.PlanProgress{Number: 1}}
	for plan, want := range map[*model.Plan]*model.PlanProgress{{Number: 1}: f.Outcome, {Number: 2}: nil, nil: nil} {
		if got := OutcomeOf(f, plan); got != want {
			t.Errorf("plan %v: got %v, want %v", plan, got, want)
		}
	}
}
