package model

import "testing"

// Users can compare the results of Record.TransitionRun, even for steps that aren't transitions.
func TestRecordPhaseEquality(t *testing.T) {
	tests := []struct {
		differIn  string
		a, b      Step
		wantEqual bool
	}{
		{differIn: "the old state", a: &MoveReplica{From: NewReplica}, b: &MoveReplica{From: OfflineReplica}, wantEqual: true},
		{differIn: "the deletion set", a: &Mark{Set: ToBeDeleted}, b: &Mark{Set: DeletionStarted}, wantEqual: true},
		{differIn: "finding a leader", a: &Elect{}, b: &Elect{Verdict: Verdict{Leader: NoLeader}}, wantEqual: true},

		{differIn: "the new state", a: &MoveReplica{To: NewReplica}, b: &MoveReplica{To: OfflineReplica}},
		{differIn: "Mark.On", a: &Mark{}, b: &Mark{On: true}},
		{differIn: "Link.Up", a: &Link{}, b: &Link{Up: true}},
		{differIn: "Verdict.Unclean", a: &Elect{}, b: &Elect{Verdict: Verdict{Unclean: true}}},
		{differIn: "a warning's level", a: &Log{Level: Warn}, b: &Log{Level: Error}},
	}
	for _, tt := range tests {
		a := Record{Step: tt.a}
		b := Record{Step: tt.b}
		if got := a.TransitionRun() == b.TransitionRun(); got != tt.wantEqual {
			t.Errorf("steps that differ in %s: got equal phases = %v, want %v", tt.differIn, got, tt.wantEqual)
		}
	}
}
