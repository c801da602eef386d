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
	files(t) // go test repeats a cached result unless a file that the test has read has changed
	list := exec.Command("go", "list", "-buildvcs=false", "-test", "-deps", "-f", "{{if .ForTest}}{{.ForTest}} {{.ImportPath}}{{end}}", "./...")
	list.Dir = root
	list.Stderr = t.Output()
	out, err := list.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list names no tests: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		tested := strings.TrimPrefix(words[0], module+"/")
		compiled := strings.TrimPrefix(words[1], module+"/")
		if compiled == tested || compiled == tested+"_test" || slices.Contains(recompiled[tested], compiled) {
			continue
		}
		t.Errorf("%s is compiled again for the tests of %s: move the tests that need it to %[2]s/integration", compiled, tested)
	}
}
