package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/term"
	"kstate/model"
)

// NamePartitions describes the given partitions. A short list is spelled out, and a longer one is
// summarized as counts per topic, largest first.
func NamePartitions(list []model.TopicPartition) string {
	if len(list) <= FewLines+1 {
		return model.FirstOf(list, len(list), ", ")
	}
	if topics := topicsOf(list); len(topics) == 1 {
		return fmt.Sprintf("%d partitions in %s", len(list), topics[0])
	}
	return fmt.Sprintf("%d partitions (%s)", len(list), countByTopic(list, FewLines))
}

// countByTopic summarizes list as partition counts per topic, naming at most n topics.
func countByTopic(list []model.TopicPartition, n int) string {
	counts := map[string]int{}
	var firsts []model.TopicPartition // of each topic
	for _, tp := range list {
		if counts[tp.Topic] == 0 {
			firsts = append(firsts, tp)
		}
		counts[tp.Topic]++
	}
	slices.SortStableFunc(firsts, func(a, b model.TopicPartition) int {
		return cmp.Or(model.InternalLast(a.Topic, b.Topic), counts[b.Topic]-counts[a.Topic])
	})
	var shares []string
	left := len(list)
	for _, tp := range term.First(firsts, n) {
		share := tp.String()
		if counts[tp.Topic] > 1 {
			share = fmt.Sprintf("%d in %s", counts[tp.Topic], tp.Topic)
		}
		shares = append(shares, share)
		left -= counts[tp.Topic]
	}
	if left > 0 {
		shares = append(shares, fmt.Sprintf("and %d more in %s", left, model.Plural(len(firsts)-n, "other topic")))
	}
	return strings.Join(shares, ", ")
}

// groupByTopic groups partitions by topic, in order of first appearance.
func groupByTopic(list []model.TopicPartition) (groups [][]model.TopicPartition) {
	at := map[string]int{}
	for _, tp := range list {
		i, seen := at[tp.Topic]
		if !seen {
			i = len(groups)
			at[tp.Topic] = i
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
	return sorted(topics)
}

func partitionNames(list []model.TopicPartition) []string {
	names := make([]string, len(list))
	for i, tp := range list {
		names[i] = tp.String()
	}
	return names
}

// naming returns the Finding.Reported value for a finding about the given partitions.
func naming(list []model.TopicPartition) *model.Reported {
	return &model.Reported{Partitions: partitionNames(list)}
}

// Examples lists the given partitions by name, or summarizes them by topic if there are more than
// numbersShown.
func Examples(list []model.TopicPartition) string {
	if len(list) <= numbersShown {
		return model.FirstOf(list, numbersShown, ", ")
	}
	return countByTopic(list, FewLines)
}
