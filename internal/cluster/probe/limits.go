package probe

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// maxInspected is for how many partitions a broker is asked what makes it read its disk, or list producers.
const maxInspected = 500

// limitCount returns how many items to query b about, given the total number of items. If the limit
// excludes any, it records a state.Gap. The last argument is a plural noun, such as "partitions",
// for the gap's message.
func (r *round) limitCount(b *broker, about state.Question, all int, things string) int {
	if r.Everything || all <= maxInspected {
		return all
	}
	b.addLimitGap(about, maxInspected, all, things)
	return maxInspected
}

func (b *broker) addLimitGap(about state.Question, asked, all int, things string) {
	b.addGap(about, fmt.Sprintf("kstate has asked about %d of %d %s (--ask-everything asks about all)", asked, all, things))
}

// largest returns the n largest partitions in sizes, sorted by topic and partition.
func largest(sizes map[model.TopicPartition]int64, n int) []model.TopicPartition {
	list := sortedPartitions(sizes)
	slices.SortStableFunc(list, func(x, y model.TopicPartition) int { return cmp.Compare(sizes[y], sizes[x]) })
	list = list[:min(n, len(list))]
	slices.SortFunc(list, model.TopicPartition.Compare)
	return list
}
