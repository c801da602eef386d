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

// event is one line of `go test -json`; see `go doc test2json`.
type event struct {
	Action     string
	Package    string
	ImportPath string // only for build-output
	Test       string
	Elapsed    float64
	Output     string
}

type name struct{ pkg, test string }

// stream prints the events of one command and collects the results.
type stream struct {
	out   io.Writer
	stage string
	show  *regexp.Regexp

	results []result
	died    []string // packages that ended before all their tests had run

	output map[name]*strings.Builder // of running tests, and of packages (test "")
	paused map[name]bool             // parallel tests that wait until the others have finished
	ran    map[string]int            // number of results by package
	failed map[string]bool           // packages with a failed test
	broke  map[string]bool           // packages in which a test has panicked
}

// read handles all events. It prints other lines unchanged, such as messages of the go
// command.
func (s *stream) read(r io.Reader) error {
	s.output, s.paused = map[name]*strings.Builder{}, map[name]bool{}
	s.ran, s.failed, s.broke = map[string]int{}, map[string]bool{}, map[string]bool{}
	lines := bufio.NewReader(r)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			var e event
			if json.Unmarshal(line, &e) == nil && e.Action != "" {
				s.event(e)
			} else {
				fmt.Fprintf(s.out, "%s\n", strings.TrimRight(string(line), "\n"))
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

func (s *stream) event(e event) {
	n := name{e.Package, e.Test}
	switch e.Action {
	case "build-output":
		fmt.Fprint(s.out, e.Output)
	case "run", "start":
		s.output[n] = &strings.Builder{}
	case "pause", "cont":
		s.paused[n] = e.Action == "pause"
	case "output":
		b := s.output[n]
		if b == nil { // the test has ended, but go test assigns it the output of a package that crashes between two tests
			b = s.output[name{e.Package, ""}]
		}
		if b != nil {
			b.WriteString(e.Output)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			s.packageDone(e)
		} else {
			s.testDone(n, e.Action, e.Elapsed)
		}
		delete(s.output, n)
	}
}

func (s *stream) testDone(n name, action string, seconds float64) {
	r := result{Stage: s.stage, Package: n.pkg, Test: n.test, Result: action, Seconds: seconds}
	text := ""
	if b := s.output[n]; b != nil {
		text = b.String()
	}
	switch {
	case action == "fail":
		r.Output = indent(text)
		s.failed[n.pkg] = true
		s.broke[n.pkg] = s.broke[n.pkg] || panicked(text)
		fmt.Fprintf(s.out, "FAIL %s %s\n%s", n.pkg, n.test, r.Output)
	case action == "skip":
		r.Reason = reason(text)
	case s.show != nil && s.show.MatchString(n.test):
		fmt.Fprintf(s.out, "pass %s %s\n%s", n.pkg, n.test, indent(text))
	}
	s.results = append(s.results, r)
	s.ran[n.pkg]++
}

func (s *stream) packageDone(e event) {
	if e.Action == "fail" {
		text := ""
		if b := s.output[name{e.Package, ""}]; b != nil {
			text = b.String()
		}
		text, whole := closing.ReplaceAllString(text, ""), text
		fmt.Fprint(s.out, text)
		s.unfinished(e.Package)
		if s.ran[e.Package] > 0 && !ended.MatchString(whole) {
			s.died = append(s.died, e.Package)
		}
		if !s.failed[e.Package] { // it did not build, or crashed outside its tests
			s.results = append(s.results, result{Stage: s.stage, Package: e.Package, Result: "fail", Output: indent(text)})
		}
		fmt.Fprintf(s.out, "FAIL %s %.1f s\n", e.Package, e.Elapsed)
		return
	}
	if n := s.ran[e.Package]; n > 0 {
		fmt.Fprintf(s.out, "ok   %s %.1f s, %d tests\n", e.Package, e.Elapsed, n)
	}
}

// unfinished is called when a package has ended early. The test that panicked counts as
// failed. If none did, all tests that were running count as failed. The others get no
// result.
func (s *stream) unfinished(pkg string) {
	var left []name
	guilty := map[string]bool{} // top-level tests
	for n, b := range s.output {
		if n.pkg == pkg && n.test != "" {
			left = append(left, n)
			if panicked(b.String()) {
				guilty[topLevel(n.test)], s.broke[pkg] = true, true
			}
		}
	}
	slices.SortFunc(left, func(a, b name) int { return strings.Compare(a.test, b.test) })
	for _, n := range left {
		if guilty[topLevel(n.test)] || !s.broke[pkg] && !s.paused[n] {
			s.output[n].WriteString("it did not end\n")
			s.testDone(n, "fail", 0)
		}
		delete(s.output, n)
	}
}

// close is called after the last event.
func (s *stream) close() {
	for n := range s.output {
		s.unfinished(n.pkg)
	}
}

// panicked reports whether a test has crashed its package. A timeout is a panic, too, but
// it is not the fault of one test.
func panicked(text string) bool { return panics.MatchString(text) && !hung.MatchString(text) }

var (
	panics = regexp.MustCompile(`(?m)^(panic|fatal error): `)
	hung   = regexp.MustCompile(`panic: test timed out`)
	ended  = regexp.MustCompile(`(?m)^(PASS|FAIL)$`) // the last thing that a test binary prints

	// frame matches the lines that go test prints around a test's own output.
	frame    = regexp.MustCompile(`^\s*(=== |--- )`)
	closing  = regexp.MustCompile(`(?m)^(PASS|FAIL|ok|exit status \d+)\b.*\n`) // what go test itself prints at the end of a package
	location = regexp.MustCompile(`^\s*[^\s:]+\.go:\d+: `)
)

// body returns what a test has printed, without the lines of go test.
func body(text string) []string {
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.TrimRight(line, "\n"); !frame.MatchString(line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// reason returns why a test was skipped.
func reason(text string) string {
	var parts []string
	for _, line := range body(text) {
		parts = append(parts, strings.TrimSpace(location.ReplaceAllString(line, "")))
	}
	if len(parts) == 0 {
		return "no reason given"
	}
	return strings.Join(parts, " ")
}

func indent(text string) string {
	var b strings.Builder
	for _, line := range body(text) {
		b.WriteString("    " + strings.TrimPrefix(line, "    ") + "\n")
	}
	return b.String()
}
