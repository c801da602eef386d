package main

import (
	"bytes"
	"encoding/json"
	"fmt"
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
		s := newStream(nil, "", nil)
		feed(t, s, ran("TestA", "skip", c.output...)...)
		if len(s.results) != 1 || s.results[0].Result != "skip" || s.results[0].Reason != c.want {
			t.Errorf("%q: %+v, want a skip with reason %q", c.output, s.results, c.want)
		}
		if err := checkResults(s.results, nil); err != nil {
			t.Errorf("a skip is a failure: %v", err)
		}
	}
}

func TestTheSlowestTestsAreListed(t *testing.T) {
	s := newStream(nil, "", nil)
	took := func(test string, seconds float64) event {
		return event{Action: "pass", Package: "p", Test: test, Elapsed: seconds}
	}
	feed(t, s, took("TestQuick", 0.9), took("TestSlow", 2), took("TestParallel/a", 7.5), took("TestParallel", 0))
	if got, want := listSlowest(s.results), "     7.5 s  p TestParallel, in stage\n     2.0 s  p TestSlow, in stage\n"; got != want {
		t.Errorf("listed\n%s\nwant\n%s", got, want)
	}
	for i := range 30 {
		feed(t, s, took(fmt.Sprint("Test", i), float64(10+i)))
	}
	if got := listSlowest(s.results); strings.Count(got, "\n") != 20 || !strings.HasPrefix(got, "    39.0 s  p Test29,") {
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
			s := newStream(nil, "", nil)
			feed(t, s, c.events...)
			err := checkResults(s.results, real)
			if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("verdict %v, want %q", err, c.want)
			}
		})
	}
}

func TestOutputOfAFailureIsPrinted(t *testing.T) {
	s := newStream(nil, "", regexp.MustCompile("^TestReal"))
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
	s := newStream(nil, "", nil)
	out := feed(t, s, event{Action: "run", Package: "p", Test: "TestHangs"},
		event{Action: "output", Package: "p", Test: "TestHangs", Output: "panic: test timed out\n"})
	if err := checkResults(s.results, nil); err == nil {
		t.Error("no failure")
	}
	if !strings.Contains(out, "FAIL p TestHangs\n    panic: test timed out\n    it did not end\n") {
		t.Errorf("printed\n%s", out)
	}
}

// A goroutine that a test has left running can crash the process after the test has
// passed. go test reports the output under that test's name.
func TestWhatEndsAPackageBetweenTestsIsPrinted(t *testing.T) {
	out := feed(t, newStream(nil, "", nil), slices.Concat(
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
		s := newStream(nil, "", nil)
		feed(t, s, slices.Concat(begin, c.events, end)...)
		var failed []string
		for _, r := range s.results {
			failed = append(failed, r.Test)
		}
		if strings.Join(failed, " ") != c.failed || (len(s.aborted) == 1) != c.died {
			t.Errorf("%s: failed %q, died %q; want %q, %v", name, failed, s.aborted, c.failed, c.died)
		}
	}
}
