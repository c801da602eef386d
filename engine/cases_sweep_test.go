package engine_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// A failed ZooKeeper call must not send the controller into an endless loop. This test replays the
// recorded scenarios on a lab (a simulated cluster; see cases_trace_test.go), each time with one
// failing call. A scenario's expectations no longer hold then, so the test checks only that the
// cluster becomes idle. TestEveryCallFailsInEveryWay checks the invariants after such failures.
func TestEveryCallOfEveryCaseFails(t *testing.T) {
	for _, file := range caseFiles(t, "testdata", "scenarios") {
		scenarios, err := readScenarios(file)
		if err != nil {
			t.Fatal(err)
		}

		t.Run(strings.TrimSuffix(filepath.Base(file), ".json"), func(t *testing.T) {
			t.Parallel()
			runs := 0
			for _, s := range scenarios {
				if s.Level != "controller" {
					continue
				}
				var c traceCase
				if err := json.Unmarshal(s.text, &c); err != nil {
					t.Fatal(err)
				}
				runs += replayWithEachFailure(t, s.ID, &c)
			}
			t.Logf("%d runs", runs)
		})
	}
}

// replayWithEachFailure replays a case for a sample of all pairs of a ZooKeeper call and a failure.
// It returns the size of the sample.
func replayWithEachFailure(t *testing.T, id string, c *traceCase) (runs int) {
	calls := 0
	replayUnchecked(t, id, c, func(*candidate, *model.Call) *model.Result {
		calls++
		return nil
	})

	for number := 1; number <= calls; number++ {
		for _, failure := range caseFailures {
			name := fmt.Sprintf("%s: %s at call %d", id, failure.name, number)
			if isSampled(name, 256) {
				replayUnchecked(t, name, c, onlyAtCall(number, failure.inject))
				runs++
			}
		}
	}
	return runs
}

// replayUnchecked performs a case's steps as far as possible, and ignores their expectations. It
// fails the test if the cluster never becomes idle.
func replayUnchecked(t *testing.T, name string, c *traceCase, intercept callInterceptor) {
	lenient := &lenientReporter{T: t, runName: name}
	l := newLab(lenient)
	defer l.close() // don't keep thousands of engines until the test ends
	lenient.lab = l
	l.maxSteps = 20_000
	l.intercept = intercept

	runUntilAborted(func() {
		l.startCluster(c)
		for i := range c.Steps {
			if _, err := l.performStep(&c.Steps[i]); err != nil {
				return
			}
			l.runUntilIdle()
		}
	})

	// The case may have stopped while a controller was paused.
	for _, candidate := range l.candidates {
		candidate.paused = false
	}
	runUntilAborted(l.runUntilIdle)
}

// caseFailures are the ways in which a call fails. A request that is lost on its way to ZooKeeper
// isn't among them, because it is simply sent again.
var caseFailures = []struct {
	name   string
	inject callInterceptor
}{
	{"NONODE", failEachOp(model.OpResult{Code: model.CodeNoNode})},
	{"NODEEXISTS", failEachOp(model.OpResult{Code: model.CodeNodeExists})},
	{"BADVERSION", failEachOp(model.OpResult{Code: model.CodeBadVersion})},
	{"NOTEMPTY", failEachOp(model.OpResult{Code: model.CodeNotEmpty})},
	{"NOAUTH", failEachOp(model.OpResult{Code: model.CodeNoAuth})},
	{"fence failure", failEpochCheck},
	{"lost after", loseResponseAndRetry},
	{"SESSIONEXPIRED", expireSessionAtCall},
}

// onlyAtCall applies inject to the call with the given number, counting from 1.
func onlyAtCall(number int, inject callInterceptor) callInterceptor {
	calls := 0
	return func(c *candidate, call *model.Call) *model.Result {
		calls++
		if calls != number {
			return nil
		}
		return inject(c, call)
	}
}

func failEachOp(failure model.OpResult) callInterceptor {
	return func(c *candidate, call *model.Call) *model.Result {
		return &model.Result{At: c.world.Now, Ops: slices.Repeat([]model.OpResult{failure}, len(call.Ops))}
	}
}

// failEpochCheck fails a call that checks the controller epoch, as if another controller had been elected.
func failEpochCheck(c *candidate, call *model.Call) *model.Result {
	if !call.Fenced {
		return nil
	}
	inject := failEachOp(model.OpResult{Code: model.CodeRuntimeInconsistency, Check: model.CodeBadVersion})
	return inject(c, call)
}

// loseResponseAndRetry performs a call twice. The controller sees only the second result.
func loseResponseAndRetry(c *candidate, call *model.Call) *model.Result {
	c.world.Perform(call)
	result := c.world.Perform(call)
	return &result
}

func expireSessionAtCall(c *candidate, _ *model.Call) *model.Result {
	c.expireSession()
	return &model.Result{At: c.world.Now, Code: model.CodeSessionExpired}
}

// A lenientReporter passes only one of a lab's complaints on to the test: that the cluster never
// becomes idle. It ignores other errors, and other fatal errors just abort the run.
type lenientReporter struct {
	*testing.T
	runName string
	lab     *lab
}

// runAborted is the panic value with which a lenientReporter ends a run.
type runAborted struct{}

func (r *lenientReporter) Errorf(string, ...any) {}

func (r *lenientReporter) Fatalf(format string, args ...any) {
	// One endless loop is expected: as in Kafka, a controller that fails to start keeps trying.
	failsToStart := func(c *candidate) bool { return c.engine.TakeoverError() != nil }
	if strings.HasPrefix(format, neverIdle) && !slices.ContainsFunc(r.lab.candidates, failsToStart) {
		r.T.Fatalf("%s: %s", r.runName, fmt.Sprintf(format, args...))
	}
	panic(runAborted{})
}

// runUntilAborted calls run, and returns normally if a lenientReporter aborts it.
func runUntilAborted(run func()) {
	defer func() {
		value := recover()
		if _, aborted := value.(runAborted); value != nil && !aborted {
			panic(value)
		}
	}()
	run()
}
