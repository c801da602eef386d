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

// This file names partitions and other subjects in messages, and keeps long lists of them short.

// ShortListLen is the most items that a short list spells out before it summarizes them. For example, up to
// this many findings of one kind get a line each, and any more share one line.
const ShortListLen = 3

// ListSubjects returns a comma-separated list of subjects in natural sort order, such as "orders-2,
// orders-10 and 4 more". It lists at most maxNames of them, with 0 meaning no limit.
func ListSubjects(subjects []string, maxNames int) string {
	// Sort a copy, because the slice belongs to the caller.
	if !slices.IsSortedFunc(subjects, term.NaturalOrder) {
		subjects = slices.SortedFunc(slices.Values(subjects), term.NaturalOrder)
	}

	limit := cmp.Or(maxNames, len(subjects))
	return text.Printable(text.FirstOf(subjects, limit, ", "))
}

// NamePartitions returns a short noun phrase for the given partitions, in one of these forms:
//
//	orders-0, orders-1
//	5 partitions in orders
//	6 partitions (5 in orders, clicks-0)
func NamePartitions(list []model.TopicPartition) string {
	// One extra name takes no more space than a summary would.
	if len(list) <= ShortListLen+1 {
		return strings.Join(partitionNames(list), ", ")
	}
	if topics := topicsOf(list); len(topics) == 1 {
		return fmt.Sprintf("%d partitions in %s", len(list), topics[0])
	}
	return fmt.Sprintf("%d partitions (%s)", len(list), countByTopic(list, ShortListLen))
}

// tooManyToNameEach reports whether NamePartitions summarizes the partitions instead of listing them.
func tooManyToNameEach(partitions []model.TopicPartition) bool {
	return len(partitions) > ShortListLen+1
}

// ListPartitions lists partitions for a message that has already given their number. Unlike NamePartitions, it
// names as many as maxItemsShown, and its summary of a longer list has no total: "20 in orders, clicks-0".
func ListPartitions(list []model.TopicPartition) string {
	if len(list) <= maxItemsShown {
		return strings.Join(partitionNames(list), ", ")
	}
	return countByTopic(list, ShortListLen)
}

// countByTopic summarizes list as partition counts per topic, naming at most maxTopics topics. For
// example: "5 in orders, clicks-0, and 2 more in 2 other topics".
func countByTopic(list []model.TopicPartition, maxTopics int) string {
	counts := map[string]int{}
	var firstOfTopic []model.TopicPartition // one for each topic; it is named if it is the topic's only one
	for _, tp := range list {
		if counts[tp.Topic] == 0 {
			firstOfTopic = append(firstOfTopic, tp)
		}
		counts[tp.Topic]++
	}

	// Name the most affected topics first, and Kafka's internal topics last.
	slices.SortStableFunc(firstOfTopic, func(a, b model.TopicPartition) int {
		return cmp.Or(finding.InternalLast(a.Topic, b.Topic), cmp.Compare(counts[b.Topic], counts[a.Topic]))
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

// partitionNames returns the name of each partition, such as "orders-0".
func partitionNames(list []model.TopicPartition) []string {
	names := make([]string, len(list))
	for i, tp := range list {
		names[i] = tp.String()
	}
	return names
}

// reportedPartitions returns a Finding.Reported value, the details that come from querying the brokers,
// that lists the given partitions.
func reportedPartitions(list []model.TopicPartition) *finding.Reported {
	return &finding.Reported{Partitions: partitionNames(list)}
}
