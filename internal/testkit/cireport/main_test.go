package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// These tests run cireport's subcommands, mostly with the real go command on a temporary module named
// m. The test functions in that module's sources are indented, because .ci/run would otherwise take
// them for tests of this package.

// enterModule writes a module with the given files and makes it the working directory. It returns a
// path for the results file.
func enterModule(t *testing.T, files map[string]string) (resultsFile string) {
	t.Helper()
	dir := t.TempDir()
	files["go.mod"] = "module m\n\ngo 1.27\n"
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	t.Chdir(dir)
	t.Setenv("GOFLAGS", "") // the user may have set it for the real module
	return filepath.Join(dir, "results")
}

// A stageResult is the outcome of "cireport test".
type stageResult struct {
	printed string
	err     error
}

// runTestStage runs go test with the given arguments through cireport, as one stage of CI.
func runTestStage(resultsFile, stage string, goTestArgs ...string) stageResult {
	args := append([]string{"test", "-stage", stage, "-results", resultsFile, "--", "go", "test"}, goTestArgs...)
	var out strings.Builder
	err := run(args, &out)
	return stageResult{printed: out.String(), err: err}
}

func checkStagePassed(t *testing.T, got stageResult) {
	t.Helper()
	if got.err != nil {
		t.Errorf("got error %q, want none\n%s", got.err, got.printed)
	}
}

func checkStageFailed(t *testing.T, got stageResult, wantErr string) {
	t.Helper()
	if got.err == nil || got.err.Error() != wantErr {
		t.Errorf("got error %v, want %q\n%s", got.err, wantErr, got.printed)
	}
}

func checkSummary(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got summary:\n%s\nwant:\n%s", got, want)
	}
}

// mustSummarize returns the summary without the slowest tests, which appear only on a busy machine.
func mustSummarize(t *testing.T, resultsFile string) string {
	t.Helper()
	var out strings.Builder
	if err := run([]string{"summary", "-results", resultsFile}, &out); err != nil {
		t.Fatal(err)
	}
	slowestSection := regexp.MustCompile(`^Slowest:\n(  .*\n)+`) // the title and its indented lines
	return slowestSection.ReplaceAllString(out.String(), "")
}

func TestSummaryCombinesStages(t *testing.T) {
	resultsFile := enterModule(t, map[string]string{
		"good/good_test.go": `package good

			import "testing"

			func TestGood(t *testing.T) {}

			func TestShort(t *testing.T) {
				if testing.Short() {
					t.Skip("too long")
				}
			}`,

		"bad/bad_test.go": `package bad

			import "testing"

			func TestTable(t *testing.T) {
				t.Run("a", func(t *testing.T) { t.Error("wrong") })
				t.Run("b", func(t *testing.T) {})
			}

			func TestNever(t *testing.T) { t.Skip("never here") }`,

		"broken/broken_test.go": `package broken

			func Nothing() { undefined() }`,
	})

	// The three failures are TestTable, TestTable/a and the package that doesn't compile.
	first := runTestStage(resultsFile, "first", "./...")
	checkStageFailed(t, first, "3 failed")
	wantPrinted := []string{
		"FAIL m/bad TestTable/a\n    bad_test.go:6: wrong\n",
		"undefined: undefined",
		"ok   m/good ",
	}
	for _, want := range wantPrinted {
		if !strings.Contains(first.printed, want) {
			t.Errorf("the first stage didn't print %q:\n%s", want, first.printed)
		}
	}

	second := runTestStage(resultsFile, "second", "-short", "./good")
	checkStagePassed(t, second)

	const want = `Skipped:
  m/bad TestNever, in first: never here
  m/good TestShort, in second: too long (it ran in first)
Failed:
  m/bad TestTable, in first:
    no output
  m/bad TestTable/a, in first:
    bad_test.go:6: wrong
  m/broken, in first:
    no output
3 passed, 3 failed, 1 skipped
`
	checkSummary(t, mustSummarize(t, resultsFile), want)
}

func TestInvalidArgumentsAreRejected(t *testing.T) {
	tests := []struct{ name, args string }{
		{"no subcommand", ""},
		{"test without flags", "test"},
		{"summary without results file", "summary"},
		{"unknown subcommand", "other -results x"},
		{"command other than go test", "test -stage s -results x -- make test"},
		{"invalid regular expression", "test -stage s -results x -show ( -- go test"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if err := run(strings.Fields(tt.args), io.Discard); err == nil {
				t.Errorf("cireport %s succeeded, want an error", tt.args)
			}
		})
	}
}

func TestSummaryWithoutResultsFile(t *testing.T) {
	got := mustSummarize(t, filepath.Join(t.TempDir(), "none"))
	if want := "0 passed, 0 failed, 0 skipped\n"; got != want {
		t.Errorf("got summary %q, want %q", got, want)
	}
}
