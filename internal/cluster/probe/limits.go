package probe

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// maxInspected limits the number of partitions in an expensive query, meaning one that makes the
// broker read from disk or list producers.
const maxInspected = 500

// limitCount returns how many of total items to query b about. If the limit excludes any, it records
// a state.Gap, whose message names the items by pluralNoun, such as "partitions".
func (r *round) limitCount(b *broker, about state.Question, total int, pluralNoun string) int {
	if r.Everything || total <= maxInspected {
		return total
	}
	b.addLimitGap(about, maxInspected, total, pluralNoun)
	return maxInspected
}

// addLimitGap records that b was queried about only some items, because of a limit.
func (b *broker) addLimitGap(about state.Question, asked, total int, pluralNoun string) {
	why := fmt.Sprintf("kstate has asked about %d of %d %s (--ask-everything asks about all)", asked, total, pluralNoun)
	b.addGap(about, why)
}

// largest returns the n largest partitions in sizes, sorted by topic and partition.
func largest(sizes map[model.TopicPartition]int64, n int) []model.TopicPartition {
	// Start in order of name, so that ties don't depend on the map's order.
	list := sortedPartitions(sizes)
	slices.SortStableFunc(list, func(x, y model.TopicPartition) int { return cmp.Compare(sizes[y], sizes[x]) })

	list = list[:min(n, len(list))]
	slices.SortFunc(list, model.TopicPartition.Compare)
	return list
}
