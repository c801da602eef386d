package history

import (
	"testing"

	"kstate/model"
)

// Users can compare the results of Record.TransitionRun, even for steps that aren't transitions.
func TestTransitionRunEquality(t *testing.T) {
	tests := []struct {
		differIn  string
		a, b      model.Step
		wantEqual bool
	}{
		{
			differIn:  "the old state",
			a:         &model.MoveReplica{From: model.NewReplica},
			b:         &model.MoveReplica{From: model.OfflineReplica},
			wantEqual: true,
		},
		{
			differIn:  "the deletion set",
			a:         &model.Mark{Set: model.ToBeDeleted},
			b:         &model.Mark{Set: model.DeletionStarted},
			wantEqual: true,
		},
		{
			differIn:  "finding a leader",
			a:         &model.Elect{},
			b:         &model.Elect{Verdict: model.Verdict{Leader: model.NoLeader}},
			wantEqual: true,
		},

		{
			differIn: "the new state",
			a:        &model.MoveReplica{To: model.NewReplica},
			b:        &model.MoveReplica{To: model.OfflineReplica},
		},
		{differIn: "Mark.On", a: &model.Mark{}, b: &model.Mark{On: true}},
		{differIn: "Link.Up", a: &model.Link{}, b: &model.Link{Up: true}},
		{differIn: "Verdict.Unclean", a: &model.Elect{}, b: &model.Elect{Verdict: model.Verdict{Unclean: true}}},
		{differIn: "a warning's level", a: &model.Log{Level: model.Warn}, b: &model.Log{Level: model.Error}},
	}
	for _, tt := range tests {
		a := Record{Step: tt.a}
		b := Record{Step: tt.b}
		if got := a.TransitionRun() == b.TransitionRun(); got != tt.wantEqual {
			t.Errorf("steps that differ in %s: got equal runs = %v, want %v", tt.differIn, got, tt.wantEqual)
		}
	}
}
