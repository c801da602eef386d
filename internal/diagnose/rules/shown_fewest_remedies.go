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

// A remedyCover is a selection of remedies for a group of findings. A finding is covered if a selected
// remedy makes one of its own redundant.
type remedyCover struct {
	remedies       []finding.Remedy // least harmful first
	uncoveredCount int              // the number of findings that still need a different remedy
}

// fewestRemedies picks up to maxRemediesPerGroup remedies that together cover as many findings as possible.
// It picks a harmful remedy only if a finding has no safer one.
func fewestRemedies(findings []*finding.Finding) remedyCover {
	var picked []finding.Remedy
	uncovered := slices.DeleteFunc(slices.Clone(findings), func(f *finding.Finding) bool { return f.Remedies == nil })
	for len(picked) < maxRemediesPerGroup && len(uncovered) > 0 {
		best := mostHelpfulRemedy(uncovered)
		if onlyAwaitsCatchUp(best) {
			best = withAwaitedBrokers(best, brokersAwaitedLike(best, uncovered))
		}

		picked = slices.DeleteFunc(picked, func(earlier finding.Remedy) bool { return makesRedundant(best, &earlier) })
		picked = append(picked, *best)
		uncovered = slices.DeleteFunc(uncovered, func(f *finding.Finding) bool { return remedyCovers(best, f) })
	}

	SortRemedies(picked)
	return remedyCover{remedies: picked, uncoveredCount: len(uncovered)}
}

// remedyCovers reports whether r makes one of f's remedies redundant.
func remedyCovers(r *finding.Remedy, f *finding.Finding) bool {
	return slices.ContainsFunc(f.Remedies, func(own finding.Remedy) bool { return makesRedundant(r, &own) })
}

// mostHelpfulRemedy returns the remedy whose scores for the findings add up to the highest total. In a tie,
// the first to reach that total wins.
func mostHelpfulRemedy(findings []*finding.Finding) *finding.Remedy {
	var best *finding.Remedy
	totals := map[finding.RemedyKey]int{}
	for _, f := range findings {
		for i := range f.Remedies {
			r := &f.Remedies[i]
			if !isAsGoodAsFirstRemedy(r, f) {
				continue
			}

			totals[r.ID()] += remedyScore(r, f)
			if best == nil || totals[r.ID()] > totals[best.ID()] {
				best = r
			}
		}
	}
	return best
}

// isAsGoodAsFirstRemedy reports whether r is f's first remedy, or is tested and does no more harm than it.
func isAsGoodAsFirstRemedy(r *finding.Remedy, f *finding.Finding) bool {
	first := &f.Remedies[0]
	return r == first || (r.Tested && finding.LeastHarmFirst(*r, *first) <= 0)
}

// remedyScore returns how much it counts that r helps with f. Fixing one error at once outweighs helping
// more findings with a remedy that has to wait, for example for a broker to start.
func remedyScore(r *finding.Remedy, f *finding.Finding) int {
	const (
		baseScore         = 1
		immediateFixBonus = 1_000_000
	)
	if f.Severity == finding.SeverityError && remedyWorksAtOnce(r) {
		return baseScore + immediateFixBonus
	}
	return baseScore
}

// remedyWorksAtOnce reports whether r is tested and ends with a command, rather than with a step such as waiting.
func remedyWorksAtOnce(r *finding.Remedy) bool {
	if !r.Tested {
		return false
	}
	lastStep := &r.Order[len(r.Order)-1]
	return lastStep.Command != nil
}

// brokersAwaitedLike returns the sorted brokers that are awaited by wait, a remedy such as "wait for broker 1
// to catch up", or by the findings' first remedies of the same kind.
func brokersAwaitedLike(wait *finding.Remedy, findings []*finding.Finding) []int32 {
	brokers := slices.Clone(awaitedBrokers(wait))
	for _, f := range findings {
		first := &f.Remedies[0]
		if first.Kind == wait.Kind && first.Tested == wait.Tested {
			additional := model.Without(awaitedBrokers(first), brokers)
			brokers = append(brokers, additional...)
		}
	}
	slices.Sort(brokers)
	return brokers
}

// withAwaitedBrokers returns a copy of wait that waits for the given brokers. It has a new identity, wording
// and steps, but keeps the results of wait's simulation.
func withAwaitedBrokers(wait *finding.Remedy, brokers []int32) *finding.Remedy {
	rebuilt := awaitSync(wait.Kind, brokers...).Remedy(Target{}) // a wait runs no command, so it needs no address

	copied := *wait
	copied.Key = rebuilt.Key
	copied.Do = rebuilt.Do
	copied.Order = rebuilt.Order
	return &copied
}

// SortRemedies sorts list in place, least harmful first. Remedies of equal rank keep their order.
func SortRemedies(list []finding.Remedy) { slices.SortStableFunc(list, finding.LeastHarmFirst) }
