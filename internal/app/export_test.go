package app

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
)

// These methods expose internals to the tests in package app_test.

// SnapshotNow returns the snapshot from which the lab's dashboard derives its findings.
func (l *Lab) SnapshotNow(t *testing.T) *state.Snapshot {
	snap, err := l.snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

// Administrator returns the component that executes the operator's changes during Run.
func (c *Control) Administrator() *admin.Administrator { return c.admin }

// StepDown ends control mode without cancelling the context of Run.
func (c *Control) StepDown() { c.stepDown() }
