package rules

// A recordedReport is a numbered JSON file in reportsDir, such as 20-isr-only-member-dead.json. It holds the
// znodes of a cluster with a known problem, and under "expect" what a correct diagnosis must say.
// This file loads the reports for the tests of this package.

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const reportsDir = "../../cluster/state/testdata/reports/"

type recordedReport struct {
	number  string         // the two digits that start the file's name
	tree    *state.File    // the raw znodes
	cluster *state.Cluster // the same, decoded
	Expect  expectations
}

// expectations has the parts of "expect" that concern explanations.
type expectations struct {
	Controller *struct{ Status string }
	Topics     map[string]expectedTopic
	Partitions map[string]expectedPartition
	Elections  map[string]map[string]electionResult // by type of election, then by partition
	Problems   []expectedProblem
}

type expectedTopic struct {
	Exists    bool
	Deleting  bool
	Reasons   []model.IneligibleReason `json:"ineligible_reasons"`
	BlockedBy []string                 `json:"blocked_by"`
}

type expectedPartition struct {
	State string
	Why   []string // the reasons why it is not online
}

// An electionResult is the response to an election request from a controller that has taken over the
// report's znodes. One of the fields is set.
type electionResult struct {
	Leader *int32
	Error  *string
}

type expectedProblem struct {
	Kind      string
	Partition string
	Broker    *int32
	Brokers   []int32
}

// isLarge reports whether r has too many znodes for the tests that mutate each of them.
func (r *recordedReport) isLarge() bool { return len(r.tree.Znodes) > 100 }

func loadReport(t testing.TB, path string) *recordedReport {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	r := &recordedReport{number: filepath.Base(path)[:2]}
	if err := json.Unmarshal(data, r); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	r.tree, err = state.Load(bytes.NewReader(data))
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	r.cluster = state.ClusterOf(r.tree.Snapshot())
	return r
}

// clusterOfReport returns the cluster of the report with the given file name, without ".json".
func clusterOfReport(t testing.TB, name string) *state.Cluster {
	t.Helper()
	return loadReport(t, reportsDir+name+".json").cluster
}

func loadAllReports(t testing.TB) []*recordedReport {
	t.Helper()
	paths, err := filepath.Glob(reportsDir + "*.json")
	if err != nil {
		t.Fatal(err)
	}
	if len(paths) < 40 {
		t.Fatalf("got %d reports in %s, want at least 40", len(paths), reportsDir)
	}

	var reports []*recordedReport
	for _, path := range paths {
		reports = append(reports, loadReport(t, path))
	}
	return reports
}

// forEachReport runs test as a subtest for every report.
func forEachReport(t *testing.T, test func(t *testing.T, r *recordedReport)) {
	for _, r := range loadAllReports(t) {
		t.Run(r.number, func(t *testing.T) { test(t, r) })
	}
}
