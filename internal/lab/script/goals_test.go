package script

import (
	"testing"

	"kstate/model"
)

func TestGoalsAreSentences(t *testing.T) {
	for want, e := range map[string]Expect{
		"/a is gone":                    {Condition: znodeIs{path: "/a", test: "absent"}},
		"/a exists":                     {Not: true, Condition: znodeIs{path: "/a", test: "absent"}},
		"t-0 takes writes":              {Condition: writable{tp: model.TP("t", 0)}},
		"the controller epoch is not 1": {Not: true, Condition: epochIs{epoch: 1}},
		"not faults hit":                {Not: true, Condition: faultsHit{}},
	} {
		if text := describeGoal(&e); text != want {
			t.Errorf("%s: %q, want %q", &e, text, want)
		}
	}
}
