package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

// These tests check that a saved snapshot keeps what the brokers responded when kstate queried them.
// damage (damage_test.go) has a broken cluster for most kinds of finding.

// saveAndReload writes snap as a snapshot file, and returns the file and what is read back from it.
func saveAndReload(t *testing.T, snap *state.Snapshot) (file string, reloaded *state.Snapshot) {
	t.Helper()
	var content strings.Builder
	if err := state.Write(&content, snap.File()); err != nil {
		t.Fatal(err)
	}
	reloaded, err := state.ReadSnapshot(strings.NewReader(content.String()))
	if err != nil {
		t.Fatal(err)
	}
	return content.String(), reloaded
}

func TestSnapshotFileKeepsBrokerResponses(t *testing.T) {
	for kind := range damage {
		snap := damagedCluster(kind).Snapshot
		if !snap.Brokers.Asked() {
			continue // this damage is in the znodes, so there are no responses to keep
		}
		t.Run(string(kind), func(t *testing.T) {
			_, reloaded := saveAndReload(t, snap)

			want := mustFind(t, runRules(t, snap).Findings, kind)
			got := mustFind(t, runRules(t, reloaded).Findings, kind)
			wantEqual(t, "finding after reloading", got.Text, want.Text)
		})
	}
}

func TestSnapshotFileKeepsControllerReportedByBroker(t *testing.T) {
	file, reloaded := saveAndReload(t, clusterWith(withWrongControllerOn(2)).Snapshot)

	wantPrefix(t, file, `{"format": 7,`) // the first format that can hold it
	mustFind(t, runRules(t, reloaded).Findings, rules.BrokerMetadataStale)
}
