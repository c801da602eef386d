package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// A group of thousands of findings may have several remedies for each. This file picks a few that
// together help the most findings. It is a greedy set cover: take the most helpful remedy, set aside the
// findings that it covers, and repeat.
//
// Two flags of a remedy matter here. Simulated means that it worked in a simulation. Tested means that, in
// addition, remedies of its kind have worked on real brokers.

// maxFixes is the most remedies that fewestRemedies picks for one group of findings.
const maxFixes = 3

// immediateFixBonus is the extra score of a command that fixes an error at once. It outweighs a
// remedy that helps more findings but has to wait, for example for a broker to start.
const immediateFixBonus = 1_000_000

// fewestRemedies picks up to maxFixes remedies that together cover as many findings as possible. It
// picks a harmful remedy only if a finding has no safer one. It also returns the number of findings
// that still need a different remedy.
func fewestRemedies(findings []*finding.Finding) (picked []finding.Remedy, uncoveredCount int) {
	uncovered := slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool { return f.Remedies == nil })
	for len(picked) < maxFixes && len(uncovered) > 0 {
		best := mostHelpful(uncovered)
		if awaitedBrokers(best) != nil {
			best = waitForAll(best, uncovered)
		}

		// The new remedy may replace earlier picks, as well as covering findings.
		isRedundant := func(r finding.Remedy) bool { return makesRedundant(best, &r) }
		picked = slices.DeleteFunc(picked, isRedundant)
		picked = append(picked, *best)
		uncovered = slices.DeleteFunc(uncovered, func(f *finding.Finding) bool {
			return slices.ContainsFunc(f.Remedies, isRedundant)
		})
	}

	SortRemedies(picked)
	return picked, len(uncovered)
}

// mostHelpful returns the remedy that helps with the most findings. It favours tested commands that
// fix an error immediately. The candidates are each finding's first remedy and any tested
// alternatives that do no more harm than the first.
func mostHelpful(findings []*finding.Finding) (best *finding.Remedy) {
	score := map[finding.RemedyKey]int{}
	for _, f := range findings {
		for i := range f.Remedies {
			r := &f.Remedies[i]
			isCandidate := i == 0 || (r.Tested && finding.LeastHarmFirst(*r, f.Remedies[0]) <= 0)
			if !isCandidate {
				continue
			}

			score[r.ID()]++
			worksAtOnce := r.Tested && r.Order[len(r.Order)-1].Command != nil
			if worksAtOnce && f.Severity == finding.SeverityError {
				score[r.ID()] += immediateFixBonus
			}
			if best == nil || score[r.ID()] > score[best.ID()] {
				best = r
			}
		}
	}
	return best
}

// waitForAll merges several remedies that wait for brokers to catch up. It returns a copy of base,
// extended to wait for more brokers. The extra brokers come from each finding's first remedy, if
// that remedy is of the same kind as base.
func waitForAll(base *finding.Remedy, findings []*finding.Finding) *finding.Remedy {
	ids := slices.Clone(awaitedBrokers(base))
	for _, f := range findings {
		if first := &f.Remedies[0]; first.Kind == base.Kind && first.Tested == base.Tested {
			ids = append(ids, model.Without(awaitedBrokers(first), ids)...)
		}
	}
	slices.Sort(ids)

	widened := awaitSync(base.Kind, ids...).Remedy(Target{})
	merged := *base
	merged.Key = widened.Key
	merged.Do = widened.Do
	merged.Order = widened.Order
	return &merged
}

// SortRemedies sorts list in place; see finding.LeastHarmFirst. Remedies of equal rank keep their order.
func SortRemedies(list []finding.Remedy) { slices.SortStableFunc(list, finding.LeastHarmFirst) }
