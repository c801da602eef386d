package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

const (
	maxRepeated = 3 // how many tests, in all stages together, may fail at first and pass when repeated
	maxCrashes  = 3 // of one package, before its remaining tests are given up
)

// mayRepeat is true for the tests with real servers, whose timeouts can expire on a busy machine.
// No other test depends on a clock, so one that fails only sometimes has found a race.
func mayRepeat(test string) bool { return strings.HasPrefix(test, "TestReal") }

// runner runs one stage.
type runner struct {
	out     io.Writer
	stage   string
	results string // the name of the results file
	show    *regexp.Regexp
	mustRun *regexp.Regexp
	command []string
}

// test runs the command. Then it runs the tests that a crashed package did not get to,
// and repeats the failed ones that use real servers.
func (r *runner) test() error {
	if len(r.command) < 2 || r.command[0] != "go" || r.command[1] != "test" {
		return fmt.Errorf("run %q: only a `go test` command can be reported on", r.command)
	}
	s, err := r.goTest(r.command)
	results := s.results
	for _, pkg := range s.died {
		more, restErr := r.rest(pkg, results)
		results, err = append(results, more...), errors.Join(err, restErr)
	}
	before, readErr := readResults(r.results)
	if readErr != nil {
		return readErr
	}
	results = r.repeat(results, before)
	if appendErr := appendResults(r.results, results); appendErr != nil {
		return appendErr
	}
	return errors.Join(err, verdict(results, r.mustRun))
}

// goTest runs one command. It returns an error if the command fails although none of its
// tests has failed.
func (r *runner) goTest(command []string) (*stream, error) {
	s := &stream{out: r.out, stage: r.stage, show: r.show}
	command = slices.Insert(slices.Clone(command), 2, "-json")
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return s, fmt.Errorf("run %q: %w", command, err)
	}
	readErr := s.read(events)
	waitErr := cmd.Wait()
	s.close()
	if readErr != nil {
		return s, fmt.Errorf("read the output of %q: %w", command, readErr)
	}
	if waitErr != nil && !slices.ContainsFunc(s.results, result.failed) {
		return s, fmt.Errorf("%q: %w", command, waitErr)
	}
	return s, nil
}

// only returns the command for some tests of one package. It appends its flags, because
// go test uses the last one if a flag is repeated.
func (r *runner) only(pkg, flag string, tests ...string) []string {
	command := slices.DeleteFunc(slices.Clone(r.command), func(arg string) bool { return strings.HasPrefix(arg, ".") })
	return append(command, "-count=1", flag, "^("+strings.Join(tests, "|")+")$", pkg)
}

// rest runs the tests that a package had not run yet when it crashed.
func (r *runner) rest(pkg string, done []result) (more []result, err error) {
	for deaths := 1; ; deaths++ {
		var tests []string
		for _, d := range slices.Concat(done, more) {
			if d.Package == pkg && d.Test != "" && !slices.Contains(tests, top(d.Test)) {
				tests = append(tests, top(d.Test))
			}
		}
		fmt.Fprintf(r.out, "%s ended before its time: now the tests that were still to come\n", pkg)
		s, err := r.goTest(r.only(pkg, "-skip", tests...))
		more = append(more, s.results...)
		switch {
		case err != nil || len(s.died) == 0:
			return more, err
		case deaths == maxCrashes:
			return more, fmt.Errorf("%s ended before its time again and again: not all of its tests have run", pkg)
		}
	}
}

// repeat runs each failed test with real servers again on its own. before is the results of earlier stages.
func (r *runner) repeat(results, before []result) []result {
	excused := map[string]bool{}
	for _, b := range before {
		if b.First != "" {
			excused[b.key()] = true
		}
	}
	var failed []result // one entry per test, including its subtests
	for _, f := range results {
		if f.failed() && mayRepeat(f.Test) && f.Test == top(f.Test) && !race.MatchString(said(results, f)) {
			failed, excused[f.key()] = append(failed, f), true
		}
	}
	if len(excused) > maxRepeated && len(failed) > 0 {
		fmt.Fprintf(r.out, "%d tests have failed at first; with more than %d, none is run again\n", len(excused), maxRepeated)
		return results
	}
	for _, f := range failed {
		if again := r.alone(f); again != nil {
			again[slices.IndexFunc(again, func(a result) bool { return a.Test == f.Test })].First = said(results, f)
			results = append(slices.DeleteFunc(results, func(o result) bool { return o.of(f) }), again...)
		}
	}
	return results
}

// said returns the output of a failed test and its subtests.
func said(results []result, test result) string {
	text := ""
	for _, r := range results {
		if r.of(test) {
			text += r.Output
		}
	}
	return cmp.Or(text, noOutput)
}

// alone runs a test on its own. It returns nil if the test still fails.
func (r *runner) alone(f result) []result {
	fmt.Fprintf(r.out, "again, by itself: %s\n", f.key())
	s, err := r.goTest(r.only(f.Package, "-run", f.Test))
	passed := slices.ContainsFunc(s.results, func(a result) bool { return a.Test == f.Test && a.Result == "pass" })
	if err != nil || !passed || slices.ContainsFunc(s.results, result.failed) {
		return nil
	}
	return s.results
}
