package cli

import (
	"strings"
	"testing"

	"kstate/internal/ops/migrate"
)

// kstate migrate status --until waits for a milestone. A script that has waited for one should go on,
// unless there is an urgent danger.
func TestMigrateStatusUntil(t *testing.T) {
	yes, no := true, false
	tests := []struct {
		name           string
		phase          migrate.Phase
		safeToFinalize *bool
		danger         migrate.Danger

		wantMilestones              string
		wantExit, wantExitAfterWait int
	}{
		{name: "copying", phase: migrate.Copying, safeToFinalize: &no, wantExit: exitOK, wantExitAfterWait: exitOK},
		{
			name: "dual write", phase: migrate.DualWrite, safeToFinalize: &no,
			wantMilestones: "dual-write", wantExit: exitOK, wantExitAfterWait: exitOK,
		},
		{
			name: "harmless danger", phase: migrate.DualWrite, safeToFinalize: &yes, danger: migrate.EpochAbove,
			wantMilestones: "dual-write finalizable", wantExit: exitOK, wantExitAfterWait: exitOK,
		},
		{
			name: "problem that is not urgent", phase: migrate.Waiting, safeToFinalize: &no, danger: migrate.LeftBehind,
			wantExit: exitFound, wantExitAfterWait: exitOK,
		},
		{
			name: "quorum lost", phase: migrate.Waiting, safeToFinalize: &no, danger: migrate.QuorumLost,
			wantExit: exitFound, wantExitAfterWait: exitFound,
		},
		{
			name: "flag missing", phase: migrate.DualWrite, safeToFinalize: &no, danger: migrate.FlagMissing,
			wantMilestones: "dual-write", wantExit: exitFound, wantExitAfterWait: exitFound,
		},
		{
			name: "copy skipped", phase: migrate.DualWrite, safeToFinalize: &no, danger: migrate.CopySkipped,
			wantMilestones: "dual-write", wantExit: exitFound, wantExitAfterWait: exitFound,
		},
		{
			name: "finalized", phase: migrate.Finalized, safeToFinalize: &no,
			wantMilestones: "dual-write finalizable", wantExit: exitOK, wantExitAfterWait: exitOK,
		},
		{
			name: "broker cut off", phase: migrate.Finalized, safeToFinalize: &no, danger: migrate.CutOff,
			wantMilestones: "dual-write finalizable", wantExit: exitFound, wantExitAfterWait: exitFound,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			status := &migrate.Status{Phases: []migrate.Phase{tt.phase}, Finalize: migrate.Verdict{Safe: tt.safeToFinalize}}
			if tt.danger != "" {
				status.Dangers = append(status.Dangers, tt.danger)
			}

			for _, step := range []string{"dual-write", "finalizable"} {
				if got, want := milestones[step](status), strings.Contains(tt.wantMilestones, step); got != want {
					t.Errorf("reached %s: got %t, want %t", step, got, want)
				}
			}
			if got := statusCode(status, false); got != tt.wantExit {
				t.Errorf("without --until: got exit code %d, want %d", got, tt.wantExit)
			}
			if got := statusCode(status, true); got != tt.wantExitAfterWait {
				t.Errorf("after waiting: got exit code %d, want %d", got, tt.wantExitAfterWait)
			}
		})
	}
}
