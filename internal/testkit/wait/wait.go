package wait

import (
	"testing"
	"time"
)

// Timeout only guards against hanging, so it is long enough for a busy machine.
const Timeout = time.Minute

// maxPause is the longest time between two checks. The pause starts at 1 ms and doubles up to this.
const maxPause = 50 * time.Millisecond

// For waits until holds returns true. After Timeout it fails the test, with what as the description.
func For(t testing.TB, what string, holds func() bool) {
	t.Helper()
	if !Within(Timeout, holds) {
		t.Fatalf("%s: not within %v", what, Timeout)
	}
}

// Within waits until holds returns true, and reports whether that happened within limit. Use it instead
// of For to write a more detailed failure message.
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
