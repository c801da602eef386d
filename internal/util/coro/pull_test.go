package coro

import (
	"slices"
	"testing"
)

// Pull is normally iter.Pull. Builds with the race detector use a replacement, which must behave alike.

func TestPullTakesTurnsWithTheCaller(t *testing.T) {
	var order []string
	next, stop := Pull(func(yield func(string) bool) {
		for _, value := range []string{"a", "b"} {
			order = append(order, "yield "+value)
			yield(value)
		}
	})
	defer stop()

	order = append(order, "start")
	for value, ok := next(); ok; value, ok = next() {
		order = append(order, "got "+value)
	}

	want := []string{"start", "yield a", "got a", "yield b", "got b"}
	if !slices.Equal(order, want) {
		t.Errorf("got %q, want %q", order, want)
	}
}

func TestStopEndsTheSequence(t *testing.T) {
	hasEnded := false
	next, stop := Pull(func(yield func(int) bool) {
		for yield(1) {
		}
		hasEnded = true
	})

	next()
	stop()

	if value, ok := next(); ok {
		t.Errorf("next returned %d after stop, want no value", value)
	}
	if !hasEnded {
		t.Error("the sequence is still running after stop")
	}
}

func TestPanicReachesTheCaller(t *testing.T) {
	next, stop := Pull(func(func(int) bool) { panic("planted") })
	defer stop()
	defer func() {
		if got := recover(); got != "planted" {
			t.Errorf("recovered %v, want the planted panic", got)
		}
	}()

	next()
}
