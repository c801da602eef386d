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
	files["go.mod"] = "module m\n\ngo 1.26\n"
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

// checkStage runs go test with the given arguments through cireport, and returns what was printed. The
// stage must fail with wantErr, or pass if wantErr is empty.
func checkStage(t *testing.T, resultsFile, stage, wantErr string, goTestArgs ...string) string {
	t.Helper()
	args := append([]string{"test", "-stage", stage, "-results", resultsFile, "--", "go", "test"}, goTestArgs...)
	var out strings.Builder
	gotErr := ""
	if err := run(args, &out); err != nil {
		gotErr = err.Error()
	}
	if gotErr != wantErr {
		t.Errorf("stage %s: got error %q, want %q\n%s", stage, gotErr, wantErr, &out)
	}
	return out.String()
}

// mustSummarize returns the summary without the slowest tests, which appear only on a busy machine.
func mustSummarize(t *testing.T, resultsFile string) string {
	t.Helper()
	var out strings.Builder
	if err := run([]string{"summary", "-results", resultsFile}, &out); err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile(`^Slowest:\n(  .*\n)+`).ReplaceAllString(out.String(), "")
}

func TestSummaryCombinesStages(t *testing.T) {
	resultsFile := enterModule(t, map[string]string{
		"good/good_test.go": `package good

			import "testing"

			func TestGood(t *testing.T) {}

			func TestShort(t *testing.T) { if testing.Short() { t.Skip("too long") } }`,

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
	printed := checkStage(t, resultsFile, "first", "3 failed", "./...")
	wantPrinted := []string{
		"FAIL m/bad TestTable/a\n    bad_test.go:6: wrong\n",
		"undefined: undefined",
		"ok   m/good ",
	}
	for _, want := range wantPrinted {
		if !strings.Contains(printed, want) {
			t.Errorf("the first stage didn't print %q:\n%s", want, printed)
		}
	}

	checkStage(t, resultsFile, "second", "", "-short", "./good")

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
	if got := mustSummarize(t, resultsFile); got != want {
		t.Errorf("got summary:\n%s\nwant:\n%s", got, want)
	}
}

// Most tests in flakyPackage fail only on their first run. They recognize the second run by a file that
// they have left behind.
const flakyPackage = `package busy

	import ("fmt"; "os"; "testing")

	func first(t *testing.T) bool { _, err := os.Stat(t.Name()); os.WriteFile(t.Name(), nil, 0o644); return err != nil }

	func TestGood(t *testing.T) {}
	func TestRealSlow(t *testing.T) { if first(t) { t.Error("too slow") } }
	func TestRealPanics(t *testing.T) { if first(t) { go panic("no more"); select {} } }
	func TestAfter(t *testing.T) {}
	func TestRealRace(t *testing.T) { if first(t) { fmt.Println("WARNING: DATA RACE"); t.Fail() } }
	func TestRealSkips(t *testing.T) { if first(t) { t.Fail() }; t.Skip("no more") }
	func TestRealWrong(t *testing.T) { t.Error("wrong") }
	func TestRealOther(t *testing.T) { if first(t) { t.Fail() } }
	func TestRealMore(t *testing.T) { if first(t) { t.Fail() } }
	func TestFlaky(t *testing.T) { if first(t) { t.Fail() } }
`

func TestOnlyRealServerTestsAreRetried(t *testing.T) {
	resultsFile := enterModule(t, map[string]string{"busy/busy_test.go": flakyPackage})

	// The stages share the limit on retries, so their order matters.
	stages := []struct{ name, tests, wantErr string }{
		// A test without real servers isn't retried.
		{"plain", "TestFlaky", "1 failed"},
		// A data race isn't retried, and a retry that is skipped or fails doesn't count as passed.
		{"one", "TestRealRace|TestRealSkips|TestRealWrong", "3 failed"},
		// Two tests pass on retry. TestAfter runs although a panic has aborted its package.
		{"two", "TestGood|TestRealSlow|TestRealPanics|TestAfter", ""},
		// Two more retries would exceed the limit of three.
		{"three", "TestRealOther|TestRealMore", "2 failed"},
	}
	for _, stage := range stages {
		checkStage(t, resultsFile, stage.name, stage.wantErr, "-p", "1", "-run", "^("+stage.tests+")$", "./...")
	}

	got := mustSummarize(t, resultsFile)
	stackTrace := regexp.MustCompile(`(?s)    goroutine .*?    it did not end\n`)
	got = stackTrace.ReplaceAllString(got, "    ...\n")
	got = strings.ReplaceAll(got, "    \n", "\n") // unindent blank lines

	const want = `Passed only when repeated:
  m/busy TestRealPanics, in two:
    panic: no more

    ...
  m/busy TestRealSlow, in two:
    busy_test.go:8: too slow
Failed:
  m/busy TestFlaky, in plain:
    no output
  m/busy TestRealMore, in three:
    no output
  m/busy TestRealOther, in three:
    no output
  m/busy TestRealRace, in one:
    WARNING: DATA RACE
  m/busy TestRealSkips, in one:
    busy_test.go:12: no more
  m/busy TestRealWrong, in one:
    busy_test.go:13: wrong
4 passed, 6 failed, 0 skipped
`
	if got != want {
		t.Errorf("got summary:\n%s\nwant:\n%s", got, want)
	}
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
