package audit

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/testmain"
	"kstate/model"
)

// Most tests in this package break a small cluster, run a command on it, and check the output.
// They share these files:
//
//   - cluster_test.go, cluster_responses_test.go and cluster_changes_test.go build clusters.
//   - damage_test.go has a change for most kinds of finding.
//   - helpers_test.go and monitor_helpers_test.go run commands, and want_helpers_test.go checks their output.
//   - This file loads saved snapshots, and samples the cases of slow tests.

func TestMain(m *testing.M) {
	const parallelTests = 2
	os.Exit(testmain.Run(m, parallelTests))
}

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

// sampleStride is how far apart the cases are that a slow test takes by default.
const sampleStride = 8

// sampleOf returns every eighth cluster, or all of them if KSTATE_THOROUGH or KSTATE_SWEEP is 1.
func sampleOf(clusters map[string]*state.Snapshot) map[string]*state.Snapshot {
	sample := map[string]*state.Snapshot{}
	for _, name := range rounds.Sample(slices.Sorted(maps.Keys(clusters)), sampleStride) {
		sample[name] = clusters[name]
	}
	return sample
}

// sampleUnlessSweep is like sampleOf, but returns all clusters only if KSTATE_SWEEP is 1. It is for
// the slowest tests.
func sampleUnlessSweep(clusters map[string]*state.Snapshot) map[string]*state.Snapshot {
	names := slices.Sorted(maps.Keys(clusters))
	stride := rounds.Of(sampleStride, 1)

	sample := map[string]*state.Snapshot{}
	for i := 0; i < len(names); i += stride {
		sample[names[i]] = clusters[names[i]]
	}
	return sample
}

// forEachSeed runs a subtest for each seed. It takes thoroughSeeds seeds with KSTATE_THOROUGH=1,
// sweepSeeds with KSTATE_SWEEP=1, and an eighth of thoroughSeeds by default.
func forEachSeed(t *testing.T, thoroughSeeds, sweepSeeds int, test func(t *testing.T, seed uint64)) {
	defaultSeeds := max(thoroughSeeds/sampleStride, 1)
	for seed := range uint64(rounds.Tiered(defaultSeeds, thoroughSeeds, sweepSeeds)) {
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

// mainSubjects returns what kstate why can be asked about, except for replicas and the leadership.
func mainSubjects(c *state.Cluster) []model.Subject {
	list := []model.Subject{{Kind: model.ControllerSubject}}
	for topic := range c.Topics() {
		list = append(list, model.Subject{Kind: model.TopicSubject, Topic: topic.Name})
	}
	for topic := range c.View().Topics() {
		for n := range topic.Partitions() {
			list = append(list, model.Subject{Kind: model.PartitionSubject, Topic: topic.Name, Partition: n})
		}
	}
	for _, broker := range c.Brokers() {
		list = append(list, model.Subject{Kind: model.BrokerSubject, Broker: broker.ID})
	}
	return list
}

// allSubjects is like mainSubjects but includes the replicas and the leadership.
func allSubjects(c *state.Cluster) []model.Subject {
	list := mainSubjects(c)
	for topic := range c.View().Topics() {
		for n, partition := range topic.Partitions() {
			for _, id := range partition.Assignment.Replicas {
				list = append(list, model.Subject{Kind: model.ReplicaSubject, Topic: topic.Name, Partition: n, Broker: id})
			}
		}
	}
	return append(list, model.Subject{Kind: model.LeadershipSubject})
}
