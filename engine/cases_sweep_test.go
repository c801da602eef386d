package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// This test replays the cases that were recorded with a whole Kafka controller (see cases_trace_test.go), each
// time with one failing ZooKeeper call. They run on a lab, a simulated cluster whose "candidates" are the brokers
// that can become the controller.

// A failed call must not send the controller into an endless loop. A case's expectations no longer hold after
// the failure, so the test checks only that the cluster becomes idle. TestEveryCallFailsInEveryWay checks the
// invariants after such failures.
func TestEveryCallOfEveryCaseFails(t *testing.T) {
	for _, file := range jsonFiles(t, "testdata/scenarios") {
		t.Run(fileStem(file), func(t *testing.T) {
			t.Parallel()
			scenarios, err := readScenarios(file)
			if err != nil {
				t.Fatal(err)
			}

			runs := 0
			for _, s := range scenarios {
				if s.Level == "controller" {
					runs += replayWithEachFailure(t, s.ID, readTraceCase(t, s.text))
				}
			}
			t.Logf("%d runs", runs)
		})
	}
}

// caseSamplingRate keeps a normal run short: it tries one in this many pairs of a call and a failure.
const caseSamplingRate = 256

// replayWithEachFailure replays a case for a sample of all pairs of a ZooKeeper call and a failure.
// It returns the size of the sample.
func replayWithEachFailure(t *testing.T, id string, c *traceCase) (runs int) {
	// Count the calls in a run without failures.
	calls := 0
	replayUnchecked(t, id, c, func(*candidate, *model.Call) *model.Result {
		calls++
		return nil
	})

	for number := 1; number <= calls; number++ {
		for _, failure := range caseFailures {
			name := fmt.Sprintf("%s: %s at call %d", id, failure.name, number)
			if isSampled(name, caseSamplingRate) {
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
	l := newLab(silentReporter{t})
	defer l.close() // don't keep thousands of engines until the test ends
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
	wantNoEndlessLoop(t, name, l)

	// The case may have stopped while a controller was paused. Let that one finish too.
	for _, candidate := range l.candidates {
		candidate.paused = false
	}
	l.endlessLoop = ""
	runUntilAborted(l.runUntilIdle)
	wantNoEndlessLoop(t, name, l)
}

// wantNoEndlessLoop tolerates one loop: as in Kafka, a controller that fails to start keeps trying.
func wantNoEndlessLoop(t *testing.T, name string, l *lab) {
	t.Helper()
	failsToStart := func(c *candidate) bool { return c.engine.TakeoverError() != nil }
	if l.endlessLoop != "" && !slices.ContainsFunc(l.candidates, failsToStart) {
		t.Fatalf("%s: the cluster never becomes idle: %s", name, l.endlessLoop)
	}
}

// A silentReporter keeps a lab from failing the test. It ignores errors, and a fatal one only aborts the
// function that was passed to runUntilAborted.
type silentReporter struct{ *testing.T }

type runAborted struct{}

func (silentReporter) Errorf(string, ...any) {}
func (silentReporter) Fatalf(string, ...any) { panic(runAborted{}) }

func runUntilAborted(run func()) {
	defer func() {
		if value := recover(); value != nil && value != (runAborted{}) {
			panic(value)
		}
	}()
	run()
}

// caseFailures are the ways in which a call fails. A request that is lost on its way to ZooKeeper
// isn't among them, because it is simply sent again. A callInterceptor returns a result to use instead of
// ZooKeeper's, or nil to let the call proceed.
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
	inject := failEachOp(engine.EpochCheckFailure)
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
