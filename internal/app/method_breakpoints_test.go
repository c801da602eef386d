package app_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// stackCalls collects the calls in the stacks of a scenario.
type stackCalls map[string]bool

func (stackCalls) Begin(script.Line) {}

func (stackCalls) End(script.Outcome) {}

func (calls stackCalls) Record(r model.Record) {
	if r.Origin == nil {
		return
	}
	for _, call := range *r.Origin {
		calls[call] = true
	}
}

func TestMethodBreakpointsFireInShippedScenarios(t *testing.T) {
	t.Parallel()
	for _, name := range rounds.Sample(script.Names(), 4) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := script.Shipped(name)
			if err != nil {
				t.Fatal(err)
			}
			const never = 1 << 30 // hits are counted, but do not disturb the scenario
			breakpoints := &debugger.Breakpoints{}
			for _, call := range breakpoints.Methods() {
				if err := breakpoints.Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: "method=" + call, Count: never}}); err != nil {
					t.Fatal(err)
				}
			}
			opt := seeded(s, 1)
			opt.Time = app.TimeOptions{HistoryBytes: 1 << 20, Breakpoints: breakpoints}
			calls := stackCalls{}
			if failed, err := app.PlayScenario(t.Context(), opt, true, calls); err != nil || failed > 0 || len(calls) == 0 {
				t.Fatalf("%d expectations failed, %d calls, %v", failed, len(calls), err)
			}
			var fired []string
			for _, b := range breakpoints.List() {
				if b.Hits > 0 {
					fired = append(fired, strings.TrimPrefix(b.When, "method="))
				}
			}
			for call := range calls {
				if !slices.Contains(fired, call) {
					t.Errorf("no breakpoint has fired at %s", call)
				}
			}
		})
	}
}
