package kafkalog

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// A needle scans for the byte that is rarest in a sample. The result must not depend on that sample.
func TestNeedleAgreesWithStringsContains(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	randomText := func(length int) string {
		text := make([]byte, length)
		for i := range text {
			text[i] = "abc"[random.IntN(3)]
		}
		return string(text)
	}

	for range 5000 {
		substring := randomText(1 + random.IntN(4))
		line := randomText(random.IntN(12))
		sample := randomText(5)

		got := needleFor(substring, sample).in([]byte(line))

		if want := strings.Contains(line, substring); got != want {
			t.Fatalf("needleFor(%q, %q).in(%q) = %t, want %t", substring, sample, line, got, want)
		}
	}
}
