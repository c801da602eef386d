package audit

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
)

// Slow tests run only some of their cases by default. KSTATE_THOROUGH=1 runs more, and KSTATE_SWEEP=1
// runs them all. This file picks the cases.

// sampleStride is how far apart the cases are that a slow test takes by default.
const sampleStride = 8

// sampleOf returns every eighth cluster by name, or all of them in a thorough run or a sweep.
func sampleOf(clusters map[string]*state.Snapshot) map[string]*state.Snapshot {
	if rounds.Thorough() {
		return clusters
	}
	return everyEighth(clusters)
}

// sampleUnlessSweep is for the slowest tests. It returns all clusters only in a sweep.
func sampleUnlessSweep(clusters map[string]*state.Snapshot) map[string]*state.Snapshot {
	if rounds.All() {
		return clusters
	}
	return everyEighth(clusters)
}

func everyEighth(clusters map[string]*state.Snapshot) map[string]*state.Snapshot {
	sample := map[string]*state.Snapshot{}
	for i, name := range slices.Sorted(maps.Keys(clusters)) {
		if i%sampleStride == 0 {
			sample[name] = clusters[name]
		}
	}
	return sample
}

// seedCounts says how many seeds a random test takes in each kind of run.
type seedCounts struct{ byDefault, thorough, sweep int }

// forEachSeed runs a subtest for each seed, starting from 0.
func forEachSeed(t *testing.T, counts seedCounts, test func(t *testing.T, seed uint64)) {
	for seed := range uint64(rounds.Tiered(counts.byDefault, counts.thorough, counts.sweep)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { test(t, seed) })
	}
}

// skipUnlessMeasuringGrowth skips a test that compares the allocations for large clusters, except in
// a thorough run without the race detector.
func skipUnlessMeasuringGrowth(t *testing.T) {
	cost.SkipUnderRace(t)
	if !rounds.Thorough() {
		t.Skip("it needs large clusters: set KSTATE_THOROUGH=1")
	}
}
