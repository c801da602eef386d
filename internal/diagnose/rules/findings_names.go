package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// NamePartitions describes the given partitions. A short list is spelled out, and a longer one is
// summarized as counts per topic, largest first.
func NamePartitions(list []model.TopicPartition) string {
	if len(list) <= FewLines+1 {
		return text.FirstOf(list, len(list), ", ")
	}
	if topics := topicsOf(list); len(topics) == 1 {
		return fmt.Sprintf("%d partitions in %s", len(list), topics[0])
	}
	return fmt.Sprintf("%d partitions (%s)", len(list), countByTopic(list, FewLines))
}

// countByTopic summarizes list as partition counts per topic, naming at most maxTopics topics. For
// example: "5 in orders, clicks-0, and 2 more in 2 other topics".
func countByTopic(list []model.TopicPartition, maxTopics int) string {
	counts := map[string]int{}
	var firstOfTopic []model.TopicPartition
	for _, tp := range list {
		if counts[tp.Topic] == 0 {
			firstOfTopic = append(firstOfTopic, tp)
		}
		counts[tp.Topic]++
	}

	// Name the most affected topics first, and Kafka's internal topics last.
	slices.SortStableFunc(firstOfTopic, func(a, b model.TopicPartition) int {
		return cmp.Or(finding.InternalLast(a.Topic, b.Topic), counts[b.Topic]-counts[a.Topic])
	})

	var phrases []string
	remaining := len(list)
	for _, tp := range term.First(firstOfTopic, maxTopics) {
		count := counts[tp.Topic]
		if count == 1 {
			phrases = append(phrases, tp.String())
		} else {
			phrases = append(phrases, fmt.Sprintf("%d in %s", count, tp.Topic))
		}
		remaining -= count
	}
	if remaining > 0 {
		otherTopics := text.Plural(len(firstOfTopic)-maxTopics, "other topic")
		phrases = append(phrases, fmt.Sprintf("and %d more in %s", remaining, otherTopics))
	}
	return strings.Join(phrases, ", ")
}

// groupByTopic groups partitions by topic, in order of first appearance.
func groupByTopic(list []model.TopicPartition) (groups [][]model.TopicPartition) {
	indexOf := map[string]int{}
	for _, tp := range list {
		i, ok := indexOf[tp.Topic]
		if !ok {
			i = len(groups)
			indexOf[tp.Topic] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], tp)
	}
	return groups
}

// topicsOf returns the sorted, distinct topic names in list.
func topicsOf(list []model.TopicPartition) []string {
	topics := map[string]bool{}
	for _, tp := range list {
		topics[tp.Topic] = true
	}
	return sortedKeys(topics)
}

func partitionNames(list []model.TopicPartition) []string {
	names := make([]string, len(list))
	for i, tp := range list {
		names[i] = tp.String()
	}
	return names
}

// reportedPartitions returns the Finding.Reported value for a finding about the given partitions.
func reportedPartitions(list []model.TopicPartition) *finding.Reported {
	return &finding.Reported{Partitions: partitionNames(list)}
}

// Examples lists the given partitions by name, or summarizes them by topic if there are more than
// maxItemsShown.
func Examples(list []model.TopicPartition) string {
	if len(list) <= maxItemsShown {
		return text.FirstOf(list, maxItemsShown, ", ")
	}
	return countByTopic(list, FewLines)
}
