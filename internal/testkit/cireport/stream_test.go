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

// These tests feed made-up `go test -json` events to a stream, and check what it prints and which
// results it records. All events belong to a package named p.

// readEvents passes the events to a new stream, and returns the stream and what it printed. The logs
// of passing tests are printed if their names match show, which may be nil.
func readEvents(t *testing.T, show *regexp.Regexp, events ...[]event) (s *stream, printed string) {
	t.Helper()
	var in, out bytes.Buffer
	for _, e := range slices.Concat(events...) {
		e.Package = "p"
		if err := json.NewEncoder(&in).Encode(e); err != nil {
			t.Fatal(err)
		}
	}

	s = newStream(&out, "stage", show)
	if err := s.read(&in); err != nil {
		t.Fatal(err)
	}
	s.close()
	return s, out.String()
}

// testRun returns the events of a test that prints the given lines and then passes, fails or skips.
func testRun(test, outcome string, lines ...string) []event {
	events := []event{{Action: "run", Test: test}}
	for _, line := range lines {
		events = append(events, event{Action: "output", Test: test, Output: line + "\n"})
	}
	return append(events, event{Action: outcome, Test: test})
}

func TestSkipKeepsItsReason(t *testing.T) {
	tests := []struct {
		name       string
		logged     []string
		wantReason string
	}{
		{"one line", []string{"    real_test.go:17: set X=1 to run"}, "set X=1 to run"},
		{
			"two lines",
			[]string{"    a_test.go:3: no Kafka: fetch failed:", "        mvn: no route"},
			"no Kafka: fetch failed: mvn: no route",
		},
		{"no message", nil, "no reason given"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lines := slices.Concat([]string{"=== RUN   TestA"}, tt.logged, []string{"--- SKIP: TestA (0.00s)"})
			s, _ := readEvents(t, nil, testRun("TestA", "skip", lines...))

			want := []result{{Stage: "stage", Package: "p", Test: "TestA", Result: "skip", Reason: tt.wantReason}}
			if !slices.Equal(s.results, want) {
				t.Errorf("got results %+v, want %+v", s.results, want)
			}
			if err := checkResults(s.results, nil); err != nil {
				t.Errorf("the skip fails the stage: %v", err)
			}
		})
	}
}

// A test that takes less than a second isn't listed, and a slow subtest is listed as its parent.
func TestSlowestTestsAreListed(t *testing.T) {
	events := []event{
		{Action: "pass", Test: "TestQuick", Elapsed: 0.9},
		{Action: "pass", Test: "TestSlow", Elapsed: 2},
		{Action: "pass", Test: "TestParallel/a", Elapsed: 7.5},
		{Action: "pass", Test: "TestParallel", Elapsed: 0},
	}
	s, _ := readEvents(t, nil, events)

	want := "     7.5 s  p TestParallel, in stage\n" +
		"     2.0 s  p TestSlow, in stage\n"
	if got := listSlowest(s.results); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}

	// With many slow tests, only the slowest 20 are listed.
	for i := range 30 {
		events = append(events, event{Action: "pass", Test: fmt.Sprint("Test", i), Elapsed: float64(10 + i)})
	}
	s, _ = readEvents(t, nil, events)

	got := listSlowest(s.results)
	if lines := strings.Count(got, "\n"); lines != 20 {
		t.Errorf("got %d lines, want 20:\n%s", lines, got)
	}
	if want := "    39.0 s  p Test29,"; !strings.HasPrefix(got, want) {
		t.Errorf("got:\n%s\nwant it to begin with %q", got, want)
	}
}

func TestMustRun(t *testing.T) {
	mustRun := regexp.MustCompile("^TestReal")
	tests := []struct {
		name    string
		events  []event
		wantErr string // a substring; empty if the stage must pass
	}{
		{"matching test passes", testRun("TestRealA", "pass"), ""},
		{"other test is skipped", slices.Concat(testRun("TestRealA", "pass"), testRun("TestB", "skip")), ""},
		{"matching test is skipped", testRun("TestRealA", "skip", "    a_test.go:1: no Java"), "p TestRealA: no Java"},
		{
			"subtest is skipped",
			slices.Concat(testRun("TestRealA/x", "skip"), testRun("TestRealA", "pass")),
			"TestRealA/x",
		},
		{"no test matches", testRun("TestB", "pass"), "no test matches"},
		{"no test runs", nil, "no test matches"},
		{"matching test fails", testRun("TestRealA", "fail"), "1 failed"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s, _ := readEvents(t, nil, tt.events)
			err := checkResults(s.results, mustRun)

			if tt.wantErr == "" {
				if err != nil {
					t.Errorf("got error %q, want none", err)
				}
			} else if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Errorf("got error %v, want one containing %q", err, tt.wantErr)
			}
		})
	}
}

func TestOnlyFailedAndSelectedTestsArePrinted(t *testing.T) {
	show := regexp.MustCompile("^TestReal")
	_, got := readEvents(t, show,
		testRun("TestGood", "pass", "    a_test.go:1: quiet"),
		testRun("TestRealGood", "pass", "    a_test.go:2: 11 of 11 steps equal"),
		testRun("TestBad", "fail", "=== RUN   TestBad", "    a_test.go:3: got 1, want 2", "--- FAIL: TestBad (0.00s)"),
		[]event{ // the package's own output
			{Action: "start"},
			{Action: "output", Output: "leaked 1 goroutine\n"},
			{Action: "output", Output: "FAIL\n"},
			{Action: "output", Output: "FAIL\tp\t1.500s\n"},
			{Action: "fail", Elapsed: 1.5},
		},
	)

	const want = `pass p TestRealGood
    a_test.go:2: 11 of 11 steps equal
FAIL p TestBad
    a_test.go:3: got 1, want 2
leaked 1 goroutine
FAIL p 1.5 s
`
	if got != want {
		t.Errorf("printed:\n%s\nwant:\n%s", got, want)
	}
}

func TestUnfinishedTestFails(t *testing.T) {
	s, got := readEvents(t, nil, []event{
		{Action: "run", Test: "TestHangs"},
		{Action: "output", Test: "TestHangs", Output: "panic: test timed out\n"},
	})

	if err := checkResults(s.results, nil); err == nil {
		t.Error("the stage passes, want it to fail")
	}
	if want := "FAIL p TestHangs\n    panic: test timed out\n    it did not end\n"; !strings.Contains(got, want) {
		t.Errorf("printed:\n%s\nwant it to contain:\n%s", got, want)
	}
}

// A goroutine that a test has left running can crash the process after the test has passed. go test
// attributes the output to that test.
func TestCrashBetweenTestsIsPrinted(t *testing.T) {
	_, got := readEvents(t, nil,
		[]event{{Action: "start"}},
		testRun("TestLeaves", "pass"),
		[]event{
			{Action: "output", Test: "TestLeaves", Output: "panic: late\n"},
			{Action: "fail", Elapsed: 1},
		},
	)

	if want := "panic: late\nFAIL p 1.0 s\n"; got != want {
		t.Errorf("printed:\n%s\nwant:\n%s", got, want)
	}
}

// If a test panics, it fails along with its parent. The others get no result, so that they are run
// later. If no single test is to blame, as after a timeout, all running tests fail unless they are paused.
func TestEarlyExitFailsResponsibleTests(t *testing.T) {
	// Each case begins with TestA, TestB and TestB/x running, and TestC waiting for its turn.
	start := []event{
		{Action: "start"},
		{Action: "run", Test: "TestA"},
		{Action: "run", Test: "TestB"},
		{Action: "run", Test: "TestB/x"},
		{Action: "run", Test: "TestC"},
		{Action: "pause", Test: "TestC"},
	}
	exit := []event{
		{Action: "output", Output: "FAIL\tp\t0.1s\n"},
		{Action: "fail"},
	}
	tests := []struct {
		name        string
		events      []event
		wantFailed  []string
		wantAborted bool
	}{
		{
			name:        "subtest panics",
			events:      []event{{Action: "output", Test: "TestB/x", Output: "panic: boom\n"}},
			wantFailed:  []string{"TestB", "TestB/x"},
			wantAborted: true,
		},
		{
			name: "test panics and is reported as failed",
			events: []event{
				{Action: "output", Test: "TestB", Output: "panic: boom [recovered]\n"},
				{Action: "fail", Test: "TestB/x"},
				{Action: "fail", Test: "TestB"},
			},
			wantFailed:  []string{"TestB/x", "TestB"},
			wantAborted: true,
		},
		{
			name:        "package times out",
			events:      []event{{Action: "output", Test: "TestA", Output: "panic: test timed out after 1s\n"}},
			wantFailed:  []string{"TestA", "TestB", "TestB/x"},
			wantAborted: true,
		},
		{
			name:        "process exits silently",
			wantFailed:  []string{"TestA", "TestB", "TestB/x"},
			wantAborted: true,
		},
		{
			name:        "test binary ends normally",
			events:      append(testRun("TestD", "fail"), event{Action: "output", Output: "FAIL\n"}),
			wantFailed:  []string{"TestD", "TestA", "TestB", "TestB/x"},
			wantAborted: false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s, _ := readEvents(t, nil, start, tt.events, exit)

			var failed []string
			for _, r := range s.results {
				failed = append(failed, r.Test)
			}
			if !slices.Equal(failed, tt.wantFailed) {
				t.Errorf("got failed tests %q, want %q", failed, tt.wantFailed)
			}
			if aborted := len(s.aborted) == 1; aborted != tt.wantAborted {
				t.Errorf("got aborted packages %q, want p aborted: %v", s.aborted, tt.wantAborted)
			}
		})
	}
}
