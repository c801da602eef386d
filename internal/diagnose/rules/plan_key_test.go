package rules

import (
	"slices"
	"testing"

	"kstate/model"
)

// reworded is the plan with other words for the same actions.
func reworded(p Plan) Plan {
	p.actions = slices.Clone(p.actions)
	for i := range p.actions {
		p.actions[i].words = "please " + p.actions[i].words + "!"
	}
	return p
}

func TestRemediesAreComparedByTheirActions(t *testing.T) {
	const kept = "if it has its data"
	both := then(start(1), moveController())
	for name, c := range map[string]struct {
		plan, other    Plan
		same, includes bool
	}{
		"other words":         {both, reworded(both), true, true},
		"its first step":      {both, reworded(start(1)), false, true},
		"its second step":     {both, moveController(), false, false},
		"another broker":      {start(12), start(1), false, false},
		"another case":        {both.when(kept), start(1), false, false},
		"the same case":       {both.when(kept), reworded(start(1)).when(kept), false, true},
		"more to observe":     {moveController().withTextAppended(" at night"), moveController(), false, false},
		"other work for hand": {byHand("free disk space"), byHand("add a disk"), false, false},
	} {
		r, other := c.plan.Remedy(Target{}), c.other.Remedy(Target{})
		if same, has := r.ID() == other.ID(), makesRedundant(&r, &other); same != c.same || has != c.includes {
			t.Errorf("%s: the same: %t, included: %t", name, same, has)
		}
	}
}

func TestARemedyWithoutActionsIsOnlyItself(t *testing.T) {
	planned, worded := start(1).Remedy(Target{}), model.Remedy{Do: "start broker 1"}
	if makesRedundant(&planned, &worded) || makesRedundant(&worded, &planned) || !makesRedundant(&worded, &worded) {
		t.Error("a remedy that has only words is taken for another one")
	}
}
