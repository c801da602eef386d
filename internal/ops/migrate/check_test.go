package migrate

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
)

// trees are clusters on which Kafka 3.9.2 itself has tried the migration.
const trees = "testdata/trees/"

// TestOutcomesOfKafka compares the prediction with what Kafka did.
func TestOutcomesOfKafka(t *testing.T) {
	files, err := filepath.Glob(trees + "*.json")
	if err != nil || len(files) < 40 {
		t.Fatalf("only %d trees: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var want struct {
				Expect struct {
					Outcome  Outcome
					Findings []string // notes may be missing
				}
			}
			if err := json.Unmarshal(data, &want); err != nil {
				t.Fatal(err)
			}
			r := check(t, data)
			if r.Outcome != want.Expect.Outcome {
				t.Errorf("outcome %s, want %s", r.Outcome, want.Expect.Outcome)
			}
			var have []string
			for _, f := range r.Findings {
				name := f.Kind + " " + f.Subject
				have = append(have, name)
				if f.Severity != Note && !slices.Contains(want.Expect.Findings, name) {
					t.Errorf("false alarm: %s", name)
				}
			}
			for _, name := range want.Expect.Findings {
				if !slices.Contains(have, name) {
					t.Errorf("%s is missing", name)
				}
			}
		})
	}
}

func check(t *testing.T, data []byte) *Report {
	t.Helper()
	f, err := state.ReadSnapshot(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return Check(f, Inputs{})
}
