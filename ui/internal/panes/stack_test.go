package panes

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
)

func TestBreakpointsKnowTheMethodOfEachStrategy(t *testing.T) {
	for _, strategy := range model.Strategies {
		if !slices.Contains(engine.Methods(), ElectionMethods[strategy]) {
			t.Errorf("%s: the engine has no method %q", strategy, ElectionMethods[strategy])
		}
	}
}
