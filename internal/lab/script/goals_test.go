package script

import (
	"testing"

	"kstate/model"
)

func TestGoalsAreDescribedAsSentences(t *testing.T) {
	tests := []struct {
		goal Expect
		want string
	}{
		{Expect{Condition: znodeIs{path: "/a", test: "absent"}}, "/a is gone"},
		{Expect{Not: true, Condition: znodeIs{path: "/a", test: "absent"}}, "/a exists"},
		{Expect{Condition: writable{tp: model.TP("t", 0)}}, "t-0 takes writes"},
		{Expect{Not: true, Condition: epochIs{epoch: 1}}, "the controller epoch is not 1"},
		{Expect{Not: true, Condition: faultsHit{}}, "not faults hit"},
	}
	for _, tt := range tests {
		if got := describeGoal(&tt.goal); got != tt.want {
			t.Errorf("describeGoal(%s): got %q, want %q", &tt.goal, got, tt.want)
		}
	}
}
