package wait

import (
	"testing"
	"time"
)

// Timeout only guards against hanging, so it is long enough for a busy machine.
const Timeout = time.Minute

// maxPause is the longest time between two checks. The first ones come sooner.
const maxPause = 50 * time.Millisecond

// For waits until a condition holds. After Timeout it ends the test.
func For(t testing.TB, what string, holds func() bool) {
	t.Helper()
	if !Within(Timeout, holds) {
		t.Fatalf("%s: not within %v", what, Timeout)
	}
}

// Within waits until a condition holds, and reports whether it did so in time. It is for callers that have more to
// say about a failure.
func Within(limit time.Duration, holds func() bool) bool {
	deadline := time.Now().Add(limit)
	for pause := time.Millisecond; !holds(); pause = min(2*pause, maxPause) {
		if time.Now().After(deadline) {
			return false
		}
		time.Sleep(pause)
	}
	return true
}
