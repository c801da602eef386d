package audit

import (
	"maps"
	"os"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/testmain"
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

func TestMain(m *testing.M) { os.Exit(testmain.Run(m, 2)) }

// sampleStride is the share of its cases that a test over all clusters takes, unless the run is thorough.
const sampleStride = 8

func sampleOf(all map[string]*state.Snapshot) map[string]*state.Snapshot {
	few := map[string]*state.Snapshot{}
	for _, name := range rounds.Sample(slices.Sorted(maps.Keys(all)), sampleStride) {
		few[name] = all[name]
	}
	return few
}

// fewClustersUnlessSweep is for the slowest tests over all clusters.
func fewClustersUnlessSweep(all map[string]*state.Snapshot) map[string]*state.Snapshot {
	few := map[string]*state.Snapshot{}
	for group := range slices.Chunk(slices.Sorted(maps.Keys(all)), rounds.Of(sampleStride, 1)) {
		few[group[0]] = all[group[0]]
	}
	return few
}

// measuresGrowth marks a test that compares what large clusters allocate.
func measuresGrowth(t *testing.T) {
	cost.SkipUnderRace(t)
	if !rounds.Thorough() {
		t.Skip("it needs large clusters: set KSTATE_THOROUGH=1")
	}
}
