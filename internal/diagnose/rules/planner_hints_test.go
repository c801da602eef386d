package rules

import "testing"

// The dashboard explains many subjects with one Checker, so a cached hint must not depend on which came first.
func TestHintsThatDifferInACaveatAreCachedApart(t *testing.T) {
	checker := OfCluster(newCluster())
	plan := checkLogRecovery(1)

	checker.toHint(plan.withCaveat("a caveat"))

	checkEqual(t, "caveats of the plain hint", len(checker.toHint(plan).Caveat), 0)
}
