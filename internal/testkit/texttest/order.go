package texttest

import (
	"strings"
	"testing"
)

// CheckInOrder checks that text contains the phrases in the given order, without overlap.
func CheckInOrder(t testing.TB, text string, phrases ...string) {
	t.Helper()
	rest := text
	for _, phrase := range phrases {
		_, after, found := strings.Cut(rest, phrase)
		if !found {
			t.Errorf("%q is missing or out of order; want %q in:\n%s", phrase, phrases, text)
			return
		}
		rest = after
	}
}
