package tidy

import (
	"encoding/json"
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// ledger says where we implement each part of Kafka's controller, and which tests check it.
const ledger = "docs/dev/kafka-map.md"

// Every file, function, test and case that the ledger names must exist.
func TestTheMapOfKafka(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, ledger))
	if err != nil {
		t.Fatal(err)
	}
	tests, functions := declared(t)
	ids := caseIDs(t)
	for n, line := range strings.Split(string(text), "\n") {
		for _, m := range regexp.MustCompile("`(Test[A-Za-z0-9_]+)(?:/([^`]*))?`").FindAllStringSubmatch(line, -1) {
			if !tests[m[1]] {
				t.Errorf("%s:%d: there is no test %s", ledger, n+1, m[1])
			}
			if m[2] != "" && !hasCase(ids, m[2]) {
				t.Errorf("%s:%d: there is no case %s", ledger, n+1, m[2])
			}
		}
		for _, m := range regexp.MustCompile("`([A-Za-z0-9_/.-]+\\.(?:go|md))`(?: \\(([A-Za-z0-9_, ]+)\\))?").FindAllStringSubmatch(line, -1) {
			if _, err := os.Stat(filepath.Join(root, m[1])); err != nil {
				t.Errorf("%s:%d: there is no %s", ledger, n+1, m[1])
			}
			for _, name := range strings.Split(m[2], ", ") {
				if m[2] != "" && !functions[m[1]+" "+name] {
					t.Errorf("%s:%d: there is no function %s in %s", ledger, n+1, name, m[1])
				}
			}
		}
	}
}

// declared returns the names of all tests, and all functions by file and name.
func declared(t *testing.T) (tests, functions map[string]bool) {
	tests, functions = map[string]bool{}, map[string]bool{}
	for _, s := range goFiles(t) {
		for _, d := range s.ast.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok {
				continue
			}
			if s.isTest() && f.Recv == nil {
				tests[f.Name.Name] = true
			} else if !s.isTest() {
				functions[s.path+" "+f.Name.Name] = true
			}
		}
	}
	return tests, functions
}

// caseIDs returns the names of the subtests of TestCases.
func caseIDs(t *testing.T) []string {
	var ids []string
	for _, dir := range []string{"engine/testdata", "internal/cluster/state/testdata", "engine/testdata/derived"} {
		ids = append(ids, caseIDsIn(t, filepath.Join(root, dir))...)
	}
	return ids
}

func caseIDsIn(t *testing.T, dir string) []string {
	var ids []string
	scenarios, err := filepath.Glob(filepath.Join(dir, "scenarios", "*.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range scenarios {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var cases []struct{ ID string }
		if err := json.Unmarshal(text, &cases); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		for _, c := range cases {
			ids = append(ids, c.ID)
		}
	}
	reports, err := filepath.Glob(filepath.Join(dir, "reports", "*.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range reports {
		ids = append(ids, strings.TrimSuffix(filepath.Base(path), ".json"))
	}
	return ids
}

// hasCase reports whether there is such a case. If pattern ends in *, it only has to be
// the beginning of a name.
func hasCase(ids []string, pattern string) bool {
	prefix, any := strings.CutSuffix(pattern, "*")
	for _, id := range ids {
		if id == pattern || any && strings.HasPrefix(id, prefix) {
			return true
		}
	}
	return false
}
