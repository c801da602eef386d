package drill

import (
	"testing"
	"time"
)

const (
	pollInterval = 100 * time.Millisecond

	// hangTimeout is far longer than anything should take. It only prevents waiting forever.
	hangTimeout = 2 * time.Minute
)

// must fails the test on an error in the drill's own machinery. Mistakes by kstate are reported
// through round.expect instead.
func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("the round can't be played: %v", err)
	}
}

// waitUntil polls until done returns true. The description completes the phrase "waited until".
func waitUntil(t testing.TB, description string, done func() bool) {
	t.Helper()
	deadline := time.Now().Add(hangTimeout)
	for !done() {
		if time.Now().After(deadline) {
			t.Fatalf("the round can't be played: waited %v until %s", hangTimeout, description)
		}
		time.Sleep(pollInterval)
	}
}

type set[T comparable] map[T]bool

func (s set[T]) add(members ...T) {
	for _, m := range members {
		s[m] = true
	}
}

func (s set[T]) has(member T) bool { return s[member] }

// minus returns the members of s that aren't in other.
func (s set[T]) minus(other set[T]) set[T] {
	rest := set[T]{}
	for m := range s {
		if !other[m] {
			rest.add(m)
		}
	}
	return rest
}

// every reports whether all elements of list satisfy ok.
func every[T any](list []T, ok func(T) bool) bool {
	for _, element := range list {
		if !ok(element) {
			return false
		}
	}
	return true
}
