package property

import (
	"flag"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/rounds"
)

// plainCases is how many cases a plain go test tries.
const plainCases = 30

// Check runs rapid.Check with fixed seeds. It tries 30 cases by default, 100 in a thorough run and 300
// in a sweep (see package rounds). It changes rapid's flags meanwhile, so don't use it in parallel tests.
func Check(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	seed := flag.Lookup("rapid.seed")
	if chosenByUser := seed.Value.String() != "0"; chosenByUser {
		rapid.Check(t, property)
		return
	}

	// With -short, rapid reduces the number of cases by itself.
	checks := flag.Lookup("rapid.checks")
	isDefault := checks.Value.String() == checks.DefValue
	if isDefault && !rounds.Thorough() && !testing.Short() {
		setFlag(t, checks, strconv.Itoa(plainCases))
		defer setFlag(t, checks, checks.DefValue)
	}

	defer setFlag(t, seed, "0")
	for round := range rounds.Of(1, 3) {
		setFlag(t, seed, strconv.Itoa(round+1))
		rapid.Check(t, property)
	}
}

func setFlag(t *testing.T, f *flag.Flag, value string) {
	t.Helper()
	if err := f.Value.Set(value); err != nil {
		t.Fatal(err)
	}
}
