package wire

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
)

// deadline is how long a test waits for something that is bound to happen.
const deadline = time.Minute

// take waits for the next value.
func take[T any](t *testing.T, ch <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-ch:
		return v
	case <-time.After(deadline):
		t.Fatalf("no %s within %v\n%s", what, deadline, stacks())
		panic("unreachable")
	}
}

// until waits for a condition that another goroutine brings about.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	if !wait.Within(deadline, holds) {
		t.Fatalf("%s: not within %v\n%s", what, deadline, stacks())
	}
}

func stacks() string {
	b := make([]byte, 1<<20)
	return string(b[:runtime.Stack(b, true)])
}

// ownGoroutines counts the goroutines that run this package's code.
func ownGoroutines() int {
	n := 0
	for _, g := range strings.Split(stacks(), "\n\n") {
		if strings.Contains(g, "wire.(*link)") || strings.Contains(g, "wire.newBrokerConn") || strings.Contains(g, "wire.(*Server)") || strings.Contains(g, "wire.(*serverConn)") {
			n++
		}
	}
	return n
}

// noGoroutinesLeft fails if code of this package still runs after Close. A
// goroutine that has said that it is done gets the moment that it needs to end.
func noGoroutinesLeft(t *testing.T) {
	t.Helper()
	until(t, "no goroutine is left after Close", func() bool { return ownGoroutines() == 0 })
}
