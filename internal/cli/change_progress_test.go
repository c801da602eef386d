package cli

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/ops/admin"
	"kstate/internal/util/progress"
)

// While kstate plans a change, its progress line counts the stages that it has finished.
func TestPlanningCountsItsStages(t *testing.T) {
	var seen []string
	ctx := watchProgress(t.Context(), func(status progress.Status) {
		if !slices.Contains(seen, status.String()) {
			seen = append(seen, status.String())
		}
	})
	administrator := &admin.Administrator{Ctx: ctx} // it does the planning, and publishes the progress
	inv := newDryRunInvocation(t.Context())         // it only supplies the cluster and the flags

	err := withPlanner(inv, administrator, func() error {
		_, err := administrator.Prepare((*admin.Planner).MoveController)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	// watchProgress sees a status only while the work goes on, so it may miss "6 of 6".
	for finished := 1; finished <= 5; finished++ {
		want := fmt.Sprintf("planning and testing on a copy: %d of 6 stages", finished)
		if !slices.Contains(seen, want) {
			t.Errorf("got statuses %q, want them to include %q", seen, want)
		}
	}
}
