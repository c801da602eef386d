package engine_test

import "testing"

// A lab (see cases_lab_test.go) fails the test as soon as a case doesn't go as recorded. That is to be expected
// after an injected failure, so cases_sweep_test.go uses a lenient lab, and asks only whether it got stuck.

// newLenientLab returns a lab that ignores errors. A fatal one ends the function passed to findEndlessLoop.
func newLenientLab(t *testing.T) *lab { return newLab(lenientReporter{t}) }

type lenientReporter struct{ *testing.T }

// runAborted is the value with which Fatalf panics, since Fatalf must not return.
type runAborted struct{}

func (lenientReporter) Errorf(string, ...any) {}
func (lenientReporter) Fatalf(string, ...any) { panic(runAborted{}) }

// findEndlessLoop calls run on a lenient lab. If the cluster never became idle, it describes the loop.
func (l *lab) findEndlessLoop(run func()) (description string, found bool) {
	l.endlessLoop = "" // forget the loop of an earlier call
	runUntilAborted(run)
	return l.endlessLoop, l.endlessLoop != ""
}

func runUntilAborted(run func()) {
	defer func() {
		if value := recover(); value != nil && value != (runAborted{}) {
			panic(value)
		}
	}()
	run()
}
