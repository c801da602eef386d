package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// result is one line of the results file: the result of one test in one stage. Test is
// empty if a package has failed outside its tests.
type result struct {
	Stage   string `json:"stage"`
	Package string `json:"package"`
	Test    string `json:"test"`
	Result  string `json:"result"` // pass, fail, skip
	Reason  string `json:"reason,omitempty"`
	First   string `json:"first,omitempty"`  // the output of the first attempt, if the test passed only when repeated
	Output  string `json:"output,omitempty"` // only of failed tests

	Seconds float64 `json:"seconds,omitempty"`
}

func (r result) failed() bool { return r.Result == "fail" }

// key is the name of the test in the summary.
func (r result) key() string { return strings.TrimSpace(r.Package + " " + r.Test) }

// of reports whether r is the result of the top-level test t or of one of its subtests.
func (r result) of(t result) bool { return r.Package == t.Package && top(r.Test) == t.Test }

// top returns the name of the top-level test.
func top(test string) string {
	test, _, _ = strings.Cut(test, "/")
	return test
}

// verdict returns an error if the stage must fail.
func verdict(results []result, mustRun *regexp.Regexp) error {
	failed, matched := 0, 0
	var skipped []string
	for _, r := range results {
		if r.failed() {
			failed++
		}
		if mustRun != nil && r.Test != "" && mustRun.MatchString(r.Test) {
			matched++
			if r.Result == "skip" {
				skipped = append(skipped, r.key()+": "+r.Reason)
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

func appendResults(file string, rs []result) error {
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("append results: %w", err)
	}
	enc := json.NewEncoder(f)
	for _, r := range rs {
		if err := enc.Encode(r); err != nil {
			f.Close()
			return fmt.Errorf("append results to %s: %w", file, err)
		}
	}
	if err := f.Close(); err != nil {
		return fmt.Errorf("append results to %s: %w", file, err)
	}
	return nil
}

// readResults reads the results file. If there is none, it returns no results.
func readResults(file string) ([]result, error) {
	f, err := os.Open(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read results: %w", err)
	}
	defer f.Close()
	var rs []result
	for dec := json.NewDecoder(f); ; {
		var r result
		if err := dec.Decode(&r); errors.Is(err, io.EOF) {
			return rs, nil
		} else if err != nil {
			return nil, fmt.Errorf("read results in %s: %w", file, err)
		}
		rs = append(rs, r)
	}
}

const noOutput = "    no output\n"

// ending returns the last lines of the output of a failed test.
func ending(output string) string {
	const most = 40
	lines := strings.SplitAfter(strings.TrimRight(cmp.Or(output, noOutput), "\n"), "\n")
	if len(lines) > most {
		lines = append([]string{fmt.Sprintf("    (%d lines more)\n", len(lines)-most)}, lines[len(lines)-most:]...)
	}
	return strings.Join(lines, "") + "\n"
}

// slowest lists the tests that took longest, if they took a second or more. A test
// stands for its subtests.
func slowest(results []result) string {
	const maxListed = 20
	var tests []result
	index := map[[2]string]int{} // by stage and test
	for _, r := range results {
		r.Test = top(r.Test)
		key := [2]string{r.Stage, r.key()}
		if i, ok := index[key]; ok { // go test does not count parallel subtests as their parent's time
			tests[i].Seconds = max(tests[i].Seconds, r.Seconds)
		} else {
			index[key], tests = len(tests), append(tests, r)
		}
	}
	tests = slices.DeleteFunc(tests, func(r result) bool { return r.Seconds < 1 })
	slices.SortStableFunc(tests, func(a, b result) int { return cmp.Compare(b.Seconds, a.Seconds) })
	var list strings.Builder
	for _, r := range tests[:min(len(tests), maxListed)] {
		fmt.Fprintf(&list, "  %6.1f s  %s, in %s\n", r.Seconds, r.key(), r.Stage)
	}
	return list.String()
}

func summarize(file string, out io.Writer) error {
	rs, err := readResults(file)
	if err != nil {
		return err
	}
	tests := map[string][]result{}
	for _, r := range rs {
		tests[r.key()] = append(tests[r.key()], r)
	}
	passed, failed, skipped := 0, 0, 0
	var skips, repeated, failures strings.Builder
	for _, key := range slices.Sorted(maps.Keys(tests)) {
		stages := map[string][]string{} // by result
		reasons := map[string][]string{}
		for _, r := range tests[key] {
			stages[r.Result] = append(stages[r.Result], r.Stage)
			if r.Result == "skip" {
				reasons[r.Reason] = append(reasons[r.Reason], r.Stage)
			}
			if r.First != "" {
				fmt.Fprintf(&repeated, "  %s, in %s:\n%s", key, r.Stage, r.First)
			}
			if r.failed() {
				fmt.Fprintf(&failures, "  %s, in %s:\n%s", key, r.Stage, ending(r.Output))
			}
		}
		ran := slices.Concat(stages["pass"], stages["fail"])
		switch {
		case len(stages["fail"]) > 0:
			failed++
		case len(ran) > 0:
			passed++
		default:
			skipped++
		}
		for _, why := range slices.Sorted(maps.Keys(reasons)) {
			fmt.Fprintf(&skips, "  %s, in %s: %s", key, strings.Join(reasons[why], ", "), why)
			if len(ran) > 0 {
				fmt.Fprintf(&skips, " (it ran in %s)", strings.Join(ran, ", "))
			}
			skips.WriteByte('\n')
		}
	}
	for _, part := range []struct{ title, text string }{{"Slowest", slowest(rs)}, {"Skipped", skips.String()}, {"Passed only when repeated", repeated.String()}, {"Failed", failures.String()}} {
		if part.text != "" {
			fmt.Fprintf(out, "%s:\n%s", part.title, part.text)
		}
	}
	fmt.Fprintf(out, "%d passed, %d failed, %d skipped\n", passed, failed, skipped)
	return nil
}
