package clitest

import (
	"path/filepath"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/labtest"
	"kstate/internal/util/userfile"
)

// Directories of tree files, which are saved copies of a cluster's znodes.
var (
	// Reports holds numbered trees, such as 35-auto-rebalance-imbalance.json.
	Reports = ProjectRoot + "internal/cluster/state/testdata/reports/"
	// MigrationTrees holds trees from a migration to KRaft.
	MigrationTrees = ProjectRoot + "internal/ops/migrate/testdata/trees/"
)

// TreeFile returns the path of a tree file. name is the number of one in Reports, such as "35", or the
// name of one in testdata/trees, without ".json".
func TreeFile(t *testing.T, name string) string {
	t.Helper()
	files, err := filepath.Glob(Reports + name + "-*.json")
	if len(files) == 0 {
		files, err = filepath.Glob(Testdata + "trees/" + name + ".json")
	}
	if err != nil || len(files) != 1 {
		t.Fatalf("tree %s: found %v (error: %v), want one file", name, files, err)
	}
	return files[0]
}

// LoadHistory loads the entire recorded history at path.
func LoadHistory(t *testing.T, path string) *replay.LoadedHistory {
	source, err := replay.OpenJournalOrBundle(userfile.Path(path))
	if err != nil {
		t.Fatal(err)
	}

	const maxBytes = 1 << 30
	noStartEntry := func(*replay.Entry) bool { return false }
	loaded, err := source.Load(replay.Span{}, maxBytes, noStartEntry)
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

// LoadReport reads the tree file in Reports that has the given file name.
func LoadReport(t *testing.T, name string) *state.File {
	t.Helper()
	return labtest.LoadTree(t, Reports+name)
}

// Output of kafka-topics.sh --describe, as an operator would paste it. The topic jobs has one healthy
// partition and one offline partition.
const (
	PastedTopicLine   = "Topic: jobs\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: min.insync.replicas=2\n"
	PastedHealthyLine = "\tTopic: jobs\tPartition: 0\tLeader: 1\tReplicas: 2,1\tIsr: 1,2\n"
	pastedOffline     = "\tTopic: jobs\tPartition: 1\tLeader: none\tReplicas: 3,1\tIsr: 3\n"
	PastedDescription = PastedTopicLine + PastedHealthyLine + pastedOffline
)
