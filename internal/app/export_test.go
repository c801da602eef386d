package app

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
)

// SnapshotNow is what the lab's screen judges.
func (l *Lab) SnapshotNow(t *testing.T) *state.Snapshot {
	snap, err := l.snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

// Administrator makes the operator's changes while Run runs.
func (c *Control) Administrator() *admin.Administrator { return c.admin }

// StepDown ends control mode, but not the context of Run.
func (c *Control) StepDown() { c.stepDown() }
