package engine

import (
	"runtime"
	"testing"

	"kstate/model"
)

// newEndlessEngine returns an engine in the middle of an event that takes the same step forever.
func newEndlessEngine(t testing.TB) *Engine {
	e := New(DefaultConfig(1))
	t.Cleanup(e.Close)

	line := &model.Log{Logger: controllerLogger, Text: "a step"}
	e.pendingStep = e.start(model.QueuedEvent{Event: &model.Startup{}}, func() error {
		for {
			e.step(line)
		}
	})
	return e
}

func TestStepAllocatesNothing(t *testing.T) {
	e := newEndlessEngine(t)

	allocs := testing.AllocsPerRun(1000, func() { e.Settle(model.Result{At: 1}) })

	if allocs > 0 {
		t.Errorf("got %v allocations per step, want 0", allocs)
	}
}

// A step should take less than 1 µs when no debugger is recording call stacks.
func BenchmarkStep(b *testing.B) {
	e := newEndlessEngine(b)
	for b.Loop() {
		e.Settle(model.Result{At: 1})
	}
}

// Closing an engine in the middle of an event must end the event's coroutine.
func TestCloseUnwindsSuspendedEvent(t *testing.T) {
	before := runtime.NumGoroutine()

	for range 1000 {
		e := New(DefaultConfig(1))
		e.Accept(model.TimedInput{At: 1, Of: &model.Started{}})
		e.Settle(model.Result{At: 1}) // the event begins, and is suspended at its first step
		if e.At() == nil {
			t.Fatal("the Startup event ended, want it to be suspended")
		}
		e.Close()
	}

	if after := runtime.NumGoroutine(); after > before {
		t.Errorf("got %d goroutines, want at most the %d from before", after, before)
	}
}
