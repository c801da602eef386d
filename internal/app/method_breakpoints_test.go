package app_test

import (
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/rounds"
	"kstate/model/command"
	"kstate/model/history"
)

// The history records a stack of Kafka method names with the controller's steps. Whenever a method
// appears in such a stack, a breakpoint on that method must have been hit.
func TestMethodBreakpointsFireInShippedScenarios(t *testing.T) {
	t.Parallel()
	for _, name := range rounds.Sample(script.Names(), 4) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario, err := script.Shipped(name)
			must(t, err)
			breakpoints := countingBreakpoints(t)
			opt := scenarioOptions(scenario, 1)
			opt.Time = app.TimeOptions{HistoryBytes: 1 << 20, Breakpoints: breakpoints}

			called := methodRecorder{}
			failed, err := app.PlayScenario(t.Context(), opt, withSolution, called)
			must(t, err)
			mustEqual(t, "failed expectations", failed, 0)
			if len(called) == 0 {
				t.Fatal("the history has no stacks")
			}

			wasHit := map[string]bool{}
			for _, breakpoint := range breakpoints.List() {
				wasHit[strings.TrimPrefix(breakpoint.When, "method=")] = breakpoint.Hits > 0
			}
			for method := range called {
				if !wasHit[method] {
					t.Errorf("%s was called, but no breakpoint on it was hit", method)
				}
			}
		})
	}
}

// countingBreakpoints sets a breakpoint on every method. They count their hits, but would pause the
// controller only at a count that is never reached.
func countingBreakpoints(t *testing.T) *debugger.Breakpoints {
	breakpoints := &debugger.Breakpoints{}
	for _, method := range breakpoints.Methods() {
		breakpoint := command.Breakpoint{When: "method=" + method, Count: 1 << 30}
		must(t, breakpoints.Set(command.SetBreakpoint{Breakpoint: breakpoint}))
	}
	return breakpoints
}

// A methodRecorder is an app.ScenarioReport that collects the methods in the records' stacks.
type methodRecorder map[string]bool

func (methodRecorder) Begin(script.Line)  {}
func (methodRecorder) End(script.Outcome) {}

func (m methodRecorder) Record(record history.Record) {
	if record.CallStack == nil {
		return
	}
	for _, method := range *record.CallStack {
		m[method] = true
	}
}
