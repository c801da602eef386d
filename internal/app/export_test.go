package app

import (
	"testing"

	"kstate/internal/cluster/state"
)

// SnapshotNow is what the lab's screen judges.
func (l *Lab) SnapshotNow(t *testing.T) *state.Snapshot {
	snap, err := l.snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return snap
}
