package triage_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/logs/triage"
)

// These tests check that each problem in kstate's table of known problems ends in the right way: at once,
// by silence, by a certain line, or by a restart. A triage.KindCase (see export_test.go) gives a line that
// reports one kind of problem, and says which of those ways apply. The numbers given to lineAt are
// seconds, and idleLine shows that the broker is still running (see helpers_test.go).

// logReporting returns the log of a broker that reports a problem twice, the last time at second 50.
func logReporting(kind triage.KindCase) string {
	return lineAt(0, brokerStarted) + lineAt(10, kind.Line) + lineAt(50, kind.Line)
}

// lastingKinds returns the kinds of problem that are not one-off events.
func lastingKinds() []triage.KindCase {
	return slices.DeleteFunc(triage.KindCases(), func(kind triage.KindCase) bool { return kind.EndsAtOnce })
}

// kindsEndedOnlyByRestart returns the lasting kinds that neither silence nor a line ends.
func kindsEndedOnlyByRestart() []triage.KindCase {
	hasOtherEnd := func(kind triage.KindCase) bool { return kind.EndsBySilence || kind.EndLine != "" }
	return slices.DeleteFunc(lastingKinds(), hasOtherEnd)
}

// isFatal reports whether kstate concludes from a problem that the broker has exited.
func isFatal(kind triage.KindCase) bool {
	return strings.Contains(summaryOf(logReporting(kind)), "stopped by an error")
}

func TestOnlyOneOffProblemIsOverAtOnce(t *testing.T) {
	for _, kind := range triage.KindCases() {
		t.Run(kind.Title, func(t *testing.T) {
			summary := summaryOf(logReporting(kind))

			if kind.EndsAtOnce {
				checkProblemIsOver(t, summary)
			} else {
				checkProblemIsCurrent(t, summary)
			}
		})
	}
}

// If Kafka repeats a line for as long as a problem lasts, its absence shows that the problem is over.
func TestSilenceEndsOnlyProblemThatKafkaRepeats(t *testing.T) {
	for _, kind := range lastingKinds() {
		if isFatal(kind) {
			continue // the broker can't log an idle line afterwards
		}
		t.Run(kind.Title, func(t *testing.T) {
			anHourLater := summaryOf(logReporting(kind) + lineAt(3600, idleLine))

			if kind.EndsBySilence {
				checkProblemIsOver(t, anHourLater)
			} else {
				checkProblemIsCurrent(t, anHourLater)
			}
		})
	}
}

func TestEndLineEndsProblem(t *testing.T) {
	for _, kind := range lastingKinds() {
		if kind.EndLine == "" {
			continue // no line ends this kind
		}
		t.Run(kind.Title, func(t *testing.T) {
			log := logReporting(kind) + lineAt(51, "INFO "+kind.EndLine)
			// Let some time pass without a relapse, unless that alone would end the problem.
			if !kind.EndsBySilence {
				log += lineAt(200, idleLine)
			}

			checkProblemIsOver(t, summaryOf(log))
		})
	}
}

// A problem that neither silence nor a line ends is over once the broker has restarted.
func TestEachKindOfProblemHasAnEnd(t *testing.T) {
	restart := lineAt(200, "INFO starting") + lineAt(201, brokerStarted) + lineAt(300, idleLine)
	for _, kind := range kindsEndedOnlyByRestart() {
		t.Run(kind.Title, func(t *testing.T) {
			checkProblemIsOver(t, summaryOf(logReporting(kind)+restart))
		})
	}
}

// If only a restart ends a problem and the broker is still running, the user must be told so.
func TestNextStepMentionsRequiredRestart(t *testing.T) {
	for _, kind := range kindsEndedOnlyByRestart() {
		if isFatal(kind) {
			continue // the broker has already stopped
		}
		if !strings.Contains(kind.NextStep, "start") {
			t.Errorf("%s: next step = %q, want it to mention a start", kind.Title, kind.NextStep)
		}
	}
}

// listsCurrentProblem reports whether a summary has a section for problems that aren't over.
func listsCurrentProblem(summary string) bool {
	return strings.Contains(summary, "To act on:") || strings.Contains(summary, "Not known to be over")
}

func checkProblemIsCurrent(t *testing.T, summary string) {
	t.Helper()
	if !listsCurrentProblem(summary) {
		t.Errorf("got no current problem, want one:%s", summary)
	}
}

func checkProblemIsOver(t *testing.T, summary string) {
	t.Helper()
	if listsCurrentProblem(summary) {
		t.Errorf("got a current problem, want it to be over:%s", summary)
	}
}
