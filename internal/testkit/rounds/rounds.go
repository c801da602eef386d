package rounds

import "os"

// All reports whether the tests must run all their rounds.
func All() bool { return os.Getenv("KSTATE_SWEEP") == "1" }

// Of returns how many rounds to run: few, or all.
func Of(few, all int) int {
	if All() {
		return all
	}
	return few
}

// Thorough reports whether the tests must take all their fixed cases.
func Thorough() bool { return All() || os.Getenv("KSTATE_THOROUGH") == "1" }

// Sample returns every nth case, or all of them in a thorough run.
func Sample[T any](cases []T, nth int) (few []T) {
	if Thorough() {
		return cases
	}
	for i := 0; i < len(cases); i += nth {
		few = append(few, cases[i])
	}
	return few
}

// Tiered is Of for slow rounds, of which a thorough run takes more than a plain one.
func Tiered(few, thorough, all int) int {
	if Thorough() {
		return Of(thorough, all)
	}
	return few
}
