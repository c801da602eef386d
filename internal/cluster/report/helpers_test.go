package report

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// treeDir holds tree files that reproduce faults reported by operators.
const treeDir = "../state/testdata/reports"

// noLimit makes WriteText list everything.
const noLimit = 0

var update = flag.Bool("update", false, "rewrite the golden files of this package")

// mustLoadCluster decodes the named file in treeDir.
func mustLoadCluster(t testing.TB, name string) *state.Cluster {
	t.Helper()
	r, err := os.Open(filepath.Join(treeDir, name))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()

	file, err := state.Load(r)
	if err != nil {
		t.Fatalf("loading %s: %v", name, err)
	}
	return state.ClusterOf(file.Snapshot())
}

func mustWriteText(t *testing.T, st *State, limit int) string {
	t.Helper()
	var out strings.Builder
	if err := st.WriteText(&out, limit); err != nil {
		t.Fatalf("WriteText: %v", err)
	}
	return out.String()
}

func mustWriteJSON(t *testing.T, st *State) string {
	t.Helper()
	var out strings.Builder
	if err := st.WriteJSON(&out); err != nil {
		t.Fatalf("WriteJSON: %v", err)
	}
	return out.String()
}

func mustDescribeTopics(t *testing.T, s *state.Cluster) string {
	t.Helper()
	var out strings.Builder
	if _, err := DescribeTopics(&out, s, TopicFilter{}); err != nil {
		t.Fatalf("DescribeTopics: %v", err)
	}
	return out.String()
}

func mustUnmarshal(t *testing.T, text string, target any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), target); err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
}

// checkEqual reports an error unless got and want are deeply equal. It prints them as JSON, which
// shows what pointers refer to.
func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		gotJSON, _ := json.Marshal(got)
		wantJSON, _ := json.Marshal(want)
		t.Errorf("%s: got %s, want %s", what, gotJSON, wantJSON)
	}
}

func checkContains(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			t.Errorf("output lacks %q:\n%s", want, text)
		}
	}
}

// checkGolden compares got with the named file in testdata/golden.
func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", "golden", name)
	if *update {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("output differs from %s (go test -update rewrites it); got\n%s", path, got)
	}
}
