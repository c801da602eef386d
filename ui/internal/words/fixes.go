package words

import (
	"fmt"
	"strings"

	"kstate/model/finding"
)

// FixTitle returns a remedy's description for use as a title. A long, multi-step description is cut
// off after its first step, as in "start broker 1, … (3 steps)", since the fix dialog lists every step.
func FixTitle(remedy *finding.Remedy) string {
	const maxUncutLen = 120
	if len(remedy.Do) <= maxUncutLen {
		return remedy.Do
	}

	// The description quotes its steps in order. Look for the end of the first one.
	rest := remedy.Do
	for _, step := range remedy.Order {
		_, after, isQuoted := strings.Cut(rest, step.Do)
		if !isQuoted {
			// The description leaves out steps that only prepare for another.
			continue
		}
		rest = after

		// If one remedy starts by abandoning a request, so do its alternatives. Keep the next
		// step as well, to tell them apart.
		if rest != "" && !step.Abandons {
			return fmt.Sprintf("%s, … (%d steps)", strings.TrimSuffix(remedy.Do, rest), len(remedy.Order))
		}
	}
	return remedy.Do
}

// BeginsByAbandoning reports whether the remedy's first step abandons a request that kstate's own
// controller is working on.
func BeginsByAbandoning(remedy *finding.Remedy) bool {
	return len(remedy.Order) > 0 && remedy.Order[0].Abandons
}
