package rounds

import "os"

// All reports whether this run is a sweep, in which randomized tests run all their rounds.
func All() bool { return os.Getenv("KSTATE_SWEEP") == "1" }

// Of returns how many rounds to run: all in a sweep, and few otherwise.
func Of(few, all int) int {
	if All() {
		return all
	}
	return few
}

// Thorough reports whether tests must run all their fixed cases. A sweep is thorough too.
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

// Tiered is like Of, but has a separate number for thorough runs. It is meant for slow rounds.
func Tiered(few, thorough, all int) int {
	if Thorough() {
		return Of(thorough, all)
	}
	return few
}
