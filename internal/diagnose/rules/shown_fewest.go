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
// Each finding lists its best remedy first. A remedy is Tested if it worked in a simulation, and remedies
// of its kind have also worked on real brokers.

// maxRemediesPerGroup is the most remedies that fewestRemedies picks for one group of findings.
const maxRemediesPerGroup = 3

// immediateFixBonus is the extra score of a command that fixes an error at once. It outweighs a
// remedy that helps more findings but has to wait, for example for a broker to start.
const immediateFixBonus = 1_000_000

// fewestRemedies picks up to maxRemediesPerGroup remedies that together cover as many findings as possible.
// It picks a harmful remedy only if a finding has no safer one. It also returns the number of findings
// that still need a different remedy.
func fewestRemedies(findings []*finding.Finding) (picked []finding.Remedy, uncoveredCount int) {
	uncovered := slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool { return f.Remedies == nil })
	for len(picked) < maxRemediesPerGroup && len(uncovered) > 0 {
		best := mostHelpfulRemedy(uncovered)
		if awaitedBrokers(best) != nil {
			best = mergeCatchUpWaits(best, uncovered)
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

// mostHelpfulRemedy returns the remedy that helps with the most findings, favouring those that fix an
// error at once. The candidates are each finding's first remedy and any that can replace it.
func mostHelpfulRemedy(findings []*finding.Finding) *finding.Remedy {
	var best *finding.Remedy
	score := map[finding.RemedyKey]int{}
	for _, f := range findings {
		for i := range f.Remedies {
			r := &f.Remedies[i]
			if i > 0 && !canReplaceRemedy(r, &f.Remedies[0]) {
				continue
			}

			score[r.ID()]++
			if f.Severity == finding.SeverityError && remedyWorksAtOnce(r) {
				score[r.ID()] += immediateFixBonus
			}
			if best == nil || score[r.ID()] > score[best.ID()] {
				best = r
			}
		}
	}
	return best
}

// canReplaceRemedy reports whether r is tested and does no more harm than other.
func canReplaceRemedy(r, other *finding.Remedy) bool {
	return r.Tested && finding.LeastHarmFirst(*r, *other) <= 0
}

// remedyWorksAtOnce reports whether r is tested and ends with a command, rather than with a step such as waiting.
func remedyWorksAtOnce(r *finding.Remedy) bool {
	if !r.Tested {
		return false
	}
	lastStep := &r.Order[len(r.Order)-1]
	return lastStep.Command != nil
}

// mergeCatchUpWaits merges base, a remedy such as "wait for broker 1 to catch up", with the findings'
// first remedies of the same kind. The result is a copy of base that waits for all their brokers.
func mergeCatchUpWaits(base *finding.Remedy, findings []*finding.Finding) *finding.Remedy {
	brokers := slices.Clone(awaitedBrokers(base))
	for _, f := range findings {
		first := &f.Remedies[0]
		if first.Kind == base.Kind && first.Tested == base.Tested {
			additional := model.Without(awaitedBrokers(first), brokers)
			brokers = append(brokers, additional...)
		}
	}
	slices.Sort(brokers)

	// Replace only the identity, the wording and the steps, so that base's simulation results remain.
	// A wait runs no command, so it needs no cluster address as its Target.
	waitForAll := awaitSync(base.Kind, brokers...).Remedy(Target{})
	merged := *base
	merged.Key = waitForAll.Key
	merged.Do = waitForAll.Do
	merged.Order = waitForAll.Order
	return &merged
}

// SortRemedies sorts list in place, least harmful first. Remedies of equal rank keep their order.
func SortRemedies(list []finding.Remedy) { slices.SortStableFunc(list, finding.LeastHarmFirst) }
