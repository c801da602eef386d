package facts

import (
	"math"
	"slices"

	"kstate/model"
)

// This file steps through the healthy section of a PartitionSource. The ranking lists only unhealthy
// partitions, so the healthy ones are found by walking the topics in order and skipping the others.

// These partition numbers are starting points for searching a whole topic forward or backward.
const (
	beforeFirstPartition = -1
	afterLastPartition   = math.MaxInt32
)

// nextHealthy returns the nearest healthy partition beyond from in the given direction. It searches
// the rest of from's topic, and then one topic after another.
func (s PartitionSource) nextHealthy(from model.TopicPartition, dir direction) (model.TopicPartition, bool) {
	topics := s.topics()
	for {
		if n, found := s.nextHealthyInTopic(from, dir); found {
			return model.TP(from.Topic, n), true
		}

		nextTopic, found := topics.next(from.Topic, topics.slot(from.Topic), dir)
		if !found {
			return model.TopicPartition{}, false
		}
		if dir == forward {
			from = model.TP(nextTopic, beforeFirstPartition)
		} else {
			from = model.TP(nextTopic, afterLastPartition)
		}
	}
}

// nextHealthyInTopic is like nextHealthy, but stays within from's topic and returns a partition number.
func (s PartitionSource) nextHealthyInTopic(from model.TopicPartition, dir direction) (int32, bool) {
	if !s.View.KnowsTopic(from.Topic) || (dir == forward && from.Partition == afterLastPartition) {
		return 0, false
	}

	// Don't scan a topic whose partitions all have the same problem.
	topic := s.View.Topic(from.Topic)
	counts := s.Ranking.countProblems(from.Topic)
	if slices.Max(counts[:]) == topic.PartitionCount() {
		return 0, false
	}

	step := topic.PartitionAfter
	if dir == backward {
		step = topic.PartitionBefore
	}
	n, p := step(from.Partition)
	for p != nil && s.Ranking.healthOf(model.TP(from.Topic, n)) != healthy {
		n, p = step(n)
	}
	return n, p != nil
}
