package property

import (
	"flag"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/rounds"
)

// Check tries a hundred cases, or three hundred if the tests run all their rounds. It sets a flag
// meanwhile, so two tests must not call it in parallel.
func Check(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	seed := flag.Lookup("rapid.seed").Value
	if seed.String() != "0" {
		rapid.Check(t, property)
		return
	}
	set := func(n int) {
		if err := seed.Set(strconv.Itoa(n)); err != nil {
			t.Fatal(err)
		}
	}
	defer set(0)
	for round := range rounds.Of(1, 3) {
		set(round + 1)
		rapid.Check(t, property)
	}
}
