package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
)

// A result is the outcome of one test in one stage. The results file has one per line, as JSON.
type result struct {
	Stage   string `json:"stage"`
	Package string `json:"package"`
	Test    string `json:"test"`             // empty if the package failed outside its tests
	Result  string `json:"result"`           // pass, fail or skip
	Reason  string `json:"reason,omitempty"` // why the test was skipped

	// FirstAttempt is the output of the failed attempt, if the test passed only on retry.
	FirstAttempt string `json:"first,omitempty"`
	// Output is set only if the test failed.
	Output string `json:"output,omitempty"`

	Seconds float64 `json:"seconds,omitempty"`
}

func (r result) failed() bool { return r.Result == "fail" }

// fullName returns the package and the test, as they appear in the summary.
func (r result) fullName() string { return strings.TrimSpace(r.Package + " " + r.Test) }

// belongsTo reports whether r is a result of the given top-level test or of one of its subtests.
func (r result) belongsTo(test result) bool {
	return r.Package == test.Package && topLevel(r.Test) == test.Test
}

// topLevel strips the names of any subtests from a test's name.
func topLevel(test string) string {
	name, _, _ := strings.Cut(test, "/")
	return name
}

// checkResults returns an error if a test failed. If mustRun isn't nil, it also returns an error if a
// matching test was skipped or no test matches.
func checkResults(results []result, mustRun *regexp.Regexp) error {
	var failed, matched int
	var skipped []string
	for _, r := range results {
		if r.failed() {
			failed++
		}
		if mustRun != nil && r.Test != "" && mustRun.MatchString(r.Test) {
			matched++
			if r.Result == "skip" {
				skipped = append(skipped, r.fullName()+": "+r.Reason)
			}
		}
	}

	switch {
	case failed > 0:
		return fmt.Errorf("%d failed", failed)
	case len(skipped) > 0:
		return fmt.Errorf("skipped, but must run here:\n%s", strings.Join(skipped, "\n"))
	case mustRun != nil && matched == 0:
		return fmt.Errorf("no test matches %s, so nothing was checked", mustRun)
	}
	return nil
}

func appendResults(path string, results []result) error {
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("append results: %w", err)
	}

	encoder := json.NewEncoder(file)
	for _, r := range results {
		if err := encoder.Encode(r); err != nil {
			file.Close()
			return fmt.Errorf("append results to %s: %w", path, err)
		}
	}
	if err := file.Close(); err != nil {
		return fmt.Errorf("append results to %s: %w", path, err)
	}
	return nil
}

// readResults reads the results file. A missing file counts as empty.
func readResults(path string) ([]result, error) {
	file, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read results: %w", err)
	}
	defer file.Close()

	var results []result
	decoder := json.NewDecoder(file)
	for {
		var r result
		err := decoder.Decode(&r)
		if errors.Is(err, io.EOF) {
			return results, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read results in %s: %w", path, err)
		}
		results = append(results, r)
	}
}
