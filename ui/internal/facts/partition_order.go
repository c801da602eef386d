package facts

import (
	"cmp"
	"iter"
	"slices"

	"kstate/internal/query"
	"kstate/model"
)

// PartitionSource is all partitions, in the order of their topics. Within a topic, those that take no writes
// come first.
type PartitionSource TopicSource

const maxPartition = 1<<31 - 1

// The halves of a topic, in their order.
const (
	failingHalf = iota
	servingHalf
)

func (s PartitionSource) topics() TopicSource { return TopicSource(s) }

// verdicts are those of a topic, if any of its partitions takes no writes.
func (s PartitionSource) verdicts(topic string) []model.PartitionService {
	if t := s.By.Topic(topic); t.Counts[model.ServiceOffline]+t.Counts.Refusing() > 0 {
		return t.Partitions
	}
	return nil
}

func findVerdict(list []model.PartitionService, n int32) (int, bool) {
	return slices.BinarySearchFunc(list, n, func(p model.PartitionService, n int32) int { return cmp.Compare(p.Partition, n) })
}

func halfOf(verdicts []model.PartitionService, n int32) int {
	if i, found := findVerdict(verdicts, n); found && verdicts[i].Service >= model.ServiceNoAcksAll {
		return failingHalf
	}
	return servingHalf
}

func (s PartitionSource) half(k model.TopicPartition) int {
	return halfOf(s.verdicts(k.Topic), k.Partition)
}

func (s PartitionSource) Compare(a, b model.TopicPartition) int {
	if a.Topic != b.Topic {
		return s.topics().Compare(a.Topic, b.Topic)
	}
	return cmp.Or(s.half(a)-s.half(b), cmp.Compare(a.Partition, b.Partition))
}

func (s PartitionSource) Has(k model.TopicPartition) bool {
	p := s.V.Partition(k)
	return p != nil && p.Assignment != nil && s.V.KnowsTopic(k.Topic)
}

func (s PartitionSource) First() (model.TopicPartition, bool) {
	topic, _ := s.topics().First()
	return s.firstOf(topic)
}

func (s PartitionSource) firstOf(topic string) (model.TopicPartition, bool) {
	return s.next(model.TP(topic, -1), failingHalf, +1)
}

func (s PartitionSource) Last() (model.TopicPartition, bool) {
	topic, _ := s.topics().Last()
	return s.next(model.TP(topic, maxPartition), servingHalf, -1)
}

func (s PartitionSource) After(k model.TopicPartition) (model.TopicPartition, bool) {
	return s.next(k, s.half(k), +1)
}

func (s PartitionSource) Before(k model.TopicPartition) (model.TopicPartition, bool) {
	return s.next(k, s.half(k), -1)
}

// next searches past a partition in one half of its topic, and then on in that direction.
func (s PartitionSource) next(k model.TopicPartition, half, direction int) (model.TopicPartition, bool) {
	edge, firstHalf := int32(-1), failingHalf
	if direction < 0 {
		edge, firstHalf = maxPartition, servingHalf
	}
	for more := true; more; {
		within := s.nextServing
		if half == failingHalf {
			within = s.nextFailing
		}
		if n, found := within(k, direction); found {
			return model.TP(k.Topic, n), true
		}
		if half != firstHalf {
			k.Topic, more = s.topics().next(k.Topic, s.topics().place(k.Topic), direction)
		}
		k.Partition, half = edge, servingHalf-half
	}
	return model.TopicPartition{}, false
}

func (s PartitionSource) nextFailing(k model.TopicPartition, direction int) (int32, bool) {
	list := s.verdicts(k.Topic)
	i, found := findVerdict(list, k.Partition)
	if found || direction < 0 {
		i += direction
	}
	for ; i >= 0 && i < len(list); i += direction {
		if p := list[i]; p.Service >= model.ServiceNoAcksAll && s.Has(model.TP(k.Topic, p.Partition)) {
			return p.Partition, true
		}
	}
	return 0, false
}

func (s PartitionSource) nextServing(k model.TopicPartition, direction int) (int32, bool) {
	t, verdicts, counts := s.V.Topic(k.Topic), s.verdicts(k.Topic), s.By.Topic(k.Topic).Counts
	if !s.V.KnowsTopic(k.Topic) || counts[model.ServiceOffline]+counts.Refusing() == t.PartitionCount() || direction > 0 && k.Partition == maxPartition {
		return 0, false
	}
	step := t.PartitionAfter
	if direction < 0 {
		step = t.PartitionBefore
	}
	n, p := step(k.Partition)
	for p != nil && halfOf(verdicts, n) == failingHalf {
		n, p = step(n)
	}
	return n, p != nil
}

// AllPartitions is quicker than walking the partitionSource.
func AllPartitions(f *model.Frame, by *model.Services) iter.Seq2[model.TopicPartition, query.Partition] {
	s := PartitionSource{f.Cluster(), by}
	return func(yield func(model.TopicPartition, query.Partition) bool) {
		for t := range s.topics().All {
			deleting, verdicts := f.View.IsQueued(t.Name), s.verdicts(t.Name)
			half := servingHalf
			if verdicts != nil {
				half = failingHalf
			}
			for ; half <= servingHalf; half++ {
				for n, p := range t.Partitions() {
					if tp := model.TP(t.Name, n); halfOf(verdicts, n) == half && !yield(tp, PartitionRow(f, tp, p, deleting)) {
						return
					}
				}
			}
		}
	}
}
