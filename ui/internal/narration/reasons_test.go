package narration

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/ui/internal/story"
)

// A reasonChecker requires a reason for every event of a scenario, and for every step that is part of a phase.
type reasonChecker struct {
	t *testing.T

	mu    sync.Mutex
	event model.Event
	given map[string]bool // the reasons, and the steps that lacked one
}

func (*reasonChecker) Begin(script.Line)  {}
func (*reasonChecker) End(script.Outcome) {}

func (c *reasonChecker) Record(r model.Record) {
	c.mu.Lock()
	defer c.mu.Unlock()

	begin, begins := r.Step.(*model.Begin)
	switch {
	case begins:
		c.event = begin.Event.Event
		c.require(eventReason(c.event), fmt.Sprintf("the event %T", c.event))
	case story.InPhase(&r) && r.Aside == 0:
		c.require(reasonFor(&r, c.event), fmt.Sprintf("%T at %v", r.Step, r.Origin))
	}
}

func (c *reasonChecker) require(reason, step string) {
	if reason == "" && !c.given[step] {
		c.given[step] = true
		c.t.Errorf("there is no reason for %s", step)
	}
	c.given[reason] = true
}

// strategiesLab has the elections that no shipped scenario runs.
const strategiesLab = `brokers 3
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

func TestEveryStepOfTheScenariosHasItsOwnReason(t *testing.T) {
	t.Parallel()
	sources := map[string]string{"strategies": strategiesLab}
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

			checker := &reasonChecker{t: t, given: map[string]bool{}}
			options := app.LabOptions{Scenario: scenario, Cluster: lab.Options{Seed: 1}, Time: app.TimeOptions{HistoryBytes: 1 << 20}}
			failed, err := app.PlayScenario(t.Context(), options, true, checker)
			if err != nil || failed > 0 || len(checker.given) == 0 {
				t.Errorf("%d expectations failed, with %d reasons and the error %v", failed, len(checker.given), err)
			}
		})
	}
}

func TestReasonsNameMethodsOfTheEngine(t *testing.T) {
	methods, err := os.ReadFile("../../../engine/methods.txt")
	if err != nil {
		t.Fatal(err)
	}

	known := map[string]bool{}
	for _, word := range strings.Fields(string(methods)) {
		known[word] = true
	}
	for method := range reasons {
		if !known[method] {
			t.Errorf("no step has %s in its origin", method)
		}
	}
}

func TestEveryStrategyHasAReason(t *testing.T) {
	for _, strategy := range model.Strategies {
		if strategyReasons[strategy] == "" {
			t.Errorf("there is no reason for the strategy %s", strategy)
		}
	}
}
