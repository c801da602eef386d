package panes

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/story"
)

// OutcomesByUrgency gives the order in which to list an election's outcomes. Those that need the
// operator's attention come first.
var OutcomesByUrgency = []model.ElectionEffect{
	model.ChangesUncleanly,
	model.CannotChange,
	model.ChangesLeader,
	model.ElectsAgain,
}

var outcomeStyles = [...]style{
	model.ChangesUncleanly: bad,
	model.CannotChange:     bad,
	model.ChangesLeader:    good,
	model.ElectsAgain:      plain,
}

// outcomeCounts returns a row that gives the tally's number of partitions for each outcome.
func outcomeCounts(f *frame.Frame, e *story.Election, tally model.ElectionTally) line {
	var row line
	for _, effect := range OutcomesByUrgency {
		n := tally[effect]
		if n <= 0 {
			continue
		}

		// No outcome is good if the cluster has changed so that the pending step would do harm.
		st := outcomeStyles[effect]
		if f.Pause.Outdated != nil {
			st = bad
		}
		row = append(row, span{st, OutcomeText(e, effect, n)}, span{plain, "   "})
	}
	return row
}

// OutcomeText describes the outcome for n partitions, such as "3 get a new leader". The count comes
// first so that it can't be mistaken for a broker ID.
func OutcomeText(e *story.Election, effect model.ElectionEffect, n int) string {
	withCount := func(singular, plural string) string {
		if n == 1 {
			return "1 " + singular
		}
		return text.Itoa(n) + " " + plural
	}

	switch {
	case effect == model.ChangesUncleanly:
		return withCount("is unclean", "are unclean")
	case effect == model.ChangesLeader:
		return withCount("gets", "get") + " a new leader"
	case effect == model.ElectsAgain:
		return withCount("keeps its leader", "keep their leader")
	case e.Strategy == model.OfflineStrategy:
		return withCount("has", "have") + " no live in-sync replica"
	}
	return withCount("has", "have") + " no eligible leader"
}
