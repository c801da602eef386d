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
	maxRetriedTests = 3 // how many tests, across all stages, may pass only on retry
	maxResumptions  = 3 // how often an aborted package is resumed before its remaining tests are given up
)

// A runner runs one stage of CI, which is one go test command.
type runner struct {
	out         io.Writer
	stage       string
	resultsFile string
	command     []string

	// These are nil unless their flags are given.
	show    *regexp.Regexp
	mustRun *regexp.Regexp
}

// runStage runs the command, resumes any aborted packages and retries eligible failures. It appends
// the results to the results file, and returns an error if the stage has failed.
func (r *runner) runStage() error {
	if len(r.command) < 2 || r.command[0] != "go" || r.command[1] != "test" {
		return fmt.Errorf("run %q: only a `go test` command can be reported on", r.command)
	}

	firstRun, runErr := r.goTest(r.command)
	results := firstRun.results
	for _, pkg := range firstRun.aborted {
		remaining, err := r.resumePackage(pkg, results)
		results = append(results, remaining...)
		runErr = errors.Join(runErr, err)
	}

	earlierStages, err := readResults(r.resultsFile)
	if err != nil {
		return err
	}
	results = r.retryFailures(results, earlierStages)

	if err := appendResults(r.resultsFile, results); err != nil {
		return err
	}
	return errors.Join(runErr, checkResults(results, r.mustRun))
}

// goTest runs a go test command with -json. Failed tests are reported in the stream's results, so it
// returns an error only if the command fails for some other reason. The stream is never nil.
func (r *runner) goTest(command []string) (*stream, error) {
	s := newStream(r.out, r.stage, r.show)

	command = slices.Concat(command[:2], []string{"-json"}, command[2:])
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

// commandFor returns the stage's command for one package, with -run or -skip set to the given tests.
// It appends the flag, because go test uses the last value if a flag is repeated.
func (r *runner) commandFor(pkg, flag string, tests ...string) []string {
	isPackagePath := func(arg string) bool { return strings.HasPrefix(arg, ".") }
	command := slices.DeleteFunc(slices.Clone(r.command), isPackagePath)
	return append(command, "-count=1", flag, "^("+strings.Join(tests, "|")+")$", pkg)
}

// resumePackage runs the tests of an aborted package that have no result yet, and returns their results.
func (r *runner) resumePackage(pkg string, finished []result) ([]result, error) {
	var results []result
	for range maxResumptions {
		fmt.Fprintf(r.out, "%s ended before its time: now the tests that were still to come\n", pkg)
		skip := topLevelTests(pkg, slices.Concat(finished, results))
		s, err := r.goTest(r.commandFor(pkg, "-skip", skip...))
		results = append(results, s.results...)
		if err != nil || len(s.aborted) == 0 {
			return results, err
		}
	}
	return results, fmt.Errorf("%s ended before its time again and again: not all of its tests have run", pkg)
}

// topLevelTests returns the names of a package's top-level tests that appear in the results.
func topLevelTests(pkg string, results []result) []string {
	var names []string
	for _, res := range results {
		name := topLevel(res.Test)
		if res.Package == pkg && name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// retryFailures runs each eligible failed test again on its own, and replaces its results if it then
// passes. It retries nothing if that could bring the total of retried tests above maxRetriedTests.
func (r *runner) retryFailures(results, earlierStages []result) []result {
	retried := map[string]bool{} // the tests that count toward the limit
	for _, res := range earlierStages {
		if res.FirstAttempt != "" {
			retried[res.fullName()] = true
		}
	}
	var toRetry []result
	for _, res := range results {
		if shouldRetry(res, results) {
			toRetry = append(toRetry, res)
			retried[res.fullName()] = true
		}
	}
	if len(toRetry) > 0 && len(retried) > maxRetriedTests {
		fmt.Fprintf(r.out, "%d tests have failed at first; with more than %d, none is run again\n", len(retried), maxRetriedTests)
		return results
	}

	for _, failure := range toRetry {
		secondAttempt, passed := r.retry(failure, combinedOutput(failure, results))
		if passed {
			results = slices.DeleteFunc(results, func(res result) bool { return res.belongsTo(failure) })
			results = append(results, secondAttempt...)
		}
	}
	return results
}

var dataRace = regexp.MustCompile(`WARNING: DATA RACE|race detected|fatal error: concurrent map`)

// shouldRetry reports whether res is a failed top-level test that uses real servers, and has found no
// data race. Real servers can time out on a busy machine. No other test depends on a clock, so one
// that fails only sometimes has found a race.
func shouldRetry(res result, all []result) bool {
	usesRealServers := strings.HasPrefix(res.Test, "TestReal")
	isTopLevel := res.Test == topLevel(res.Test)
	return res.failed() && usesRealServers && isTopLevel && !dataRace.MatchString(combinedOutput(res, all))
}

// combinedOutput returns the output of a failed top-level test and its subtests.
func combinedOutput(test result, all []result) string {
	output := ""
	for _, res := range all {
		if res.belongsTo(test) {
			output += res.Output
		}
	}
	return cmp.Or(output, noOutput)
}

// retry runs a failed test on its own. If it passes, retry returns the new results of the test and
// its subtests, with the output of the first attempt attached.
func (r *runner) retry(failure result, firstAttempt string) (results []result, passed bool) {
	fmt.Fprintf(r.out, "again, by itself: %s\n", failure.fullName())
	s, err := r.goTest(r.commandFor(failure.Package, "-run", failure.Test))
	if err != nil || slices.ContainsFunc(s.results, result.failed) {
		return nil, false
	}

	for i, res := range s.results {
		if res.Test == failure.Test && res.Result == "pass" {
			s.results[i].FirstAttempt = firstAttempt
			return s.results, true
		}
	}
	return nil, false // the test was skipped or didn't run
}
