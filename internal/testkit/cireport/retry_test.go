package main

import (
	"regexp"
	"strings"
	"testing"
)

// cireport retries a failed test only if its name begins with TestReal, because real servers can time out
// on a busy machine. These tests run it on a temporary package, m/busy, with the helpers in main_test.go.
// The sources are indented, because .ci/run would otherwise take their functions for tests of this package.

// enterFlakyModule creates the package m/busy with the given source as busy_test.go, and returns a path for
// the results file. The source can call isFirstRun, to fail only until it is retried.
func enterFlakyModule(t *testing.T, source string) (resultsFile string) {
	return enterModule(t, map[string]string{
		"busy/busy_test.go": source,
		"busy/first_run_test.go": `package busy

			import (
				"os"
				"testing"
			)

			func isFirstRun(t *testing.T) bool {
				marker := t.Name()
				_, err := os.Stat(marker)
				os.WriteFile(marker, nil, 0o644)
				return err != nil
			}`,
	})
}

func TestOnlyRealServerTestsAreRetried(t *testing.T) {
	resultsFile := enterFlakyModule(t, `package busy

		import "testing"

		func TestRealSlow(t *testing.T) {
			if isFirstRun(t) {
				t.Error("too slow")
			}
		}

		func TestFlaky(t *testing.T) {
			if isFirstRun(t) {
				t.Fail()
			}
		}

		func TestGood(t *testing.T) {}`)

	stage := runTestStage(resultsFile, "all", "./...")

	checkStageFailed(t, stage, "1 failed")
	checkSummary(t, mustSummarize(t, resultsFile), `Passed only when repeated:
  m/busy TestRealSlow, in all:
    busy_test.go:7: too slow
Failed:
  m/busy TestFlaky, in all:
    no output
2 passed, 1 failed, 0 skipped
`)
}

func TestDataRaceIsNotRetried(t *testing.T) {
	resultsFile := enterFlakyModule(t, `package busy

		import (
			"fmt"
			"testing"
		)

		func TestRealRace(t *testing.T) {
			if isFirstRun(t) {
				fmt.Println("WARNING: DATA RACE")
				t.Fail()
			}
		}`)

	stage := runTestStage(resultsFile, "all", "./...")

	checkStageFailed(t, stage, "1 failed")
	checkSummary(t, mustSummarize(t, resultsFile), `Failed:
  m/busy TestRealRace, in all:
    WARNING: DATA RACE
0 passed, 1 failed, 0 skipped
`)
}

func TestRetryThatSkipsOrFailsCountsAsFailure(t *testing.T) {
	resultsFile := enterFlakyModule(t, `package busy

		import "testing"

		func TestRealSkips(t *testing.T) {
			if isFirstRun(t) {
				t.Fail()
			}
			t.Skip("no more")
		}

		func TestRealWrong(t *testing.T) {
			t.Error("wrong")
		}`)

	stage := runTestStage(resultsFile, "all", "./...")

	checkStageFailed(t, stage, "2 failed")
	checkSummary(t, mustSummarize(t, resultsFile), `Failed:
  m/busy TestRealSkips, in all:
    busy_test.go:9: no more
  m/busy TestRealWrong, in all:
    busy_test.go:13: wrong
0 passed, 2 failed, 0 skipped
`)
}

// A panic aborts its package. The test that panicked is retried, and TestAfter must still run.
func TestPanicIsRetriedAndPackageIsResumed(t *testing.T) {
	resultsFile := enterFlakyModule(t, `package busy

		import "testing"

		func TestRealPanics(t *testing.T) {
			if isFirstRun(t) {
				go panic("no more")
				select {}
			}
		}

		func TestAfter(t *testing.T) {}`)

	stage := runTestStage(resultsFile, "all", "./...")

	checkStagePassed(t, stage)
	checkSummary(t, elideStackTrace(mustSummarize(t, resultsFile)), `Passed only when repeated:
  m/busy TestRealPanics, in all:
    panic: no more

    ...
2 passed, 0 failed, 0 skipped
`)
}

// elideStackTrace replaces a panic's stack trace with "...". The trace runs up to cireport's remark on the
// aborted test, "it did not end".
func elideStackTrace(summary string) string {
	stackTrace := regexp.MustCompile(`(?s)    goroutine .*?    it did not end\n`)
	summary = stackTrace.ReplaceAllString(summary, "    ...\n")
	return strings.ReplaceAll(summary, "    \n", "\n") // unindent blank lines
}

func TestAtMostThreeTestsPassOnRetryAcrossStages(t *testing.T) {
	resultsFile := enterFlakyModule(t, `package busy

		import "testing"

		func failOnce(t *testing.T) {
			if isFirstRun(t) {
				t.Fail()
			}
		}

		func TestRealBrokenA(t *testing.T) { t.Fail() }
		func TestRealBrokenB(t *testing.T) { t.Fail() }
		func TestRealEarlyA(t *testing.T)  { failOnce(t) }
		func TestRealEarlyB(t *testing.T)  { failOnce(t) }
		func TestRealLateA(t *testing.T)   { failOnce(t) }
		func TestRealLateB(t *testing.T)   { failOnce(t) }`)

	// Retries that fail don't count toward the limit.
	broken := runTestStage(resultsFile, "broken", "-run", "Broken", "./...")
	checkStageFailed(t, broken, "2 failed")

	// Two tests pass on retry.
	early := runTestStage(resultsFile, "early", "-run", "Early", "./...")
	checkStagePassed(t, early)

	// Two more would exceed the limit, so neither is retried.
	late := runTestStage(resultsFile, "late", "-run", "Late", "./...")
	checkStageFailed(t, late, "2 failed")

	checkSummary(t, mustSummarize(t, resultsFile), `Passed only when repeated:
  m/busy TestRealEarlyA, in early:
    no output
  m/busy TestRealEarlyB, in early:
    no output
Failed:
  m/busy TestRealBrokenA, in broken:
    no output
  m/busy TestRealBrokenB, in broken:
    no output
  m/busy TestRealLateA, in late:
    no output
  m/busy TestRealLateB, in late:
    no output
2 passed, 4 failed, 0 skipped
`)
}
