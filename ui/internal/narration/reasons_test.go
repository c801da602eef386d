package narration

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/story"
)

// A reason is the sentence that explains why the controller takes a step. These tests check that
// the tables of reasons are complete and up to date.

// A reasonChecker is an app.ScenarioReport that requires a reason for every controller event, and
// for every step that is part of a phase.
type reasonChecker struct {
	t *testing.T

	mu      sync.Mutex
	event   model.Event     // the event that the controller is handling
	checked int             // the number of events and steps so far
	missing map[string]bool // those that have no reason; each is reported once
}

func (*reasonChecker) Begin(script.Line)  {}
func (*reasonChecker) End(script.Outcome) {}

func (c *reasonChecker) Record(record history.Record) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if begin, ok := record.Step.(*model.Begin); ok {
		c.event = begin.Event.Event
		c.check(eventReason(c.event), fmt.Sprintf("the event %T", c.event))
		return
	}

	inEventQueue := record.AdminRequestID == 0 // some admin requests run outside it
	if story.InPhase(&record) && inEventQueue {
		c.check(reasonFor(&record, c.event), fmt.Sprintf("%T at %v", record.Step, record.CallStack))
	}
}

func (c *reasonChecker) check(reason, subject string) {
	c.checked++
	if reason == "" && !c.missing[subject] {
		c.missing[subject] = true
		c.t.Errorf("there is no reason for %s", subject)
	}
}

// strategiesScenario runs the elections that no built-in scenario does.
const strategiesScenario = `brokers 3
topic orders assignment 1,2,3
start:
 wait idle
 elect controlled-shutdown all
 elect reassign all
 wait idle
 reassign orders-0 to 2,3
 expect eventually leader orders-0 2
 wait idle
`

func TestEveryScenarioStepHasReason(t *testing.T) {
	t.Parallel()
	sources := map[string]string{"strategies": strategiesScenario}
	for _, name := range script.Names() {
		sources[name], _ = script.Text(name)
	}
	delete(sources, "production") // it only repeats the others on a large cluster

	for name, source := range sources {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario, err := script.Parse(name, source)
			if err != nil {
				t.Fatal(err)
			}
			options := app.LabOptions{
				Scenario: scenario,
				Cluster:  lab.Options{Seed: 1},
				Time:     app.TimeOptions{HistoryBytes: 1 << 20},
			}
			checker := &reasonChecker{t: t, missing: map[string]bool{}}

			const withSolution = true
			failed, err := app.PlayScenario(t.Context(), options, withSolution, checker)

			if err != nil {
				t.Fatalf("PlayScenario: %v", err)
			}
			if failed > 0 {
				t.Errorf("got %d failed expectations, want 0", failed)
			}
			if checker.checked == 0 {
				t.Error("the scenario produced no events or steps to check")
			}
		})
	}
}

// Reasons are looked up by the Kafka method that takes the step, so a misspelled method would never match.
func TestReasonsNameEngineMethods(t *testing.T) {
	data, err := os.ReadFile("../../../engine/methods.txt")
	if err != nil {
		t.Fatal(err)
	}
	engineMethods := strings.Fields(string(data))

	for method := range reasons {
		if !slices.Contains(engineMethods, method) {
			t.Errorf("there is a reason for %s, which engine/methods.txt doesn't list", method)
		}
	}
}

func TestEveryStrategyHasReason(t *testing.T) {
	for _, strategy := range model.Strategies {
		if strategyReasons[strategy] == "" {
			t.Errorf("there is no reason for the strategy %s", strategy)
		}
	}
}
