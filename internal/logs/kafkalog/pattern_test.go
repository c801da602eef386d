package kafkalog

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// isLogger and isThread skip their regular expressions in common cases, but must give the same results.
func TestNameShortcutsAgreeWithRegexps(t *testing.T) {
	pieces := []string{"kafka", "log", "Log", "logger", ".", ".", ".", "$", "1", " ", "-", "thread", "Thread", "=", ":"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 50_000 {
		var b strings.Builder
		for range 1 + random.IntN(6) {
			b.WriteString(pieces[random.IntN(len(pieces))])
		}
		name := b.String()

		if got, want := isLogger(name), loggerName.MatchString(name); got != want {
			t.Fatalf("isLogger(%q) = %t, want %t", name, got, want)
		}
		if got, want := isThread(name), threadName.MatchString(name); got != want {
			t.Fatalf("isThread(%q) = %t, want %t", name, got, want)
		}
	}
}
