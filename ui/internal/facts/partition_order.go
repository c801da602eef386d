package facts

import (
	"cmp"
	"iter"
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/model/frame"
)

// A PartitionSource lists all partitions, least healthy first. Partitions with equally severe
// problems are ordered by topic, as in TopicSource, and then by number.
//
// A cluster can have too many partitions to sort for each frame, so the list is never built.
// Instead, First, Last, After and Before step through it, returning false at its ends. The list has
// two sections:
//
//	orders-1  offline           The unhealthy section comes from the ranking, which loads it on
//	clicks-0  under-replicated  demand. Partitions that no longer exist are skipped.
//
//	orders-0                    The healthy section is found by walking the view's topics.
//	orders-2
type PartitionSource struct {
	View    *model.View       // determines which partitions exist
	Ranking *PartitionRanking // determines their order; may be nil or come from an earlier frame
}

func (s PartitionSource) topics() TopicSource {
	return TopicSource{View: s.View, Services: s.Ranking.services()}
}

// Compare orders two partitions by their positions in the list.
func (s PartitionSource) Compare(a, b model.TopicPartition) int {
	return cmp.Or(
		cmp.Compare(s.Ranking.healthOf(a), s.Ranking.healthOf(b)),
		s.topics().Compare(a.Topic, b.Topic),
		cmp.Compare(a.Partition, b.Partition),
	)
}

// Has reports whether tp is in the list.
func (s PartitionSource) Has(tp model.TopicPartition) bool {
	p := s.View.Partition(tp)
	return p != nil && p.Assignment != nil && s.View.KnowsTopic(tp.Topic)
}

// First returns the first partition in the list.
func (s PartitionSource) First() (model.TopicPartition, bool) { return s.firstFrom(0) }

// Last returns the last partition in the list.
func (s PartitionSource) Last() (model.TopicPartition, bool) {
	lastTopic, _ := s.topics().Last()
	return s.Before(model.TP(lastTopic, afterLastPartition))
}

// After returns the partition that follows tp, even if tp no longer exists.
func (s PartitionSource) After(tp model.TopicPartition) (model.TopicPartition, bool) {
	if s.Ranking.healthOf(tp) == healthy {
		return s.nextHealthy(tp, forward)
	}
	return s.firstFrom(s.countUnhealthyBefore(tp) + 1)
}

// Before returns the partition that precedes tp, even if tp no longer exists.
func (s PartitionSource) Before(tp model.TopicPartition) (model.TopicPartition, bool) {
	if s.Ranking.healthOf(tp) == healthy {
		if previous, found := s.nextHealthy(tp, backward); found {
			return previous, true
		}
	}

	// No healthy partition precedes tp, so continue in the unhealthy section.
	for i := s.countUnhealthyBefore(tp) - 1; i >= 0; i-- {
		if previous := s.Ranking.unhealthy[i]; s.Has(previous) {
			return previous, true
		}
	}
	return model.TopicPartition{}, false
}

// countUnhealthyBefore returns the number of unhealthy partitions that precede tp, and makes sure
// that the ranking has loaded them.
func (s PartitionSource) countUnhealthyBefore(tp model.TopicPartition) int {
	// Load more of the ranking until it reaches tp or ends. Doubling the loaded part each time
	// keeps the number of searches small.
	count := 0
	for s.Ranking.loadThrough(count) && s.Compare(s.Ranking.unhealthy[count], tp) < 0 {
		s.Ranking.loadThrough(2 * count)
		count, _ = slices.BinarySearchFunc(s.Ranking.unhealthy, tp, s.Compare)
	}
	return count
}

// firstFrom returns the first existing partition at or after index start in the unhealthy section.
// If there is none, it returns the first healthy partition.
func (s PartitionSource) firstFrom(start int) (model.TopicPartition, bool) {
	for i := start; s.Ranking.loadThrough(i); i++ {
		if tp := s.Ranking.unhealthy[i]; s.Has(tp) {
			return tp, true
		}
	}

	firstTopic, _ := s.topics().First()
	return s.nextHealthy(model.TP(firstTopic, beforeFirstPartition), forward)
}

// AllPartitions yields every partition in the same order as a PartitionSource, but faster. Unlike a
// PartitionSource, it is safe to use from any goroutine.
func AllPartitions(f *frame.Frame, ranking *PartitionRanking) iter.Seq2[model.TopicPartition, query.Partition] {
	source := PartitionSource{View: f.Cluster(), Ranking: ranking}
	return func(yield func(model.TopicPartition, query.Partition) bool) {
		// The unhealthy section. This bypasses the ranking's cache, which isn't safe for concurrent use.
		for level := offline; level < healthy; level++ {
			for _, topic := range source.topics().Troubled() {
				for _, tp := range ranking.partitionsWith(topic, level) {
					if source.Has(tp) && !yield(tp, PartitionRowOf(f, tp)) {
						return
					}
				}
			}
		}

		// The healthy section.
		for topic := range source.topics().All {
			deleting := f.View.IsQueued(topic.Name)
			for n, p := range topic.Partitions() {
				tp := model.TP(topic.Name, n)
				if ranking.healthOf(tp) == healthy && !yield(tp, PartitionRow(f, tp, p, deleting)) {
					return
				}
			}
		}
	}
}
