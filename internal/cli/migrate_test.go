package cli

import (
	"testing"

	"kstate/internal/ops/migrate"
)

// kstate migrate status --until waits for a milestone of the migration to KRaft.

// migrationStatus returns the status of a migration that is not yet safe to finalize.
func migrationStatus(phase migrate.Phase, dangers ...migrate.Danger) *migrate.Status {
	return &migrate.Status{Phases: []migrate.Phase{phase}, Dangers: dangers, Finalize: migrate.Verdict{Safe: new(false)}}
}

func safeToFinalize(status *migrate.Status) *migrate.Status {
	status.Finalize.Safe = new(true)
	return status
}

func TestMigrateStatusUntil(t *testing.T) {
	tests := []struct {
		name                           string
		status                         *migrate.Status
		wantDualWrite, wantFinalizable bool
	}{
		{name: "copying", status: migrationStatus(migrate.Copying)},
		{name: "waiting, with a problem", status: migrationStatus(migrate.Waiting, migrate.MigrationLeftBehind)},
		{name: "waiting, quorum lost", status: migrationStatus(migrate.Waiting, migrate.QuorumLost)},

		{name: "dual write", status: migrationStatus(migrate.DualWrite), wantDualWrite: true},
		{name: "flag missing", status: migrationStatus(migrate.DualWrite, migrate.FlagMissing), wantDualWrite: true},
		{name: "copy skipped", status: migrationStatus(migrate.DualWrite, migrate.CopySkipped), wantDualWrite: true},
		{
			name: "safe to finalize", status: safeToFinalize(migrationStatus(migrate.DualWrite, migrate.StateEpochAbove)),
			wantDualWrite: true, wantFinalizable: true,
		},

		// A finalized migration has passed every milestone.
		{
			name: "finalized", status: migrationStatus(migrate.Finalized),
			wantDualWrite: true, wantFinalizable: true,
		},
		{
			name: "finalized, broker cut off", status: migrationStatus(migrate.Finalized, migrate.BrokerCutOff),
			wantDualWrite: true, wantFinalizable: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := milestones["dual-write"](tt.status); got != tt.wantDualWrite {
				t.Errorf("reached dual-write: got %t, want %t", got, tt.wantDualWrite)
			}
			if got := milestones["finalizable"](tt.status); got != tt.wantFinalizable {
				t.Errorf("reached finalizable: got %t, want %t", got, tt.wantFinalizable)
			}
		})
	}
}

// A script that has waited for a milestone should go on, unless there is an urgent danger.
func TestMigrateStatusExitCode(t *testing.T) {
	const withoutUntil, afterUntil = false, true
	tests := []struct {
		name                         string
		status                       *migrate.Status
		wantExit, wantExitAfterUntil int
	}{
		{"copying", migrationStatus(migrate.Copying), exitOK, exitOK},
		{"dual write", migrationStatus(migrate.DualWrite), exitOK, exitOK},
		{"finalized", migrationStatus(migrate.Finalized), exitOK, exitOK},
		{"harmless danger", safeToFinalize(migrationStatus(migrate.DualWrite, migrate.StateEpochAbove)), exitOK, exitOK},

		{"problem that is not urgent", migrationStatus(migrate.Waiting, migrate.MigrationLeftBehind), exitFound, exitOK},

		// These dangers are urgent.
		{"quorum lost", migrationStatus(migrate.Waiting, migrate.QuorumLost), exitFound, exitFound},
		{"flag missing", migrationStatus(migrate.DualWrite, migrate.FlagMissing), exitFound, exitFound},
		{"copy skipped", migrationStatus(migrate.DualWrite, migrate.CopySkipped), exitFound, exitFound},
		{"broker cut off", migrationStatus(migrate.Finalized, migrate.BrokerCutOff), exitFound, exitFound},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := statusCode(tt.status, withoutUntil); got != tt.wantExit {
				t.Errorf("without --until: got exit code %d, want %d", got, tt.wantExit)
			}
			if got := statusCode(tt.status, afterUntil); got != tt.wantExitAfterUntil {
				t.Errorf("after --until: got exit code %d, want %d", got, tt.wantExitAfterUntil)
			}
		})
	}
}
