package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// sortedKeys returns the keys of m in ascending order.
func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

// flattenPartitions flattens a map from topic names to partition numbers into a list, ordered by topic.
func flattenPartitions(byTopic map[string][]int32) (list []model.TopicPartition) {
	for _, topic := range sortedKeys(byTopic) {
		for _, n := range byTopic[topic] {
			list = append(list, model.TP(topic, n))
		}
	}
	return list
}

// capitalizeFirst capitalizes the first letter of the given text. The text must not begin with a
// case-sensitive name.
func capitalizeFirst(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// maxItemsShown is the most items that a message lists before it abbreviates the rest.
const maxItemsShown = 12

// overlap reports whether a and b have a broker in common.
func overlap(a, b []int32) bool {
	return slices.ContainsFunc(a, func(id int32) bool { return slices.Contains(b, id) })
}
