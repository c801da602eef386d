package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// feed passes events to a stream, in the form that `go test -json` writes.
func feed(t *testing.T, s *stream, events ...event) string {
	t.Helper()
	var in, out bytes.Buffer
	for _, e := range events {
		if err := json.NewEncoder(&in).Encode(e); err != nil {
			t.Fatal(err)
		}
	}
	s.out, s.stage = &out, "stage"
	if err := s.read(&in); err != nil {
		t.Fatal(err)
	}
	s.close()
	return out.String()
}

func ran(test, action string, output ...string) []event {
	es := []event{{Action: "run", Package: "p", Test: test}}
	for _, o := range output {
		es = append(es, event{Action: "output", Package: "p", Test: test, Output: o + "\n"})
	}
	return append(es, event{Action: action, Package: "p", Test: test})
}

func TestSkipKeepsItsReason(t *testing.T) {
	for _, c := range []struct {
		output []string
		want   string
	}{
		{[]string{"=== RUN   TestA", "    real_test.go:17: set X=1 to run", "--- SKIP: TestA (0.00s)"}, "set X=1 to run"},
		{[]string{"=== RUN   TestA", "    a_test.go:3: no Kafka: fetch failed:", "        mvn: no route", "--- SKIP: TestA (0.00s)"}, "no Kafka: fetch failed: mvn: no route"},
		{[]string{"=== RUN   TestA", "--- SKIP: TestA (0.00s)"}, "no reason given"},
	} {
		s := &stream{}
		feed(t, s, ran("TestA", "skip", c.output...)...)
		if len(s.results) != 1 || s.results[0].Result != "skip" || s.results[0].Reason != c.want {
			t.Errorf("%q: %+v, want a skip with reason %q", c.output, s.results, c.want)
		}
		if err := verdict(s.results, nil); err != nil {
			t.Errorf("a skip is a failure: %v", err)
		}
	}
}

func TestTheSlowestTestsAreListed(t *testing.T) {
	s := &stream{}
	took := func(test string, seconds float64) event {
		return event{Action: "pass", Package: "p", Test: test, Elapsed: seconds}
	}
	feed(t, s, took("TestQuick", 0.9), took("TestSlow", 2), took("TestParallel/a", 7.5), took("TestParallel", 0))
	if got, want := slowest(s.results), "     7.5 s  p TestParallel, in stage\n     2.0 s  p TestSlow, in stage\n"; got != want {
		t.Errorf("listed\n%s\nwant\n%s", got, want)
	}
	for i := range 30 {
		feed(t, s, took(fmt.Sprint("Test", i), float64(10+i)))
	}
	if got := slowest(s.results); strings.Count(got, "\n") != 20 || !strings.HasPrefix(got, "    39.0 s  p Test29,") {
		t.Errorf("listed\n%s", got)
	}
}

func TestMustRun(t *testing.T) {
	real := regexp.MustCompile("^TestReal")
	for name, c := range map[string]struct {
		events []event
		want   string // part of the error; "" is success
	}{
		"ran":            {ran("TestRealA", "pass"), ""},
		"another skip":   {slices.Concat(ran("TestRealA", "pass"), ran("TestB", "skip")), ""},
		"skipped":        {ran("TestRealA", "skip", "    a_test.go:1: no Java"), "p TestRealA: no Java"},
		"subtest":        {slices.Concat(ran("TestRealA/x", "skip"), ran("TestRealA", "pass")), "TestRealA/x"},
		"nothing there":  {ran("TestB", "pass"), "no test matches"},
		"nothing at all": {nil, "no test matches"},
		"failed":         {ran("TestRealA", "fail"), "1 failed"},
	} {
		t.Run(name, func(t *testing.T) {
			s := &stream{}
			feed(t, s, c.events...)
			err := verdict(s.results, real)
			if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("verdict %v, want %q", err, c.want)
			}
		})
	}
}

func TestOutputOfAFailureIsPrinted(t *testing.T) {
	s := &stream{show: regexp.MustCompile("^TestReal")}
	out := feed(t, s, slices.Concat(
		ran("TestGood", "pass", "    a_test.go:1: quiet"),
		ran("TestRealGood", "pass", "    a_test.go:2: 11 of 11 steps equal"),
		ran("TestBad", "fail", "=== RUN   TestBad", "    a_test.go:3: got 1, want 2", "--- FAIL: TestBad (0.00s)"),
		[]event{{Action: "start", Package: "p"}, {Action: "output", Package: "p", Output: "leaked 1 goroutine\n"}, {Action: "output", Package: "p", Output: "FAIL\n"},
			{Action: "output", Package: "p", Output: "FAIL\tp\t1.500s\n"}, {Action: "fail", Package: "p", Elapsed: 1.5}})...)
	want := "pass p TestRealGood\n    a_test.go:2: 11 of 11 steps equal\n" +
		"FAIL p TestBad\n    a_test.go:3: got 1, want 2\nleaked 1 goroutine\nFAIL p 1.5 s\n"
	if out != want {
		t.Errorf("printed\n%s\nwant\n%s", out, want)
	}
}

func TestWhatNeverEndsHasFailed(t *testing.T) {
	s := &stream{}
	out := feed(t, s, event{Action: "run", Package: "p", Test: "TestHangs"},
		event{Action: "output", Package: "p", Test: "TestHangs", Output: "panic: test timed out\n"})
	if err := verdict(s.results, nil); err == nil {
		t.Error("no failure")
	}
	if !strings.Contains(out, "FAIL p TestHangs\n    panic: test timed out\n    it did not end\n") {
		t.Errorf("printed\n%s", out)
	}
}

// A goroutine that a test has left running can crash the process after the test has
// passed. go test reports the output under that test's name.
func TestWhatEndsAPackageBetweenTestsIsPrinted(t *testing.T) {
	out := feed(t, &stream{}, slices.Concat(
		[]event{{Action: "start", Package: "p"}},
		ran("TestLeaves", "pass"),
		[]event{{Action: "output", Package: "p", Test: "TestLeaves", Output: "panic: late\n"}, {Action: "fail", Package: "p", Elapsed: 1}})...)
	if want := "panic: late\nFAIL p 1.0 s\n"; out != want {
		t.Errorf("printed\n%s\nwant\n%s", out, want)
	}
}

// The test that panicked has failed. Tests that ran beside it or were waiting have no
// result, and run later. If no test panicked, as with a timeout, all running tests have
// failed.
func TestWhoBroughtAPackageDown(t *testing.T) {
	output := func(test, text string) event { return event{Action: "output", Package: "p", Test: test, Output: text} }
	end := []event{output("", "FAIL\tp\t0.1s\n"), {Action: "fail", Package: "p"}}
	begin := []event{{Action: "start", Package: "p"}}
	for _, test := range []string{"TestA", "TestB", "TestB/x", "TestC"} {
		begin = append(begin, event{Action: "run", Package: "p", Test: test})
	}
	begin = append(begin, event{Action: "pause", Package: "p", Test: "TestC"})
	for name, c := range map[string]struct {
		events []event
		failed string
		died   bool
	}{
		"panic":             {[]event{output("TestB/x", "panic: boom\n")}, "TestB TestB/x", true},
		"panic of an ended": {[]event{output("TestB", "panic: boom [recovered]\n"), {Action: "fail", Package: "p", Test: "TestB/x"}, {Action: "fail", Package: "p", Test: "TestB"}}, "TestB/x TestB", true},
		"timeout":           {[]event{output("TestA", "panic: test timed out after 1s\n")}, "TestA TestB TestB/x", true},
		"exit":              {nil, "TestA TestB TestB/x", true},
		"an ordinary end":   {append(ran("TestD", "fail"), output("", "FAIL\n")), "TestD TestA TestB TestB/x", false},
	} {
		s := &stream{}
		feed(t, s, slices.Concat(begin, c.events, end)...)
		var failed []string
		for _, r := range s.results {
			failed = append(failed, r.Test)
		}
		if strings.Join(failed, " ") != c.failed || (len(s.died) == 1) != c.died {
			t.Errorf("%s: failed %q, died %q; want %q, %v", name, failed, s.died, c.failed, c.died)
		}
	}
}

// module writes a module with these files and makes it the working directory.
func module(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	files["go.mod"] = "module m\n\ngo 1.26\n"
	for file, text := range files {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, file)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	t.Setenv("GOFLAGS", "") // a user may have set it for the real module
	return dir
}

// This runs everything on a module with three packages: one passes, one has failed and
// skipped tests, and one does not build.
func TestModule(t *testing.T) {
	dir := module(t, map[string]string{
		"good/good_test.go": "package good\n\nimport \"testing\"\n\nfunc TestGood(t *testing.T) {}\n\nfunc TestShort(t *testing.T) { if testing.Short() { t.Skip(\"too long\") } }\n",
		"bad/bad_test.go": "package bad\n\nimport \"testing\"\n\nfunc TestTable(t *testing.T) {\n\tt.Run(\"a\", func(t *testing.T) { t.Error(\"wrong\") })\n\tt.Run(\"b\", func(t *testing.T) {})\n}\n\n" +
			"func TestNever(t *testing.T) { t.Skip(\"never here\") }\n",
		"broken/broken_test.go": "package broken\n\nfunc Nothing() { undefined() }\n",
	})
	results := filepath.Join(dir, "results")
	var out bytes.Buffer
	if err := run([]string{"test", "-stage", "first", "-results", results, "--", "go", "test", "./..."}, &out); err == nil || err.Error() != "3 failed" {
		t.Errorf("first stage: %v, want 3 failed (TestTable, TestTable/a, broken)\n%s", err, out.String())
	}
	for _, want := range []string{"FAIL m/bad TestTable/a\n    bad_test.go:6: wrong\n", "undefined: undefined", "ok   m/good "} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the first stage does not print %q:\n%s", want, out.String())
		}
	}
	if err := run([]string{"test", "-stage", "second", "-results", results, "--", "go", "test", "-short", "./good"}, &out); err != nil {
		t.Errorf("second stage: %v", err)
	}
	out.Reset()
	if err := run([]string{"summary", "-results", results}, &out); err != nil {
		t.Fatal(err)
	}
	want := "Skipped:\n  m/bad TestNever, in first: never here\n  m/good TestShort, in second: too long (it ran in first)\n" +
		"Failed:\n  m/bad TestTable, in first:\n    no output\n  m/bad TestTable/a, in first:\n    bad_test.go:6: wrong\n  m/broken, in first:\n    no output\n3 passed, 3 failed, 1 skipped\n"
	if !strings.HasSuffix(out.String(), want) { // on a busy machine, slow tests come before it
		t.Errorf("summary\n%s\nwant\n%s", out.String(), want)
	}
}

// busy is a package in which some tests fail only the first time. Each leaves a file
// behind, so that it knows the next time. They are indented, or .ci/run would find them.
const busy = `package busy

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

// Only a test with real servers gets a second run. A panic must not stop
// other tests from running.
func TestWhatPassesWhenRepeated(t *testing.T) {
	results := filepath.Join(module(t, map[string]string{"busy/busy_test.go": busy}), "results")
	stage := func(name, tests, want string) {
		t.Helper()
		var out bytes.Buffer
		err := run([]string{"test", "-stage", name, "-results", results, "--", "go", "test", "-p", "1", "-run", "^(" + tests + ")$", "./..."}, &out)
		if got := fmt.Sprint(err); got != want {
			t.Errorf("stage %s: %s, want %s\n%s", name, got, want, out.String())
		}
	}
	stage("plain", "TestFlaky", "1 failed")
	stage("one", "TestRealRace|TestRealSkips|TestRealWrong", "3 failed") // a data race is never excused, and a skipped test has not passed
	stage("two", "TestGood|TestRealSlow|TestRealPanics|TestAfter", "<nil>")
	stage("three", "TestRealOther|TestRealMore", "2 failed") // they would be the third and fourth test to be repeated
	var out bytes.Buffer
	if err := run([]string{"summary", "-results", results}, &out); err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile(`(?s)    goroutine .*?    it did not end\n`).ReplaceAllString(out.String(), "    ...\n")
	text = regexp.MustCompile(`^Slowest:\n(  .*\n)*`).ReplaceAllString(text, "") // only on a busy machine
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
	if text = strings.ReplaceAll(text, "    \n", "\n"); text != want {
		t.Errorf("summary\n%s\nwant\n%s", text, want)
	}
}

func TestUsage(t *testing.T) {
	for _, args := range [][]string{nil, {"test"}, {"summary"}, {"other", "-results", "x"}, {"test", "-stage", "s", "-results", "x", "--", "make", "test"}, {"test", "-stage", "s", "-results", "x", "-show", "(", "--", "go", "test"}} {
		if err := run(args, &bytes.Buffer{}); err == nil {
			t.Errorf("%q is taken", args)
		}
	}
}

func TestSummaryOfNothing(t *testing.T) {
	var out bytes.Buffer
	if err := run([]string{"summary", "-results", filepath.Join(t.TempDir(), "none")}, &out); err != nil || out.String() != "0 passed, 0 failed, 0 skipped\n" {
		t.Errorf("%q, %v", out.String(), err)
	}
}
