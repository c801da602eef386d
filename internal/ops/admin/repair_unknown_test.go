package admin

import (
	"strings"
	"testing"

	"kstate/internal/diagnose/placement"
)

func TestARepairNamesAnUnknownBroker(t *testing.T) {
	const want = "found no registration or replicas for broker 99. Either it has already been replaced, or the id is wrong"
	repair := func(ids ...int32) *Plan {
		plan, err := planner(world(), Settings{}).Repair(placement.Goal{Topic: "t", Replace: ids}, "")
		if err != nil || plan.Refused() != "" {
			t.Fatal(plan, err)
		}
		return plan
	}
	if plan := repair(99); !strings.Contains(plan.Nothing, want) {
		t.Errorf("alone: %q", plan.Nothing)
	}
	if plan := repair(1, 99); len(plan.Writes) == 0 || !strings.Contains(strings.Join(plan.Warnings, "\n"), want) {
		t.Errorf("beside a known broker: %+v", plan.Plan)
	}
}

// Broker 1 has no replica of u, but it still has one of t.
func TestARepairOfOneTopicDoesNotCallTheBrokerEmpty(t *testing.T) {
	plan, err := planner(world(), Settings{}).Repair(placement.Goal{Topic: "u", Replace: []int32{1}}, "")
	if err != nil {
		t.Fatal(err)
	}
	if want := "topic u has no replicas left to move off broker 1"; plan.Nothing != want {
		t.Errorf("got %q, want %q", plan.Nothing, want)
	}
}
