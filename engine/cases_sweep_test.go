package engine_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"kstate/model"
)

// This test runs the controller cases of testdata/scenarios again (see cases_trace_test.go), each time with one
// failing ZooKeeper call. A case's expectations no longer hold then, but the cluster must still become idle.
// TestEveryCallFailsInEveryWay checks the invariants after such failures.

// caseFailures are the ways in which a call can fail. A request that is lost on the way
// to ZooKeeper is not among them: it is sent again, and nobody notices.
var caseFailures = []struct {
	name string
	when func(*model.Call) bool
	act  func(*candidate, *model.Call) *model.Result
}{
	{"NONODE", anyCall, failEachOp(model.OpResult{Code: model.CodeNoNode})},
	{"NODEEXISTS", anyCall, failEachOp(model.OpResult{Code: model.CodeNodeExists})},
	{"BADVERSION", anyCall, failEachOp(model.OpResult{Code: model.CodeBadVersion})},
	{"NOTEMPTY", anyCall, failEachOp(model.OpResult{Code: model.CodeNotEmpty})},
	{"NOAUTH", anyCall, failEachOp(model.OpResult{Code: model.CodeNoAuth})},
	{"fence failure", func(c *model.Call) bool { return c.Fenced },
		failEachOp(model.OpResult{Code: model.CodeRuntimeInconsistency, Check: model.CodeBadVersion})},
	{"lost after", anyCall, func(c *candidate, call *model.Call) *model.Result {
		c.world.Perform(call)
		r := c.world.Perform(call)
		return &r
	}},
	{"SESSIONEXPIRED", anyCall, func(c *candidate, _ *model.Call) *model.Result {
		c.world.Expire()
		c.sessionExpired = true
		return &model.Result{At: c.world.Now, Code: model.CodeSessionExpired}
	}},
}

func anyCall(*model.Call) bool { return true }

func failEachOp(with model.OpResult) func(*candidate, *model.Call) *model.Result {
	return func(c *candidate, call *model.Call) *model.Result {
		r := &model.Result{At: c.world.Now, Ops: make([]model.OpResult, len(call.Ops))}
		for i := range r.Ops {
			r.Ops[i] = with
		}
		return r
	}
}

// A lenientTester stands in for the test in a lab whose case may go wrong. A fatal error aborts only that run, by
// panicking with runAborted. The test fails only if the cluster never becomes idle, unless that is because a
// controller fails to start again and again, as Kafka's does.
type lenientTester struct {
	*testing.T
	name string
	lab  *lab
}

type runAborted struct{}

func (o *lenientTester) Errorf(string, ...any) {}

func (o *lenientTester) Fatalf(format string, args ...any) {
	for _, c := range o.lab.candidates {
		if c.engine.TakeoverError() != nil {
			panic(runAborted{})
		}
	}
	if strings.Contains(format, neverIdle) {
		o.T.Fatalf(o.name+": "+format, args...)
	}
	panic(runAborted{})
}

func newLenientLab(t *testing.T, name string) *lab {
	o := &lenientTester{T: t, name: name}
	o.lab = newLab(o)
	o.lab.maxSteps = 20_000
	return o.lab
}

// runUntilAborted runs f until the lab can't continue.
func runUntilAborted(f func()) {
	defer func() {
		if r := recover(); r != nil && r != any(runAborted{}) {
			panic(r)
		}
	}()
	f()
}

// playTrace runs a trace without its expectations, until the lab can't continue. Then the
// cluster must come to rest.
func playTrace(l *lab, c *traceCase) {
	runUntilAborted(func() {
		l.startCluster(c)
		for i := range c.Steps {
			clear(l.received)
			if _, err := l.performStep(&c.Steps[i]); err != nil {
				return
			}
			for id := range l.brokerEpochs {
				l.refreshBrokerEpoch(id)
			}
			l.runUntilIdle()
		}
	})
	for _, x := range l.candidates {
		x.paused = false
	}
	runUntilAborted(l.runUntilIdle)
}

func TestEveryCallOfEveryCaseFails(t *testing.T) {
	for _, file := range caseFiles(t, "testdata", "scenarios") {
		list, err := readScenarios(file)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(file), ".json")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runs := 0
			for _, s := range list {
				if s.Level != "controller" {
					continue
				}
				var c traceCase
				if err := json.Unmarshal(s.text, &c); err != nil {
					t.Fatal(err)
				}
				runs += failCalls(t, s.ID, &c)
			}
			t.Logf("%d runs", runs)
		})
	}
}

// failCalls runs a trace once for each call and each way to fail. It chooses a part of
// these runs, by their names.
func failCalls(t *testing.T, id string, c *traceCase) int {
	calls := 0
	l := newLenientLab(t, id)
	l.intercept = func(*candidate, *model.Call) *model.Result {
		calls++
		return nil
	}
	playTrace(l, c)
	closeLab(l)
	runs := 0
	for at := 1; at <= calls; at++ {
		for _, failure := range caseFailures {
			name := fmt.Sprintf("%s: %s at call %d", id, failure.name, at)
			if !isSampled(name, 256) {
				continue
			}
			runs++
			n := 0
			l := newLenientLab(t, name)
			l.intercept = func(who *candidate, call *model.Call) *model.Result {
				n++
				if n != at || !failure.when(call) {
					return nil
				}
				return failure.act(who, call)
			}
			playTrace(l, c)
			closeLab(l)
		}
	}
	return runs
}

// closeLab closes the engines, so that thousands of labs don't fill the memory.
func closeLab(l *lab) {
	for _, c := range l.candidates {
		c.engine.Close()
	}
	l.candidates = nil
}
