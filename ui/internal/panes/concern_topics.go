package panes

import (
	"sort"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// TopicSuffixCache caches the result of topicsSuffix for each entry in the "Needs attention" list.
type TopicSuffixCache map[*finding.Concern]string

// get returns the suffix for c's partitions, computing it on first use.
func (cache TopicSuffixCache) get(c *finding.Concern) string {
	if cache[c] == "" {
		cache[c] = topicsSuffix(c.Partitions)
	}
	return cache[c]
}

// topicsSuffix says which topics the partitions belong to, as in " in orders" or " in 3 topics".
// The list must be sorted and not empty.
func topicsSuffix(partitions []model.TopicPartition) string {
	const maxCounted = 1000 // counting more topics would slow down the redraw

	topics := 0
	for rest := partitions; len(rest) > 0; topics++ {
		if topics == maxCounted {
			return " in over " + text.Plural(maxCounted, "topic")
		}
		nextTopic := sort.Search(len(rest), func(i int) bool { return rest[i].Topic != rest[0].Topic })
		rest = rest[nextTopic:]
	}

	if topics == 1 {
		return " in " + partitions[0].Topic
	}
	return " in " + text.Plural(topics, "topic")
}
