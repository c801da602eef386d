package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// summarize prints the summary of all stages in the results file.
func summarize(resultsFile string, out io.Writer) error {
	results, err := readResults(resultsFile)
	if err != nil {
		return err
	}

	resultsByTest := map[string][]result{}
	for _, r := range results {
		resultsByTest[r.fullName()] = append(resultsByTest[r.fullName()], r)
	}
	var s summary
	for _, test := range slices.Sorted(maps.Keys(resultsByTest)) {
		s.addTest(test, resultsByTest[test])
	}

	printSection(out, "Slowest", listSlowest(results))
	printSection(out, "Skipped", s.skips.String())
	printSection(out, "Passed only when repeated", s.retries.String())
	printSection(out, "Failed", s.failures.String())
	fmt.Fprintf(out, "%d passed, %d failed, %d skipped\n", s.passed, s.failed, s.skipped)
	return nil
}

func printSection(out io.Writer, title, text string) {
	if text != "" {
		fmt.Fprintf(out, "%s:\n%s", title, text)
	}
}

// A summary accumulates the totals and the text of the sections.
type summary struct {
	passed, failed, skipped  int
	skips, retries, failures strings.Builder
}

// addTest adds one test, given its results in all stages.
func (s *summary) addTest(test string, results []result) {
	var passedIn, failedIn []string
	skippedIn := map[string][]string{} // the stages, by reason
	for _, r := range results {
		switch r.Result {
		case "pass":
			passedIn = append(passedIn, r.Stage)
		case "fail":
			failedIn = append(failedIn, r.Stage)
			fmt.Fprintf(&s.failures, "  %s, in %s:\n%s", test, r.Stage, lastLines(r.Output))
		case "skip":
			skippedIn[r.Reason] = append(skippedIn[r.Reason], r.Stage)
		}
		if r.FirstAttempt != "" {
			fmt.Fprintf(&s.retries, "  %s, in %s:\n%s", test, r.Stage, r.FirstAttempt)
		}
	}

	switch {
	case len(failedIn) > 0:
		s.failed++
	case len(passedIn) > 0:
		s.passed++
	default:
		s.skipped++
	}

	ranIn := slices.Concat(passedIn, failedIn)
	for _, reason := range slices.Sorted(maps.Keys(skippedIn)) {
		fmt.Fprintf(&s.skips, "  %s, in %s: %s", test, strings.Join(skippedIn[reason], ", "), reason)
		if len(ranIn) > 0 {
			fmt.Fprintf(&s.skips, " (it ran in %s)", strings.Join(ranIn, ", "))
		}
		s.skips.WriteByte('\n')
	}
}

// noOutput stands in for the output of a test that failed silently.
const noOutput = "    no output\n"

// lastLines shortens the output of a failed test to its last lines.
func lastLines(output string) string {
	const maxLines = 40
	output = strings.TrimRight(cmp.Or(output, noOutput), "\n")
	lines := strings.Split(output, "\n")
	omitted := len(lines) - maxLines
	if omitted <= 0 {
		return output + "\n"
	}
	return fmt.Sprintf("    (%d lines more)\n%s\n", omitted, strings.Join(lines[omitted:], "\n"))
}

// listSlowest lists the slowest top-level tests, of those that took at least a second.
func listSlowest(results []result) string {
	const maxListed = 20

	// Give each top-level test the longest time among its own and those of its subtests, because
	// go test doesn't include parallel subtests in their parent's time.
	type stageAndTest struct{ stage, test string }
	var tests []result
	indexOf := map[stageAndTest]int{}
	for _, r := range results {
		r.Test = topLevel(r.Test)
		key := stageAndTest{r.Stage, r.fullName()}
		if i, found := indexOf[key]; found {
			tests[i].Seconds = max(tests[i].Seconds, r.Seconds)
		} else {
			indexOf[key] = len(tests)
			tests = append(tests, r)
		}
	}

	tests = slices.DeleteFunc(tests, func(r result) bool { return r.Seconds < 1 })
	slices.SortStableFunc(tests, func(a, b result) int { return cmp.Compare(b.Seconds, a.Seconds) })

	var list strings.Builder
	for _, r := range tests[:min(len(tests), maxListed)] {
		fmt.Fprintf(&list, "  %6.1f s  %s, in %s\n", r.Seconds, r.fullName(), r.Stage)
	}
	return list.String()
}
