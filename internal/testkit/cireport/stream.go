package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// An event is one line of `go test -json`. See `go doc test2json`.
type event struct {
	Action     string
	Package    string
	ImportPath string // only for build-output
	Test       string
	Elapsed    float64
	Output     string
}

// A testID identifies a test. If test is empty, it identifies the package itself.
type testID struct{ pkg, test string }

// A stream consumes the events of one go test command. It prints progress and failures, and collects
// the results.
type stream struct {
	out   io.Writer
	stage string
	show  *regexp.Regexp // selects the passing tests whose logs are printed; may be nil

	results []result
	aborted []string // packages that exited before all their tests had run

	running map[testID]*strings.Builder // the output so far of each running test and package
	paused  map[testID]bool             // parallel tests that are waiting for their turn

	// These are indexed by package.
	finishedTests map[string]int
	hasFailure    map[string]bool
	hasPanic      map[string]bool
}

func newStream(out io.Writer, stage string, show *regexp.Regexp) *stream {
	return &stream{
		out:           out,
		stage:         stage,
		show:          show,
		running:       map[testID]*strings.Builder{},
		paused:        map[testID]bool{},
		finishedTests: map[string]int{},
		hasFailure:    map[string]bool{},
		hasPanic:      map[string]bool{},
	}
}

// read handles all events from r. It prints any other lines unchanged, such as messages from the go
// command.
func (s *stream) read(r io.Reader) error {
	lines := bufio.NewReader(r)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			var e event
			if json.Unmarshal(line, &e) == nil && e.Action != "" {
				s.handle(e)
			} else {
				fmt.Fprintln(s.out, strings.TrimRight(string(line), "\n"))
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// close must be called after the last event. It deals with the tests that are still running.
func (s *stream) close() {
	for id := range s.running {
		s.failUnfinished(id.pkg)
	}
}

func (s *stream) handle(e event) {
	id := testID{pkg: e.Package, test: e.Test}
	switch e.Action {
	case "build-output":
		fmt.Fprint(s.out, e.Output)
	case "run", "start":
		s.running[id] = &strings.Builder{}
	case "pause":
		s.paused[id] = true
	case "cont":
		s.paused[id] = false
	case "output":
		s.addOutput(id, e.Output)
	case "pass", "fail", "skip":
		if e.Test == "" {
			s.packageDone(e)
		} else {
			s.testDone(id, e.Action, e.Elapsed)
		}
		delete(s.running, id)
	}
}

func (s *stream) addOutput(id testID, text string) {
	// If a package crashes between two tests, go test attributes the output to the one that has ended.
	if s.running[id] == nil {
		id = testID{pkg: id.pkg}
	}
	if output := s.running[id]; output != nil {
		output.WriteString(text)
	}
}

func (s *stream) outputOf(id testID) string {
	if output := s.running[id]; output != nil {
		return output.String()
	}
	return ""
}

// testDone records a test's result. The action is pass, fail or skip.
func (s *stream) testDone(id testID, action string, seconds float64) {
	r := result{Stage: s.stage, Package: id.pkg, Test: id.test, Result: action, Seconds: seconds}
	output := s.outputOf(id)
	switch {
	case action == "fail":
		r.Output = indent(output)
		s.hasFailure[id.pkg] = true
		if showsPanic(output) {
			s.hasPanic[id.pkg] = true
		}
		fmt.Fprintf(s.out, "FAIL %s %s\n%s", id.pkg, id.test, r.Output)
	case action == "skip":
		r.Reason = skipReason(output)
	case s.show != nil && s.show.MatchString(id.test):
		fmt.Fprintf(s.out, "pass %s %s\n%s", id.pkg, id.test, indent(output))
	}

	s.results = append(s.results, r)
	s.finishedTests[id.pkg]++
}

func (s *stream) packageDone(e event) {
	pkg := e.Package
	if e.Action != "fail" {
		if count := s.finishedTests[pkg]; count > 0 {
			fmt.Fprintf(s.out, "ok   %s %.1f s, %d tests\n", pkg, e.Elapsed, count)
		}
		return
	}

	rawOutput := s.outputOf(testID{pkg: pkg})
	output := packageTrailer.ReplaceAllString(rawOutput, "")
	fmt.Fprint(s.out, output)

	s.failUnfinished(pkg)
	if s.finishedTests[pkg] > 0 && !normalExit.MatchString(rawOutput) {
		s.aborted = append(s.aborted, pkg)
	}
	if !s.hasFailure[pkg] {
		// No test is to blame, so the package didn't build or crashed outside its tests.
		s.results = append(s.results, result{Stage: s.stage, Package: pkg, Result: "fail", Output: indent(output)})
	}
	fmt.Fprintf(s.out, "FAIL %s %.1f s\n", pkg, e.Elapsed)
}

// failUnfinished deals with the tests that were still running when their package exited. If a test
// panicked, only its top-level test and that test's subtests fail. Otherwise, all tests fail that
// weren't paused. The rest get no result, so that they are run later.
func (s *stream) failUnfinished(pkg string) {
	var unfinished []testID
	panicked := map[string]bool{} // by top-level test
	for id, output := range s.running {
		if id.pkg != pkg || id.test == "" {
			continue
		}
		unfinished = append(unfinished, id)
		if showsPanic(output.String()) {
			panicked[topLevel(id.test)] = true
			s.hasPanic[pkg] = true
		}
	}
	slices.SortFunc(unfinished, func(a, b testID) int { return strings.Compare(a.test, b.test) })

	for _, id := range unfinished {
		isSuspect := !s.hasPanic[pkg] && !s.paused[id]
		if panicked[topLevel(id.test)] || isSuspect {
			s.running[id].WriteString("it did not end\n")
			s.testDone(id, "fail", 0)
		}
		delete(s.running, id)
	}
}

var (
	panicMessage   = regexp.MustCompile(`(?m)^(panic|fatal error): `)
	timeoutMessage = regexp.MustCompile(`panic: test timed out`)

	// normalExit matches the last line that a test binary prints if it has run all its tests.
	normalExit = regexp.MustCompile(`(?m)^(PASS|FAIL)$`)
	// packageTrailer matches the status lines at the end of a package's output.
	packageTrailer = regexp.MustCompile(`(?m)^(PASS|FAIL|ok|exit status \d+)\b.*\n`)
	// testStatusLine matches the lines around a test's own output, such as "=== RUN" and "--- FAIL".
	testStatusLine = regexp.MustCompile(`^\s*(=== |--- )`)
	// filePosition matches the "a_test.go:17: " at the start of a logged message.
	filePosition = regexp.MustCompile(`^\s*[^\s:]+\.go:\d+: `)
)

// showsPanic reports whether a test's output shows that it crashed its package. A timeout is also a
// panic, but doesn't count, because no single test is to blame for it.
func showsPanic(output string) bool {
	return panicMessage.MatchString(output) && !timeoutMessage.MatchString(output)
}

// ownLines returns the lines that a test printed itself, without go test's status lines.
func ownLines(output string) []string {
	var lines []string
	for line := range strings.Lines(output) {
		if !testStatusLine.MatchString(line) {
			lines = append(lines, strings.TrimRight(line, "\n"))
		}
	}
	return lines
}

// skipReason returns the output of a skipped test as one line, without file positions.
func skipReason(output string) string {
	var parts []string
	for _, line := range ownLines(output) {
		parts = append(parts, strings.TrimSpace(filePosition.ReplaceAllString(line, "")))
	}
	if len(parts) == 0 {
		return "no reason given"
	}
	return strings.Join(parts, " ")
}

// indent returns the lines that a test printed itself, each indented by at least four spaces.
func indent(output string) string {
	var b strings.Builder
	for _, line := range ownLines(output) {
		b.WriteString("    " + strings.TrimPrefix(line, "    ") + "\n")
	}
	return b.String()
}
