package engine_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/engine"
)

// The JSON cases in testdata each describe a state, something that happens, and what Kafka's own controller does
// then. testdata/README.md explains where they come from. This file finds the cases, and passes each to its
// runner. The runners are in the other cases_*_test.go files.

// caseRoots are the folders with cases. Each has either or both of two subfolders:
//   - scenarios has a file for each subject, with a list of cases.
//   - reports has a file for each case, with a damaged ZooKeeper tree.
var caseRoots = []string{"testdata", "../internal/cluster/state/testdata", "testdata/derived"}

// TestCases runs each case as a subtest. KSTATE_CASES may name a folder to use instead of caseRoots.
func TestCases(t *testing.T) {
	roots := caseRoots
	if other := os.Getenv("KSTATE_CASES"); other != "" {
		roots = []string{other}
	}
	cases := loadCases(t, roots)
	if len(cases) == 0 {
		t.Fatalf("found no cases in %q, want JSON files in the subfolders scenarios or reports", roots)
	}
	wantUniqueIDs(t, cases)

	ran := 0 // -run may select fewer than all
	for _, c := range cases {
		t.Run(c.id, func(t *testing.T) {
			ran++
			defer reportPanic(t)
			c.run(t)
		})
	}
	fmt.Printf("ran %d of %d cases\n", ran, len(cases))
}

// reportPanic turns a panic, which a malformed case can cause, into a failure of that case alone.
func reportPanic(t *testing.T) {
	if value := recover(); value != nil {
		t.Errorf("the case's runner panicked: %v", value)
	}
}

func wantUniqueIDs(t *testing.T, cases []storedCase) {
	seen := map[string]bool{}
	for _, c := range cases {
		if c.id == "" {
			t.Error("a case has no id")
		} else if seen[c.id] {
			t.Errorf("case id %q is given twice", c.id)
		}
		seen[c.id] = true
	}
}

type storedCase struct {
	id  string
	run func(*testing.T)
}

// loadCases returns the cases in the given folders. It reports a file that it can't read, and goes on.
func loadCases(t *testing.T, roots []string) []storedCase {
	var cases []storedCase
	for _, root := range roots {
		for _, file := range jsonFiles(t, filepath.Join(root, "scenarios")) {
			cases = append(cases, loadScenarioFile(t, file)...)
		}
		for _, file := range jsonFiles(t, filepath.Join(root, "reports")) {
			cases = append(cases, storedCase{id: fileStem(file), run: func(t *testing.T) { runReport(t, file) }})
		}
	}
	return cases
}

func loadScenarioFile(t *testing.T, file string) []storedCase {
	runner, ok := scenarioRunners[fileStem(file)]
	if !ok {
		t.Errorf("%s has no runner; there are runners for %q", file, sortedNames(scenarioRunners))
		return nil
	}
	scenarios, err := readScenarios(file)
	if err != nil {
		t.Errorf("reading %s: %v", file, err)
	}

	var cases []storedCase
	for _, s := range scenarios {
		cases = append(cases, storedCase{id: s.ID, run: func(t *testing.T) { runner(t, s.text) }})
	}
	return cases
}

// scenarioRunners has the runner for each file of scenarios. A runner gets the JSON text of one case.
var scenarioRunners = map[string]func(t *testing.T, text []byte){
	"controller_integration": runTraceCase,
	"alter_partition":        runTraceCase,
	"controlled_shutdown":    runTraceCase,
	"reassignment":           runTraceCase,
	"topic_deletion":         runTopicDeletionCase,
	"elections":              engine.RunStrategyCase,
	"partition_transitions":  engine.RunPartitionTransitionCase,
	"replica_transitions":    engine.RunReplicaTransitionCase,
	"engine_facts":           engine.RunEngineFactCase,
	"zk_layout":              runLayoutCase,
	"zk_operations":          engine.RunZooKeeperCase,
	"control_requests":       engine.RunBatchCase,
}

// runTraceCase runs a case that was recorded with a whole controller.
func runTraceCase(t *testing.T, text []byte) { runTrace(t, readTraceCase(t, text)) }

func readTraceCase(t *testing.T, text []byte) *traceCase {
	var c traceCase
	unmarshal(t, text, &c)
	if len(c.Steps) == 0 {
		t.Fatal("the case has no steps")
	}
	return &c
}

// runTopicDeletionCase runs a case of the only file that has cases of both levels.
func runTopicDeletionCase(t *testing.T, text []byte) {
	var s scenario
	unmarshal(t, text, &s)
	if s.Level == "manager" {
		engine.RunDeletionCase(t, text)
	} else {
		runTraceCase(t, text)
	}
}

// A scenario is a case in a file of scenarios. Its other fields depend on the file.
type scenario struct {
	ID    string `json:"id"`
	Level string `json:"level"` // "controller" for a whole controller, or "manager" for the deletion manager alone
	text  []byte // the whole case
}

// readScenarios returns the readable cases of a file, and an error if there are others.
func readScenarios(file string) ([]scenario, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var texts []json.RawMessage
	if err := json.Unmarshal(data, &texts); err != nil {
		return nil, fmt.Errorf("not a list of cases: %w", err)
	}

	var scenarios []scenario
	var errs []error
	for i, text := range texts {
		s := scenario{text: text}
		if err := json.Unmarshal(text, &s); err != nil {
			errs = append(errs, fmt.Errorf("case %d: %w", i, err))
			continue
		}
		scenarios = append(scenarios, s)
	}
	return scenarios, errors.Join(errs...)
}

// jsonFiles returns the paths of the JSON files in a folder, in order.
func jsonFiles(t *testing.T, dir string) []string {
	files, err := filepath.Glob(filepath.Join(dir, "*.json"))
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(files)
	return files
}

func fileStem(file string) string { return strings.TrimSuffix(filepath.Base(file), ".json") }
