package panes

import (
	"cmp"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
)

// DrawElectionLeaders draws how election e changes each broker's leader count. If e is nil or its effect
// isn't fully known, it draws only the current counts.
func DrawElectionLeaders(a area, f *frame.Frame, e *story.Election) {
	if counts, label := leadersInElection(f, e); counts != nil {
		DrawLeaderChanges(a, f, label, counts)
	} else {
		DrawBrokerBars(a, f)
	}
}

// DrawElectionLeadersRow is like DrawElectionLeaders, for a single row. If that can't hold every
// broker, it keeps those with the largest changes:
//
//	Leaders  broker 1: 3 → 2   broker 2: 0 → 3   and 4 more
func DrawElectionLeadersRow(a area, f *frame.Frame, e *story.Election) {
	counts, _ := leadersInElection(f, e)
	if counts == nil {
		counts = LeadersNow(f)
	}
	slices.SortStableFunc(counts, largestChangeFirst)

	for shown := len(counts); shown > 0; shown-- {
		if row := leadersRow(counts[:shown], len(counts)-shown); canvas.Width(row.Text()) <= a.W {
			a.PutLine(0, row)
			return
		}
	}
}

func leadersRow(counts []model.LeaderCount, omitted int) line {
	const gap = "   "
	byBroker := func(a, b model.LeaderCount) int { return cmp.Compare(a.Broker, b.Broker) }

	row := line{{heading, "Leaders"}}
	for _, c := range slices.SortedFunc(slices.Values(counts), byBroker) {
		row = append(row, span{plain, gap + "broker " + text.Itoa(c.Broker) + ": " + text.Itoa(c.Before)})
		switch gain := leaderGain(c); {
		case gain > 0:
			row = append(row, span{good, " → " + text.Itoa(c.After())})
		case gain < 0:
			row = append(row, span{warn, " → " + text.Itoa(c.After())})
		}
	}

	if omitted > 0 {
		row = append(row, span{faint, gap + "and " + text.Itoa(omitted) + " more"})
	}
	return row
}

// leadersInElection returns each broker's leader count before and after election e, and a label for
// the two. It returns nil if e is nil or its effect isn't fully known.
func leadersInElection(f *frame.Frame, e *story.Election) (counts []model.LeaderCount, label string) {
	if e == nil || e.Unwritten > 0 || e.Partial || e.Selected.Was == nil {
		return nil, ""
	}

	// The frame's counts include the election once it is written. If kstate only observes the
	// controller, it has seen the write before it infers the election.
	isWritten := e.Stage(f) >= story.Written
	countsIncludeElection := isWritten || f.Mode.Observes()

	counts = LeadersNow(f)
	for i, current := range counts {
		gain := e.Gains[current.Broker]
		before := current.Before
		if !f.Cluster().IsLiveOrShuttingDown(current.Broker) {
			// Count only what a dead broker loses in this election. It loses the rest a step later.
			before = max(0, -gain)
		} else if countsIncludeElection {
			before = max(0, before-gain)
		}
		counts[i] = NewLeaderCount(current.Broker, before, max(0, before+gain))
	}

	if isWritten {
		return counts, beforeAndNow
	}
	return counts, NowAndAfter
}
