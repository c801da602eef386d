package cli

import (
	"strings"
	"testing"

	"kstate/internal/ops/migrate"
)

// A script that has waited for a step goes on, unless something strikes now.
func TestMigrateStatusUntil(t *testing.T) {
	yes, no := true, false
	for _, c := range []struct {
		phase         migrate.Phase
		finalize      *bool
		danger        migrate.Danger
		reached       string
		plain, waited int // exit codes
	}{
		{migrate.Copying, &no, "", "", exitOK, exitOK},
		{migrate.DualWrite, &no, "", "dual-write", exitOK, exitOK},
		{migrate.DualWrite, &yes, migrate.EpochAbove, "dual-write finalizable", exitOK, exitOK},
		{migrate.Waiting, &no, migrate.QuorumLost, "", exitFound, exitFound},
		{migrate.DualWrite, &no, migrate.FlagMissing, "dual-write", exitFound, exitFound},
		{migrate.DualWrite, &no, migrate.CopySkipped, "dual-write", exitFound, exitFound},
		{migrate.Finalized, &no, "", "dual-write finalizable", exitOK, exitOK},
		{migrate.Finalized, &no, migrate.CutOff, "dual-write finalizable", exitFound, exitFound},
	} {
		st := &migrate.Status{Phases: []migrate.Phase{c.phase}, Finalize: migrate.Verdict{Safe: c.finalize}}
		if c.danger != "" {
			st.Dangers = append(st.Dangers, c.danger)
		}
		for _, step := range []string{"dual-write", "finalizable"} {
			if got := milestones[step](st); got != strings.Contains(c.reached, step) {
				t.Errorf("%s, %s: %s is reached: %v", c.phase, c.danger, step, got)
			}
		}
		if plain, waited := statusCode(st, false), statusCode(st, true); plain != c.plain || waited != c.waited {
			t.Errorf("%s, %s: exit codes %d and %d, want %d and %d", c.phase, c.danger, plain, waited, c.plain, c.waited)
		}
	}
}
