package leaders

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/command"
)

// Limits that keep a summary of skipped partitions short.
const (
	maxReasons             = 3
	maxPartitionsPerReason = 3
)

// Shortfall explains why p doesn't fully reach its goal. It returns "" if p does reach it or is nil.
func Shortfall(p *command.LeaderPlan) string {
	if p.Unmet() == nil {
		return ""
	}

	unmet := slices.DeleteFunc(slices.Clone(p.Skips), func(s command.LeaderSkip) bool { return !s.Unmet })
	description := describeGroups(unmet, (*command.LeaderSkip).String)
	if p.Command.Goal == command.RestoreLeaders {
		description += ". Run it again later"
	}
	return description
}

// missesText describes the given misses, grouped by reason. The format string receives two
// arguments for each group: its partition names and its reason.
func missesText(format string, misses []Miss) string {
	var groups []command.LeaderSkip
	indexByReason := map[string]int{}
	for _, m := range misses {
		i, known := indexByReason[m.Why]
		if !known {
			i = len(groups)
			indexByReason[m.Why] = i
			groups = append(groups, command.LeaderSkip{Why: m.Why})
		}
		groups[i].Partitions = append(groups[i].Partitions, m.TopicPartition)
	}

	return describeGroups(groups, func(g *command.LeaderSkip) string {
		return fmt.Sprintf(format, text.FirstOf(g.Partitions, maxPartitionsPerReason, ", "), g.Why)
	})
}

// describeGroups describes the first few groups and summarizes the rest as a partition count.
func describeGroups(groups []command.LeaderSkip, describe func(*command.LeaderSkip) string) string {
	var parts []string
	omitted := 0
	for i := range groups {
		if i < maxReasons {
			parts = append(parts, describe(&groups[i]))
		} else {
			omitted += len(groups[i].Partitions)
		}
	}

	if omitted > 0 {
		parts = append(parts, fmt.Sprintf("and %d more for other reasons", omitted))
	}
	return strings.Join(parts, "; ")
}
