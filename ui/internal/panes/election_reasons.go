package panes

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A standing explains why one replica won an election or was skipped.
type standing struct {
	broker int32
	wins   bool
	why    span
	brief  string // why, in a word or two
}

var winnerWords = [...]string{
	0:                                "elected (reason not recorded)",
	model.OfflineStrategy:            "first live, in-sync replica",
	model.OfflineUncleanStrategy:     "first live, in-sync replica",
	model.ReassignStrategy:           "first live, in-sync target replica",
	model.PreferredStrategy:          "preferred (first) replica, live and in sync",
	model.ControlledShutdownStrategy: "first in-sync replica that isn't shutting down",
}

// replicaReasons has each replica of a choice: the candidates in the order in which they were considered, and then those
// that the strategy does not look at.
func replicaReasons(f *model.Frame, c story.Choice) (list []standing) {
	v := &c.Verdict
	if v.Candidates == nil {
		return unrecordedStandings(f, c)
	}
	for i := range v.Candidates {
		x := &v.Candidates[i]
		s := standing{broker: x.Broker}
		s.why, s.brief = passedOver(x, v)
		if x.Broker == v.Leader {
			s = winner(v)
		}
		if news := newsOf(f, x); news != "" {
			s.why = span{bad, news}
			s.brief = news
		}
		list = append(list, s)
	}
	others := v.Recipients
	if c.Was != nil && v.Strategy == model.ReassignStrategy {
		others = append([]int32{c.Was.Leader}, c.Was.ISR...)
	}
	for _, id := range others {
		if id == model.NoLeader || slices.ContainsFunc(list, func(x standing) bool { return x.broker == id }) {
			continue
		}
		why, brief := notConsidered(v.Strategy)
		if c.Was != nil && c.Was.Leader == id {
			why = "incumbent leader, but " + why
		}
		list = append(list, standing{broker: id, why: span{plain, why}, brief: brief})
	}
	return list
}

// newsOf says how a candidate has changed since the choice; empty if it has not.
func newsOf(f *model.Frame, c *model.Candidate) string {
	switch {
	case f.Mode.Beside() || f.Mode.Replays() || c.Unknown || c.Registered == f.IsRegistered(c.Broker):
		return ""
	case c.Registered:
		return "went down after the leader was chosen"
	case c.InISR:
		return "in the ISR; came back after the leader was chosen"
	}
	return "came back after the leader was chosen"
}

func winner(v *model.Verdict) standing {
	if v.Unclean {
		return standing{v.Leader, true, span{bad, "first live replica, NOT in sync: may be missing records"}, "NOT in sync"}
	}
	return standing{v.Leader, true, span{good, winnerWords[v.Strategy]}, "wins"}
}

func notConsidered(s model.Strategy) (why, brief string) {
	if s == model.ReassignStrategy {
		return "not a reassignment target", "not a target"
	}
	return "not the preferred replica", "not preferred"
}

func passedOver(c *model.Candidate, v *model.Verdict) (why span, brief string) {
	missed := ""
	if c.InISR && (v.Unclean || v.Leader == model.NoLeader) {
		missed = " (still in the ISR)"
	}
	switch {
	case c.Unknown:
		return span{warn, "not known to be up"}, "unknown"
	case !c.Registered:
		return span{bad, "down" + missed}, "down"
	case c.OfflineDir:
		return span{bad, "its log directory has failed" + missed}, "log dir failed"
	case c.ShuttingDown:
		return span{warn, "shutting down"}, "shutting down"
	case c.InISR:
		return span{plain, "in sync, but listed later"}, "in sync"
	case v.Unclean:
		return span{plain, "also not in sync, and listed later"}, "not in sync"
	case v.Leader == model.NoLeader && v.Strategy == model.OfflineStrategy:
		return span{warn, "up but not in sync; unclean election is not allowed"}, "not in sync"
	}
	return span{warn, "up but not in sync"}, "not in sync"
}

// unrecordedStandings is for a recording that has only the outcome. The order of the replicas explains a part of it.
func unrecordedStandings(f *model.Frame, c story.Choice) (list []standing) {
	v := &c.Verdict
	replicas := f.Cluster().Assignment(c.TopicPartition).Replicas
	won := slices.Index(replicas, v.Leader)
	if won < 0 && v.Leader != model.NoLeader {
		list = append(list, winner(v))
	}
	for i, id := range replicas {
		why := "skipped (reason not recorded)"
		brief := "skipped"
		switch {
		case i == won:
			list = append(list, winner(v))
			continue
		case v.Strategy == model.PreferredStrategy && i > 0:
			why, brief = notConsidered(v.Strategy)
		case v.Strategy == 0:
		case f.Cluster().ShowsWhoIsDown() && !f.Cluster().IsLiveOrShuttingDown(id):
			why = words.Marked("down", true)
		case won >= 0 && i > won && v.Strategy != model.ReassignStrategy:
			why = words.Marked("listed later", true)
		}
		list = append(list, standing{broker: id, why: span{plain, why}, brief: brief})
	}
	return list
}

// briefReasonLines has the replicas side by side, three in a row of the usual width.
func briefReasonLines(list []standing, w int, inferred bool) (lines []line) {
	const column = 23
	row := line{{plain, "   "}}
	for i, x := range list {
		name := "broker " + itoa(x.broker) + "  "
		why := fmt.Sprintf("%-*s", column-len(name), words.Marked(x.brief, inferred))
		cell := line{{plain, "  "}, {plain, name}, {x.why.Style, why}}
		if x.wins {
			cell[0] = span{heading, "► "}
			cell[1].Style = strong
		}
		if i > 0 && canvas.Width(row.Text()+cell.Text()) > w {
			lines = append(lines, row)
			row = line{row[0]}
		}
		row = append(row, cell...)
	}
	return append(lines, row)
}

// reasonLines has a line for each of at most n replicas. The winner is never left out.
func reasonLines(list []standing, n int, inferred bool) (lines []line) {
	hidden := 0
	for len(list) > max(n, 2) || hidden > 0 && len(list) >= max(n, 2) { // the count takes a line
		last := len(list) - 1
		if list[last].wins {
			last--
		}
		list, hidden = slices.Delete(list, last, last+1), hidden+1
	}
	ids := 0
	for _, x := range list {
		ids = max(ids, len(itoa(x.broker)))
	}
	for _, x := range list {
		mark, name := span{plain, "     "}, span{plain, "broker " + canvas.Pad(itoa(x.broker), ids+columnGap)}
		if x.wins {
			mark, name.Style = span{heading, "   ► "}, strong
		}
		lines = append(lines, line{mark, name, {x.why.Style, words.Marked(x.why.Text, inferred && x.why.Text[0] != '~')}})
	}
	if hidden > 0 {
		lines = append(lines, line{{faint, "     and " + model.Plural(hidden, "more replica")}})
	}
	return lines
}
