package facts

import (
	"cmp"
	"iter"
	"slices"

	"kstate/internal/query"
	"kstate/model"
)

// A PartitionSource lists all partitions, least healthy first. Partitions with equally severe
// problems are ordered by topic, as in TopicSource, and then by number.
type PartitionSource struct {
	V  *model.View
	By *PartitionRanking // may be nil, or of an earlier frame
}

const maxPartition = 1<<31 - 1

func (s PartitionSource) topics() TopicSource { return TopicSource{s.V, s.By.services()} }

func (s PartitionSource) Compare(a, b model.TopicPartition) int {
	return cmp.Or(cmp.Compare(s.By.harmOf(a), s.By.harmOf(b)), s.topics().Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

func (s PartitionSource) Has(k model.TopicPartition) bool {
	p := s.V.Partition(k)
	return p != nil && p.Assignment != nil && s.V.KnowsTopic(k.Topic)
}

func (s PartitionSource) First() (model.TopicPartition, bool) { return s.firstFrom(0) }

func (s PartitionSource) Last() (model.TopicPartition, bool) {
	topic, _ := s.topics().Last()
	return s.Before(model.TP(topic, maxPartition))
}

func (s PartitionSource) After(k model.TopicPartition) (model.TopicPartition, bool) {
	if s.By.harmOf(k) == unharmed {
		return s.nextUnharmed(k, +1)
	}
	return s.firstFrom(s.harmedBefore(k) + 1)
}

func (s PartitionSource) Before(k model.TopicPartition) (model.TopicPartition, bool) {
	if s.By.harmOf(k) == unharmed {
		if previous, found := s.nextUnharmed(k, -1); found {
			return previous, true
		}
	}
	for i := s.harmedBefore(k) - 1; i >= 0; i-- {
		if s.Has(s.By.harmed[i]) {
			return s.By.harmed[i], true
		}
	}
	return model.TopicPartition{}, false
}

// harmedBefore counts the harmed partitions that precede k.
func (s PartitionSource) harmedBefore(k model.TopicPartition) (n int) {
	for s.By.extendTo(n) && s.Compare(s.By.harmed[n], k) < 0 {
		s.By.extendTo(2 * n) // doubling keeps the searches few
		n, _ = slices.BinarySearchFunc(s.By.harmed, k, s.Compare)
	}
	return n
}

// firstFrom returns the first partition that still exists, from a place among the harmed ones on.
func (s PartitionSource) firstFrom(i int) (model.TopicPartition, bool) {
	for ; s.By.extendTo(i); i++ {
		if s.Has(s.By.harmed[i]) {
			return s.By.harmed[i], true
		}
	}
	topic, _ := s.topics().First()
	return s.nextUnharmed(model.TP(topic, -1), +1)
}

// nextUnharmed searches past a partition in its topic, and then on in that direction.
func (s PartitionSource) nextUnharmed(k model.TopicPartition, direction int) (model.TopicPartition, bool) {
	edge := int32(-1)
	if direction < 0 {
		edge = maxPartition
	}
	for more := true; more; k.Partition = edge {
		if n, found := s.nextUnharmedInTopic(k, direction); found {
			return model.TP(k.Topic, n), true
		}
		k.Topic, more = s.topics().next(k.Topic, s.topics().place(k.Topic), direction)
	}
	return model.TopicPartition{}, false
}

func (s PartitionSource) nextUnharmedInTopic(k model.TopicPartition, direction int) (int32, bool) {
	if !s.V.KnowsTopic(k.Topic) || (direction > 0 && k.Partition == maxPartition) {
		return 0, false
	}
	t := s.V.Topic(k.Topic)
	if counts := s.By.counts(k.Topic); slices.Max(counts[:]) == t.PartitionCount() {
		return 0, false
	}
	step := t.PartitionAfter
	if direction < 0 {
		step = t.PartitionBefore
	}
	n, p := step(k.Partition)
	for p != nil && s.By.harmOf(model.TP(k.Topic, n)) != unharmed {
		n, p = step(n)
	}
	return n, p != nil
}

// AllPartitions yields every partition in the same order as a PartitionSource, but faster. Unlike a
// PartitionSource, it is safe to use from any goroutine.
func AllPartitions(f *model.Frame, by *PartitionRanking) iter.Seq2[model.TopicPartition, query.Partition] {
	s := PartitionSource{f.Cluster(), by}
	return func(yield func(model.TopicPartition, query.Partition) bool) {
		for h := range unharmed {
			for _, topic := range s.topics().Troubled() {
				for _, tp := range by.withHarm(topic, h) {
					if s.Has(tp) && !yield(tp, PartitionRowOf(f, tp)) {
						return
					}
				}
			}
		}
		for t := range s.topics().All {
			deleting := f.View.IsQueued(t.Name)
			for n, p := range t.Partitions() {
				if tp := model.TP(t.Name, n); by.harmOf(tp) == unharmed && !yield(tp, PartitionRow(f, tp, p, deleting)) {
					return
				}
			}
		}
	}
}
