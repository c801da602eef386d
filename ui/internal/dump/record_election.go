package dump

import (
	"cmp"

	"kstate/model"
	"kstate/ui/internal/words"
)

// electLines shows an election: its outcome, the candidates, and what will be written.
func electLines(s *model.Elect) []line {
	v := &s.Verdict
	st, outcome := good, "broker "+itoa(v.Leader)+" is elected"
	switch {
	case v.Leader == model.NoLeader:
		st, outcome = bad, "no leader: "+words.OrNone(v.Why)
	case v.Unclean:
		st, outcome = bad, outcome+", UNCLEAN: records may be lost"
	}
	out := []line{
		{{strong, "elect " + s.TopicPartition.String()}, {faint, " using strategy "}, {plain, v.Strategy.String()}},
		{{st, outcome}},
	}
	if text := cmp.Or(s.Setting, NoUncleanNeeded(v)); text != "" {
		out = append(out, line{{faint, text}})
	}
	out = append(out, CandidateLines(v)...)
	if v.New != nil {
		out = append(out, line{{faint, "writes "}, {plain, "leader " + model.LeaderName(v.New.Leader) + "  ISR " + model.IDsOrNone(v.New.ISR) + "  leader epoch " + itoa(v.New.LeaderEpoch)}})
	}
	if v.New != nil && v.Recipients != nil { // a journal does not have them
		out = append(out, line{{faint, "LeaderAndIsr goes to "}, {plain, model.IDsOrNone(v.Recipients)}})
	}
	return out
}

// CandidateLines lists an election's candidates in order. For each candidate that couldn't be
// elected, it gives the reason.
func CandidateLines(v *model.Verdict) []line {
	var out []line
	for i := range v.Candidates {
		c := &v.Candidates[i]
		st, mark := plain, "  "
		switch {
		case c.Broker == v.Leader && v.Unclean:
			st, mark = warn, "► "
		case c.Broker == v.Leader:
			st, mark = good, "► "
		case !c.Electable():
			st = bad
		}
		out = append(out, line{{st, mark + c.String()}})
	}
	return out
}

// NoUncleanNeeded returns a note explaining that the controller didn't need to read the unclean
// election config. The note applies only if v chose an in-sync leader for an offline partition.
// Otherwise the result is "".
func NoUncleanNeeded(v *model.Verdict) string {
	if v.Strategy == model.OfflineStrategy && v.New != nil && !v.Unclean {
		return "its ISR has an online replica, so the unclean election config is not read"
	}
	return ""
}
