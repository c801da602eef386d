package engine

import (
	"runtime"
	"testing"

	"kstate/model"
)

// stepping is an engine in an event that never ends.
func stepping(t testing.TB) *Engine {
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

func TestAStepAllocatesNothing(t *testing.T) {
	e := stepping(t)
	if n := testing.AllocsPerRun(1000, func() { e.Settle(model.Result{At: 1}) }); n > 0 {
		t.Errorf("%v allocations for a step", n)
	}
}

// A step should cost less than 1 µs if nobody watches.
func BenchmarkStep(b *testing.B) {
	e := stepping(b)
	for b.Loop() {
		e.Settle(model.Result{At: 1})
	}
}

// An event that is abandoned in the middle leaves no coroutine behind.
func TestAbandonedEventsUnwind(t *testing.T) {
	before := runtime.NumGoroutine()
	for range 1000 {
		e := New(DefaultConfig(1))
		e.Accept(model.TimedInput{At: 1, Of: &model.Started{}})
		e.Settle(model.Result{At: 1}) // Begin; the event now waits at its first own step
		if e.At() == nil {
			t.Fatal("the event does not rest")
		}
		e.Close()
	}
	if after := runtime.NumGoroutine(); after > before {
		t.Fatalf("%d goroutines before, %d after", before, after)
	}
}
