package rules

// A report omits a remedy if it is the same as another one, or if another one begins with all of its
// actions. These tests check that the actions decide this, and not their wording.

import (
	"slices"
	"testing"

	"kstate/model/finding"
)

// reworded returns p with other words for the same actions.
func reworded(p Plan) Plan {
	p.actions = slices.Clone(p.actions)
	for i := range p.actions {
		p.actions[i].description = "please " + p.actions[i].description + "!"
	}
	return p
}

func TestRemediesAreComparedByTheirActions(t *testing.T) {
	const condition = "if it has its data"
	startAndMove := sequence(start(1), moveController())

	tests := []struct {
		name          string
		plan, other   Plan
		wantSameID    bool
		wantRedundant bool // plan makes other redundant
	}{
		{name: "other words", plan: startAndMove, other: reworded(startAndMove), wantSameID: true, wantRedundant: true},
		{name: "its first step", plan: startAndMove, other: reworded(start(1)), wantRedundant: true},
		{name: "its second step", plan: startAndMove, other: moveController()},
		{name: "another broker", plan: start(12), other: start(1)},
		{name: "only one has a condition", plan: startAndMove.withCondition(condition), other: start(1)},
		{
			name:          "its first step under the same condition",
			plan:          startAndMove.withCondition(condition),
			other:         reworded(start(1)).withCondition(condition),
			wantRedundant: true,
		},
		{name: "additional instruction", plan: moveController().withTextAppended(" at night"), other: moveController()},
		{name: "different manual work", plan: manualStep("free disk space"), other: manualStep("add a disk")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			remedy := tt.plan.Remedy(Target{})
			other := tt.other.Remedy(Target{})

			checkEqual(t, "same ID", remedy.ID() == other.ID(), tt.wantSameID)
			checkEqual(t, "makesRedundant", makesRedundant(&remedy, &other), tt.wantRedundant)
		})
	}
}

func TestRemedyWithoutActionsMatchesOnlyItself(t *testing.T) {
	withActions := start(1).Remedy(Target{})
	onlyText := finding.Remedy{Do: "start broker 1"}

	checkEqual(t, "makesRedundant(withActions, onlyText)", makesRedundant(&withActions, &onlyText), false)
	checkEqual(t, "makesRedundant(onlyText, withActions)", makesRedundant(&onlyText, &withActions), false)
	checkEqual(t, "makesRedundant(onlyText, onlyText)", makesRedundant(&onlyText, &onlyText), true)
}
