package words

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/command"
	"kstate/model/finding"
)

const (
	maxPlanPartitions = 10   // a plan with more leader changes than this is summarized by topic
	maxPlanTopics     = 1000 // the most topics that such a summary lists
)

// ExpectedByTopic returns p.Expect with the per-partition leader changes summarized as one line per topic. It
// returns nil if there are few enough changes to list individually or if the plan could lose records.
func ExpectedByTopic(p *command.Plan) []command.Expectation {
	if p.Leaders == nil || len(p.Leaders.Changes) <= maxPlanPartitions || p.Risk == command.MayLoseData {
		return nil
	}

	// Count each topic's partitions in the plan, and how many of them get a new leader.
	partitions := map[string]int{}
	newLeaders := map[string]int{}
	for i := range p.Leaders.Changes {
		change := &p.Leaders.Changes[i]
		if change.Unclean {
			return nil
		}
		partitions[change.Topic]++
		if change.Moves() {
			newLeaders[change.Topic]++
		}
	}

	// Drop the lines that the summary replaces.
	lines := slices.DeleteFunc(slices.Clone(p.Expect), func(e command.Expectation) bool {
		isSummarized := e.Kind == command.PartitionExpectation && partitions[e.Partition.Topic] > 0
		return isSummarized || e.Kind == command.OmittedExpectation
	})

	topics := slices.SortedFunc(maps.Keys(partitions), func(a, b string) int {
		return cmp.Or(finding.InternalLast(a, b), strings.Compare(a, b))
	})
	for i, topic := range topics {
		if i == maxPlanTopics {
			rest := "and " + text.Plural(len(topics)-i, "more topic")
			return append(lines, command.Expectation{Kind: command.OmittedExpectation, Text: rest})
		}

		line := topic + ": " + text.Plural(newLeaders[topic], "new leader")
		if unchanged := partitions[topic] - newLeaders[topic]; unchanged > 0 {
			line += ", " + text.Itoa(unchanged) + " unchanged"
		}
		lines = append(lines, command.Expectation{Text: line})
	}
	return lines
}
