package property

import (
	"flag"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/rounds"
)

// plainCases is how many cases a run tries that is not thorough.
const plainCases = 30

// Check tries plainCases cases, a hundred in a thorough run, and three hundred if the tests run all their rounds.
// It sets flags meanwhile, so two tests must not call it in parallel.
func Check(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	seed := flag.Lookup("rapid.seed")
	if seed.Value.String() != "0" {
		rapid.Check(t, property)
		return
	}
	set := func(f *flag.Flag, value string) {
		if err := f.Value.Set(value); err != nil {
			t.Fatal(err)
		}
	}
	// With -short, rapid takes fewer cases by itself.
	if checks := flag.Lookup("rapid.checks"); checks.Value.String() == checks.DefValue && !rounds.Thorough() && !testing.Short() {
		set(checks, strconv.Itoa(plainCases))
		defer set(checks, checks.DefValue)
	}
	defer set(seed, "0")
	for round := range rounds.Of(1, 3) {
		set(seed, strconv.Itoa(round+1))
		rapid.Check(t, property)
	}
}
