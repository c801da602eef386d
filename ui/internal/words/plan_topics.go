package words

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// A plan lists up to maxPlanPartitions changes of leaders one by one, and otherwise up to maxPlanTopics topics.
const maxPlanPartitions, maxPlanTopics = 10, 1000

// ExpectedByTopic returns p.Expect with the per-partition leader changes summarized as one line per topic. It
// returns nil if there are few enough changes to list individually or if the plan could lose records.
func ExpectedByTopic(p *model.Plan) []string {
	if p.Leaders == nil || len(p.Leaders.Changes) <= maxPlanPartitions || p.Risk == model.MayLoseData {
		return nil
	}
	all, moved := map[string]int{}, map[string]int{}
	for i := range p.Leaders.Changes {
		c := &p.Leaders.Changes[i]
		if c.Unclean {
			return nil
		}
		all[c.Topic]++
		if c.Moves() {
			moved[c.Topic]++
		}
	}
	lines := slices.DeleteFunc(slices.Clone(p.Expect), func(text string) bool {
		subject, _, _ := strings.Cut(text, ": ")
		tp, err := model.ParseTopicPartition(subject)
		return err == nil && all[tp.Topic] > 0 || strings.HasPrefix(text, model.ExpectRest) // that counts the other partitions
	})
	topics := slices.SortedFunc(maps.Keys(all), func(a, b string) int { return cmp.Or(model.InternalLast(a, b), strings.Compare(a, b)) })
	for i, topic := range topics {
		if i == maxPlanTopics {
			return append(lines, "and "+model.Plural(len(topics)-i, "more topic"))
		}
		text := topic + ": " + model.Plural(moved[topic], "new leader")
		if kept := all[topic] - moved[topic]; kept > 0 {
			text += ", " + itoa(kept) + " unchanged"
		}
		lines = append(lines, text)
	}
	return lines
}
