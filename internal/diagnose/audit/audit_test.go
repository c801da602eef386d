package audit

import (
	"os"
	"testing"

	"kstate/internal/cluster/state"
)

const reports = "../../cluster/state/testdata/reports/"

func loadFile(t testing.TB, file string) *state.Snapshot {
	t.Helper()
	in, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	f, err := state.ReadSnapshot(in)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func auditOf(t testing.TB, snap *state.Snapshot) *Audit {
	t.Helper()
	a, err := New(snap)
	if err != nil {
		t.Fatal(err)
	}
	return a
}
