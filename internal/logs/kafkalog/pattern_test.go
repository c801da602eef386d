package kafkalog

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestTheShortcutsAgreeWithTheExpressions(t *testing.T) {
	pieces := []string{"kafka", "log", "Log", "logger", ".", ".", ".", "$", "1", " ", "-", "thread", "Thread", "=", ":"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 50_000 {
		var b strings.Builder
		for range 1 + random.IntN(6) {
			b.WriteString(pieces[random.IntN(len(pieces))])
		}
		if name := b.String(); isLogger(name) != loggerName.MatchString(name) || isThread(name) != threadName.MatchString(name) {
			t.Fatalf("%q", name)
		}
	}
}
