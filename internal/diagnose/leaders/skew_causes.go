package leaders

import (
	"math"

	"kstate/model"
)

// A partition's preferred replica is the first in its replica list. This file recognizes two reasons
// why some brokers are first much more often than others: a drain, and a topic that favors one broker.

// LookDrained returns the live brokers that appear to have been drained. ZooKeeper keeps no record
// of a drain, so it looks for brokers that are the preferred replica for almost none of their
// replicated partitions. If most brokers qualify, it returns nil, because the real problem is then
// that the others are preferred too often.
func LookDrained(v *model.View) (ids []int32) {
	const (
		minFairShare    = 2   // partitions
		drainedFraction = 0.1 // of the fair share
	)

	// A broker's fair share is how often it would be first if each partition's order were random.
	timesFirst := map[int32]float64{}
	fairShare := map[int32]float64{}
	eachWithLivePreferred(v, func(part *model.Partition) {
		if replicas := part.Assignment.Replicas; len(replicas) > 1 {
			timesFirst[replicas[0]]++
			for _, id := range replicas {
				fairShare[id] += 1 / float64(len(replicas))
			}
		}
	})

	for _, id := range v.Live() {
		switch {
		case math.Round(fairShare[id]) < minFairShare:
			// The broker has too few replicas to tell.
		case timesFirst[id] < drainedFraction*fairShare[id]:
			ids = append(ids, id)
		case timesFirst[id] < fairShare[id]/2:
			// Draining other brokers would have given this one more, so the skew has another cause.
			return nil
		}
	}

	if 2*len(ids) > len(v.Live()) {
		return nil
	}
	return ids
}

// FirstInEveryList returns the broker that is the preferred replica for every partition of topic.
// It returns false if there is no such broker, the topic has too few partitions to matter, or
// reordering wouldn't help.
func FirstInEveryList(v *model.View, topic string) (id int32, found bool) {
	const minPartitions = 3 // Fewer partitions may share a broker by chance.

	t := v.Topic(topic)
	if t == nil || v.IsQueued(topic) {
		return 0, false
	}

	firstReplicas := map[int32]bool{}
	for _, part := range t.Partitions() {
		hasOtherCandidate := part.Assignment != nil && len(part.ISR()) > 1 && len(part.Assignment.Replicas) > 1
		if !hasOtherCandidate || IsMoving(part) {
			return 0, false
		}
		id = part.Assignment.Replicas[0]
		firstReplicas[id] = true
	}
	return id, len(firstReplicas) == 1 && t.PartitionCount() >= minPartitions
}
