package command

import (
	"slices"
	"testing"

	"kstate/model"
)

// Typing the plan's Confirm text always confirms it. A "y" is enough only if no data can be lost.
func TestPlanAcceptsYesOnlyWithoutDataLoss(t *testing.T) {
	answers := []string{"orders", "y", "Y", "yes", "n", "", "order"}
	tests := []struct {
		risk         Risk
		wantAccepted []string
	}{
		{Untested, []string{"orders"}},
		{MayLoseData, []string{"orders"}},
		{NoDataLoss, []string{"orders", "y", "Y", "yes"}},
	}
	for _, tt := range tests {
		plan := &Plan{Confirm: "orders", Risk: tt.risk}
		for _, answer := range answers {
			want := slices.Contains(tt.wantAccepted, answer)
			if got := plan.Accepts(answer); got != want {
				t.Errorf("risk %q: Accepts(%q) = %t, want %t", tt.risk, answer, got, want)
			}
		}
		if !plan.Accepts(plan.Asks()) {
			t.Errorf("risk %q: the plan asks for %q, but doesn't accept it", tt.risk, plan.Asks())
		}
	}
}

func TestPlanTextStartsWithOutcomeAndRisks(t *testing.T) {
	plan := &Plan{
		What:     "elect",
		Outcome:  "1 leader will change.",
		Risk:     NoDataLoss,
		Warnings: OtherWarnings("w"),
		Expect:   []Expectation{{Text: "e"}},
		Writes:   []PlannedWrite{{Op: model.Op{Kind: model.OpCreate, Path: "/a"}}},
	}

	lines := append(plan.Summary(), plan.Details(0)...)

	var got []PlanTextKind
	for _, line := range lines {
		got = append(got, line.Kind)
	}
	want := []PlanTextKind{
		PlanTitle, PlanFact, PlanOutcome, PlanFact, PlanWarning, // the summary
		PlanHeading, PlanFact, PlanHeading, PlanHeading, PlanOp, PlanNew, // the details
	}
	if !slices.Equal(got, want) {
		t.Errorf("got kinds %v, want %v; the lines are %v", got, want, lines)
	}

	// The fourth line states the risk. It is marked as safe only if there are no warnings.
	plan.Warnings = nil
	if risk := plan.Summary()[3]; risk.Kind != PlanSafe {
		t.Errorf("without warnings: got line %v, want one of kind PlanSafe", risk)
	}
}
