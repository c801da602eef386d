package kafkalog

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestANeedleIsFoundWhereItIs(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	text := func(n int) string {
		b := make([]byte, n)
		for i := range b {
			b[i] = "abc"[r.IntN(3)]
		}
		return string(b)
	}
	for range 5000 {
		wanted, line := text(1+r.IntN(4)), text(r.IntN(12))
		if n := needleFor(wanted, text(5)); n.in([]byte(line)) != strings.Contains(line, wanted) {
			t.Fatalf("%+v in %q", n, line)
		}
	}
}
