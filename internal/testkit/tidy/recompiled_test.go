package tidy

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// recompiled lists the exceptions to TestTestsDoNotImportUpwards: for the tests of each package, those that Go may
// compile again. These tests need both private names and a package above. Do not add to it.
var recompiled = map[string][]string{
	"engine": {
		"internal/config", "internal/cluster/state", "internal/cluster/shadow",
		"internal/debug/invariants", "internal/diagnose/leaders", "internal/diagnose/whatif",
	},
	"internal/app":             {"internal/testkit/labtest"},
	"internal/cluster/state":   {"internal/cluster/report"},
	"internal/diagnose/whatif": {"internal/diagnose/audit"},
	"internal/logs/triage":     {"internal/debug/replay"},
}

// If a package has internal tests, and an external one imports a package above it, Go compiles everything between
// the two a second time.
func TestTestsDoNotImportUpwards(t *testing.T) {
	list := exec.Command("go", "list", "-buildvcs=false", "-test", "-deps", "-f", "{{if .ForTest}}{{.ForTest}} {{.ImportPath}}{{end}}", "./...")
	list.Dir = root
	list.Stderr = t.Output()
	out, err := list.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list names no tests: %v", err)
	}
	again := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		tested := strings.TrimPrefix(words[0], module+"/")
		compiled := strings.TrimPrefix(words[1], module+"/")
		if compiled == tested || compiled == tested+"_test" || slices.Contains(recompiled[tested], compiled) {
			continue
		}
		again[tested] = append(again[tested], module+"/"+compiled)
	}
	for tested, list := range again {
		t.Errorf("Go compiles %d packages again for the tests of %s, such as %s", len(list), tested, list[len(list)-1])
	}
	for _, s := range files(t) {
		for _, path := range imports(s) {
			if slices.Contains(again[s.pkg()], path) {
				t.Errorf("%s imports %s: move that test to %s/integration", s.path, path, s.pkg())
			}
		}
	}
}
