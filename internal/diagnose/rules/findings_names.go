package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/term"
	"kstate/model"
)

// NamePartitions names a few partitions, and counts many by topic, the largest share first.
func NamePartitions(list []model.TopicPartition) string {
	if len(list) <= FewLines+1 {
		return model.FirstOf(list, len(list), ", ")
	}
	if topics := topicsOf(list); len(topics) == 1 {
		return fmt.Sprintf("%d partitions in %s", len(list), topics[0])
	}
	return fmt.Sprintf("%d partitions (%s)", len(list), countByTopic(list, FewLines))
}

// countByTopic names at most n topics.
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

// groupByTopic keeps the order in which the topics first occur.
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

// topicsOf is sorted.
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

// naming is for a finding about several partitions.
func naming(list []model.TopicPartition) *model.Reported {
	return &model.Reported{Partitions: partitionNames(list)}
}

// Examples lists a few partitions, and counts many by topic.
func Examples(list []model.TopicPartition) string {
	if len(list) <= numbersShown {
		return model.FirstOf(list, numbersShown, ", ")
	}
	return countByTopic(list, FewLines)
}
