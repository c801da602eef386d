package audit

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
)

// This file loads the saved snapshots of broken clusters that the tests share.

// reportsDir holds snapshots of broken clusters. Their file names start with a number.
const reportsDir = "../../cluster/state/testdata/reports/"

func loadFile(t testing.TB, path string) *state.Snapshot {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	snap, err := state.ReadSnapshot(file)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

// loadReport returns the snapshot in reportsDir that has the given number.
func loadReport(t *testing.T, number string) *state.Snapshot {
	t.Helper()
	files := mustGlob(t, reportsDir+number+"-*.json")
	if len(files) > 1 {
		t.Fatalf("report %s: got the files %q, want one", number, files)
	}
	return loadFile(t, files[0])
}

// loadIncident returns a snapshot from testdata/advice.
func loadIncident(t *testing.T, name string) *state.Snapshot {
	t.Helper()
	return loadFile(t, "testdata/advice/"+name+".json")
}

func mustGlob(t *testing.T, pattern string) []string {
	t.Helper()
	files, _ := filepath.Glob(pattern)
	if len(files) == 0 {
		t.Fatalf("no file matches %s", pattern)
	}
	return files
}

// brokenClusters returns the snapshots in reportsDir and testdata/harm, and a cluster for each entry
// in damage, by name. Together they have every kind of finding that a snapshot can show.
func brokenClusters(t *testing.T) map[string]*state.Snapshot {
	clusters := map[string]*state.Snapshot{}
	for _, file := range slices.Concat(mustGlob(t, reportsDir+"*.json"), mustGlob(t, "testdata/harm/*.json")) {
		clusters[filepath.Base(file)] = loadFile(t, file)
	}
	for kind := range damage {
		clusters[string(kind)] = damagedCluster(kind).Snapshot
	}
	return clusters
}

// troubledClusters returns brokenClusters, the incidents in testdata/advice and some random accidents.
func troubledClusters(t *testing.T) map[string]*state.Snapshot {
	clusters := brokenClusters(t)
	for _, file := range mustGlob(t, "testdata/advice/*.json") {
		clusters[file] = loadFile(t, file)
	}
	for seed := range uint64(rounds.Of(10, 500)) {
		clusters[fmt.Sprint("seed ", seed)] = newAccident(seed, numberedTopic).actual
	}
	return clusters
}
