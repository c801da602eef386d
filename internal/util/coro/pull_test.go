package coro

import (
	"slices"
	"testing"
)

// These tests hold for iter.Pull. The race stage runs them on its replacement.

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

	if _, ok := next(); ok || !hasEnded {
		t.Errorf("after stop, next gives a value: %t, and the sequence has ended: %t; want false and true", ok, hasEnded)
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
