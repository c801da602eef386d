package model

import (
	"slices"
	"testing"
)

// Only a plan that is known to lose nothing takes a y. The name always works.
func TestConfirmationIsInProportion(t *testing.T) {
	for risk, want := range map[Risk][]string{Untested: {"orders"}, MayLoseData: {"orders"}, NoDataLoss: {"orders", "y", "Y", "yes"}} {
		p := &Plan{Confirm: "orders", Risk: risk}
		got := slices.DeleteFunc([]string{"orders", "y", "Y", "yes", "n", "", "order"}, func(typed string) bool { return !p.Accepts(typed) })
		if !slices.Equal(got, want) || !p.Accepts(p.Asks()) {
			t.Errorf("%q accepts %q and asks for %q, want %q", risk, got, p.Asks(), want)
		}
	}
}

func TestAPlanBeginsWithOutcomeAndRisks(t *testing.T) {
	p := &Plan{What: "elect", Outcome: "1 leader will change.", Risk: NoDataLoss, Warnings: []string{"w"}, Expect: []string{"e"},
		Writes: []PlannedWrite{{Op: Op{Kind: OpCreate, Path: "/a"}}}}
	var kinds []PlanTextKind
	for _, l := range p.Text(0) {
		kinds = append(kinds, l.Kind)
	}
	want := []PlanTextKind{PlanTitle, PlanFact, PlanOutcome, PlanFact, PlanWarning, PlanHeading, PlanFact, PlanHeading, PlanHeading, PlanOp, PlanNew}
	if !slices.Equal(kinds, want) {
		t.Errorf("the lines are %v", p.Text(0))
	}
	p.Warnings = nil
	if verdict := p.Summary()[3]; verdict.Kind != PlanSafe {
		t.Errorf("without a warning, the verdict is %v", verdict)
	}
}
