package rules

import (
	"encoding/json"
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

var update = flag.Bool("update", false, "rewrite the golden texts")

// newCluster returns a cluster with the default config and the given znodes.
func newCluster(znodes ...model.Znode) *state.Cluster {
	cluster := state.NewCluster(state.DefaultConfig())
	for _, z := range znodes {
		cluster.Apply(z)
	}
	return cluster
}

func persistentZnode(path, data string) model.Znode {
	return model.Znode{Path: path, Data: []byte(data)}
}

func ephemeralZnode(path, data string) model.Znode {
	return model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{EphemeralOwner: 1}}
}

// mustExplain explains the subject with the given name, such as "t", "t-0" or "t-0@1".
func mustExplain(t *testing.T, c *Checker, kind model.SubjectKind, name string) *finding.Explanation {
	t.Helper()
	subject, err := model.ParseSubject(kind, name)
	if err != nil {
		t.Fatal(err)
	}
	e, err := c.Explain(subject)
	if err != nil {
		t.Fatalf("explaining %s %s: %v", kind, name, err)
	}
	return e
}

// causeKinds returns Cause.Kind for each of e's causes.
func causeKinds(e *finding.Explanation) []string {
	var kinds []string
	for i := range e.Causes {
		kinds = append(kinds, e.Causes[i].Kind)
	}
	return kinds
}

// hasCause reports whether e has a cause of any of the given kinds.
func hasCause(e *finding.Explanation, kinds ...string) bool {
	return slices.ContainsFunc(e.Causes, func(c finding.Cause) bool { return slices.Contains(kinds, c.Kind) })
}

func checkCause(t *testing.T, e *finding.Explanation, kind string) {
	t.Helper()
	if !hasCause(e, kind) {
		t.Errorf("%s %s: got causes %v, want them to include %s", e.Kind, e.Name, causeKinds(e), kind)
	}
}

// mustFindCause returns e's first cause of the given kind.
func mustFindCause(t *testing.T, e *finding.Explanation, kind string) *finding.Cause {
	t.Helper()
	i := slices.Index(causeKinds(e), kind)
	if i < 0 {
		t.Fatalf("%s %s: got causes %v, want them to include %s", e.Kind, e.Name, causeKinds(e), kind)
	}
	return &e.Causes[i]
}

// checkFound checks whether e has found a problem with its subject.
func checkFound(t *testing.T, e *finding.Explanation, want bool) {
	t.Helper()
	if e.Found != want {
		t.Errorf("%s %s: got Found = %t, want %t; the answer is %q", e.Kind, e.Name, e.Found, want, e.Answer)
	}
}

func hasErrorFinding(e *finding.Explanation) bool {
	return slices.ContainsFunc(e.Problems, func(f finding.Finding) bool { return f.Severity == finding.SeverityError })
}

// checkJSONLists checks that e's JSON form has an array for each list, even for an empty one.
func checkJSONLists(t *testing.T, e *finding.Explanation) {
	t.Helper()
	var text strings.Builder
	if err := WriteJSON(&text, e); err != nil {
		t.Fatal(err)
	}
	var decoded map[string]any
	if err := json.Unmarshal([]byte(text.String()), &decoded); err != nil {
		t.Fatal(err)
	}

	checkArrays := func(object map[string]any, keys ...string) {
		for _, key := range keys {
			if _, isArray := object[key].([]any); !isArray {
				t.Errorf("%s %s: got %v for JSON key %q, want an array", e.Kind, e.Name, object[key], key)
			}
		}
	}
	checkArrays(decoded, "why", "ineligible_reasons", "blocked_by", "causes", "facts", "replicas", "balance", "not_known")
	for _, cause := range decoded["causes"].([]any) {
		checkArrays(cause.(map[string]any), "blocked_by", "evidence", "resumes")
	}
}

// checkGolden compares got with the file at path. With -update, it rewrites the file first.
func checkGolden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s is out of date; to rewrite it, run go test ./internal/diagnose/rules -update. Got:\n%s", path, got)
	}
}

func checkEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// checkList checks that got has exactly the wanted elements, in order.
func checkList[T comparable](t *testing.T, what string, got []T, want ...T) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func checkIncludes(t *testing.T, what string, got []string, want string) {
	t.Helper()
	if !slices.Contains(got, want) {
		t.Errorf("%s: got %q, want it to include %q", what, got, want)
	}
}

func checkContains(t *testing.T, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}
