package tidy

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// allowedRecompilations lists the exceptions to TestTestsDoNotImportUpwards. For each package, it has
// the packages that Go may recompile for its tests. These tests need both unexported names and a
// higher-level package. Do not add to this list.
var allowedRecompilations = map[string][]string{
	"engine": {
		"internal/config", "internal/cluster/state", "internal/cluster/shadow",
		"internal/testkit/invariants", "internal/diagnose/leaders", "internal/diagnose/whatif",
	},
	"internal/app":             {"internal/testkit/labtest"},
	"internal/cluster/state":   {"internal/cluster/report"},
	"internal/diagnose/whatif": {"internal/diagnose/audit"},
	"internal/logs/triage":     {"internal/debug/replay"},
}

// Suppose that package p has internal tests, and that an external test of p imports a package that
// depends on p. Go must then compile everything between the two again, which slows down go test.
func TestTestsDoNotImportUpwards(t *testing.T) {
	recompiled := findRecompiledPackages(t)
	for tested, packages := range recompiled {
		t.Errorf("Go recompiles %d packages for the tests of %s, such as %s",
			len(packages), tested, packages[len(packages)-1])
	}

	// Point out the imports that are responsible.
	for _, file := range goFiles(t) {
		for _, imported := range file.imports() {
			if slices.Contains(recompiled[file.pkg()], imported) {
				t.Errorf("%s imports %s: move that test to %s/integration", file.path, imported, file.pkg())
			}
		}
	}
}

// findRecompiledPackages returns the import paths that Go recompiles for the tests in each directory,
// apart from the allowed ones.
func findRecompiledPackages(t *testing.T) map[string][]string {
	const format = "{{if .ForTest}}{{.ForTest}} {{.ImportPath}}{{end}}"
	cmd := exec.Command("go", "list", "-buildvcs=false", "-test", "-deps", "-f", format, "./...")
	cmd.Dir = root
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list found no tests: %v", err)
	}

	recompiled := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		tested := strings.TrimPrefix(fields[0], module+"/")
		compiled := strings.TrimPrefix(fields[1], module+"/")

		isTestItself := compiled == tested || compiled == tested+"_test"
		if !isTestItself && !slices.Contains(allowedRecompilations[tested], compiled) {
			recompiled[tested] = append(recompiled[tested], module+"/"+compiled)
		}
	}
	return recompiled
}
