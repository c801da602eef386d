package audit

import (
	"maps"
	"os"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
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

// shortStride is the share of its cases that a test over all clusters takes with -short.
const shortStride = 8

// fewIfShort is all of the cases, or with -short always the same few.
func fewIfShort[T any](cases []T) (few []T) {
	if !testing.Short() {
		return cases
	}
	for group := range slices.Chunk(cases, shortStride) {
		few = append(few, group[0])
	}
	return few
}

func fewClustersIfShort(all map[string]*state.Snapshot) map[string]*state.Snapshot {
	few := map[string]*state.Snapshot{}
	for _, name := range fewIfShort(slices.Sorted(maps.Keys(all))) {
		few[name] = all[name]
	}
	return few
}

// fewClustersUnlessSweep is for the slowest tests over all clusters.
func fewClustersUnlessSweep(all map[string]*state.Snapshot) map[string]*state.Snapshot {
	few := map[string]*state.Snapshot{}
	for group := range slices.Chunk(slices.Sorted(maps.Keys(all)), rounds.Of(shortStride, 1)) {
		few[group[0]] = all[group[0]]
	}
	return few
}

// measuresGrowth marks a test that compares what large clusters allocate.
func measuresGrowth(t *testing.T) {
	cost.SkipUnderRace(t)
	if testing.Short() {
		t.Skip("-short: it needs large clusters")
	}
}
