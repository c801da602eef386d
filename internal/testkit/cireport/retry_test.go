package main

import (
	"regexp"
	"strings"
	"testing"
)

// cireport retries a failed test only if its name begins with TestReal, because real servers can time out
// on a busy machine. This test runs it on a temporary package, m/busy, with the helpers in main_test.go.

// flakyPackage is the source of m/busy. Most of its tests fail only on their first run. It is indented,
// because .ci/run would otherwise take its functions for tests of this package.
const flakyPackage = `package busy

	import (
		"fmt"
		"os"
		"testing"
	)

	// isFirstRun leaves a file behind, by which it recognizes a retry.
	func isFirstRun(t *testing.T) bool {
		_, err := os.Stat(t.Name())
		os.WriteFile(t.Name(), nil, 0o644)
		return err != nil
	}

	func failOnce(t *testing.T) {
		if isFirstRun(t) {
			t.Fail()
		}
	}

	func TestFlaky(t *testing.T) { failOnce(t) }

	func TestRealRace(t *testing.T) {
		if isFirstRun(t) {
			fmt.Println("WARNING: DATA RACE")
			t.Fail()
		}
	}

	func TestRealSkips(t *testing.T) {
		failOnce(t)
		t.Skip("no more")
	}

	func TestRealWrong(t *testing.T) { t.Error("wrong") }

	func TestGood(t *testing.T) {}

	func TestRealSlow(t *testing.T) {
		if isFirstRun(t) {
			t.Error("too slow")
		}
	}

	func TestRealPanics(t *testing.T) {
		if isFirstRun(t) {
			go panic("no more")
			select {}
		}
	}

	func TestAfter(t *testing.T) {}

	func TestRealOther(t *testing.T) { failOnce(t) }

	func TestRealMore(t *testing.T) { failOnce(t) }
`

// The stages share one package, because compiling is slow. They also share the limit of three tests that
// may pass on retry, so their order matters.
func TestOnlyRealServerTestsAreRetried(t *testing.T) {
	resultsFile := enterModule(t, map[string]string{"busy/busy_test.go": flakyPackage})
	runStage := func(stage string, tests ...string) stageResult {
		pattern := "^(" + strings.Join(tests, "|") + ")$"
		return runTestStage(resultsFile, stage, "-p", "1", "-run", pattern, "./...")
	}

	// A test without real servers isn't retried.
	plain := runStage("plain", "TestFlaky")
	checkStageFailed(t, plain, "1 failed")

	// A data race isn't retried, and a retry that is skipped or fails doesn't count as passed.
	broken := runStage("broken", "TestRealRace", "TestRealSkips", "TestRealWrong")
	checkStageFailed(t, broken, "3 failed")

	// Two tests pass on retry. TestAfter runs although a panic has aborted its package.
	retried := runStage("retried", "TestGood", "TestRealSlow", "TestRealPanics", "TestAfter")
	checkStagePassed(t, retried)

	// Two more would exceed the limit, so neither is retried.
	late := runStage("late", "TestRealOther", "TestRealMore")
	checkStageFailed(t, late, "2 failed")

	checkSummary(t, elideStackTrace(mustSummarize(t, resultsFile)), `Passed only when repeated:
  m/busy TestRealPanics, in retried:
    panic: no more

    ...
  m/busy TestRealSlow, in retried:
    busy_test.go:42: too slow
Failed:
  m/busy TestFlaky, in plain:
    no output
  m/busy TestRealMore, in late:
    no output
  m/busy TestRealOther, in late:
    no output
  m/busy TestRealRace, in broken:
    WARNING: DATA RACE
  m/busy TestRealSkips, in broken:
    busy_test.go:33: no more
  m/busy TestRealWrong, in broken:
    busy_test.go:36: wrong
4 passed, 6 failed, 0 skipped
`)
}

// elideStackTrace replaces a panic's stack trace with "...". The trace runs up to cireport's remark on the
// aborted test, "it did not end".
func elideStackTrace(summary string) string {
	stackTrace := regexp.MustCompile(`(?s)    goroutine .*?    it did not end\n`)
	summary = stackTrace.ReplaceAllString(summary, "    ...\n")
	return strings.ReplaceAll(summary, "    \n", "\n") // unindent blank lines
}
