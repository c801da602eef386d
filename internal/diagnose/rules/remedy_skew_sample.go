package rules

import (
	"iter"

	"kstate/model"
)

// Remedies are tested on a simulated cluster that may have only some of the topics. This file chooses
// topics that reproduce a skew, in which one broker is the preferred replica of too many partitions.

// SkewSample returns a few topics to include in a simulation so that it reproduces the uneven
// distribution of preferred replicas. It returns nil if the distribution is even. It skips large
// topics, because a simulated reorder takes as long as a real one.
func (rp *remedyPlanner) SkewSample() (topics []string) {
	const (
		enoughPartitions     = 200
		largeTopicPartitions = 1000
	)
	if !rp.skew().Reordering {
		return nil // reordering the replicas would improve nothing
	}

	sampled := 0
	for t := range rp.topicsOfOverloadedBroker() {
		if sampled < enoughPartitions && t.PartitionCount() < largeTopicPartitions {
			topics = append(topics, t.Name)
			sampled += t.PartitionCount()
		}
	}
	return topics
}

// topicsOfOverloadedBroker yields the topics in which the most overloaded broker is the preferred replica
// of some partition. It skips topics that are queued for deletion.
func (rp *remedyPlanner) topicsOfOverloadedBroker() iter.Seq[*model.Topic] {
	overloaded, _ := rp.skewExtremes()
	return func(yield func(*model.Topic) bool) {
		for t := range rp.view.Topics() {
			if rp.preferredCountIn(t, overloaded.Broker) == 0 || rp.view.IsQueued(t.Name) {
				continue
			}
			if !yield(t) {
				return
			}
		}
	}
}

// preferredCountIn returns the number of partitions in t whose preferred replica is broker.
func (rp *remedyPlanner) preferredCountIn(t *model.Topic, broker int32) (n int) {
	for _, p := range t.Partitions() {
		if replicas := p.Assignment.Replicas; len(replicas) > 0 && replicas[0] == broker {
			n++
		}
	}
	return n
}
