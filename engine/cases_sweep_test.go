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
// invariants after such failures. A normal run tries only a sample of the calls (see caseSamplingRate).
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
					runs += replayWithSampledFailures(t, s.ID, readTraceCase(t, s.text))
				}
			}
			t.Logf("%d runs", runs)
		})
	}
}

// caseSamplingRate keeps a normal run short: it tries one in this many pairs of a call and a failure.
const caseSamplingRate = 256

// replayWithSampledFailures replays a case for a sample of all pairs of a ZooKeeper call and a failure.
// It returns the size of the sample.
func replayWithSampledFailures(t *testing.T, id string, c *traceCase) (runs int) {
	// Count the calls in a run without failures.
	calls := 0
	replayAndWantIdle(t, id, c, func(*candidate, *model.Call) *model.Result {
		calls++
		return nil
	})

	for number := 1; number <= calls; number++ {
		for _, failure := range caseFailures {
			name := fmt.Sprintf("%s: %s at call %d", id, failure.name, number)
			if isSampled(name, caseSamplingRate) {
				replayAndWantIdle(t, name, c, onlyAtCall(number, failure.inject))
				runs++
			}
		}
	}
	return runs
}

// replayAndWantIdle performs a case's steps as far as possible, and ignores their expectations. It
// fails the test if the cluster never becomes idle.
func replayAndWantIdle(t *testing.T, name string, c *traceCase, intercept callInterceptor) {
	l := newLenientLab(t) // see cases_lenient_lab_test.go
	defer l.close()       // don't keep thousands of engines until the test ends
	l.maxSteps = 20_000
	l.intercept = intercept

	loop, isStuck := l.findEndlessLoop(func() { performSteps(l, c) })
	if isStuck && !hasFailingTakeover(l) {
		t.Fatalf("%s: the cluster never becomes idle: %s", name, loop)
	}

	// The case may have stopped while a controller was paused. Let that one finish too.
	for _, candidate := range l.candidates {
		candidate.paused = false
	}
	loop, isStuck = l.findEndlessLoop(l.runUntilIdle)
	if isStuck && !hasFailingTakeover(l) {
		t.Fatalf("%s: the cluster never becomes idle after the case: %s", name, loop)
	}
}

// performSteps starts a case's cluster, and performs its steps until one is impossible.
func performSteps(l *lab, c *traceCase) {
	l.startCluster(c)
	for i := range c.Steps {
		if _, err := l.performStep(&c.Steps[i]); err != nil {
			return
		}
		l.runUntilIdle()
	}
}

// hasFailingTakeover reports whether a candidate fails to start as the controller. As in Kafka, it then keeps
// trying, which is the one endless loop that is allowed.
func hasFailingTakeover(l *lab) bool {
	return slices.ContainsFunc(l.candidates, func(c *candidate) bool { return c.engine.TakeoverError() != nil })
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
