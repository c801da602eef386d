package leaders

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// reasonsShown is how many reasons a sentence gives.
const reasonsShown = 3

// Shortfall explains why p doesn't fully reach its goal. It returns "" if p does reach it or is nil.
func Shortfall(p *model.LeaderPlan) string {
	if p.Unmet() == nil {
		return ""
	}
	unmet := slices.DeleteFunc(slices.Clone(p.Skips), func(s model.LeaderSkip) bool { return !s.Unmet })
	text := byReason(unmet, (*model.LeaderSkip).String)
	if p.Command.Goal == model.RestoreLeaders {
		text += ". Run it again later"
	}
	return text
}

// missesText describes the given misses, grouped by reason. The format string receives two
// arguments for each group: its partition names and its reason.
func missesText(format string, misses []Miss) string {
	var groups []model.LeaderSkip
	index := map[string]int{}
	for _, m := range misses {
		i, known := index[m.Why]
		if !known {
			i, index[m.Why] = len(groups), len(groups)
			groups = append(groups, model.LeaderSkip{Why: m.Why})
		}
		groups[i].Partitions = append(groups[i].Partitions, m.TopicPartition)
	}
	return byReason(groups, func(g *model.LeaderSkip) string {
		const named = 3
		return fmt.Sprintf(format, model.FirstOf(g.Partitions, named, ", "), g.Why)
	})
}

// byReason describes the first few groups and summarizes the rest as a partition count.
func byReason(groups []model.LeaderSkip, describe func(*model.LeaderSkip) string) string {
	var parts []string
	rest := 0
	for i := range groups {
		if i < reasonsShown {
			parts = append(parts, describe(&groups[i]))
		} else {
			rest += len(groups[i].Partitions)
		}
	}
	if rest > 0 {
		parts = append(parts, fmt.Sprintf("and %d more for other reasons", rest))
	}
	return strings.Join(parts, "; ")
}
