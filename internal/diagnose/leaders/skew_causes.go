package leaders

import (
	"maps"
	"math"
	"slices"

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

// LookPartlyDrained returns those of the LookDrained brokers that are still AwaitingElection. It returns nil
// unless they come last in those partitions' replica lists, where a drain would have put them.
func LookPartlyDrained(v *model.View) []int32 {
	drained := LookDrained(v)
	if drained == nil {
		return nil
	}

	stillLeading := map[int32]bool{}
	comeLast := true
	eachWithLivePreferred(v, func(part *model.Partition) {
		if !awaitsElection(part) || !slices.Contains(drained, part.Leader()) {
			return
		}
		stillLeading[part.Leader()] = true

		replicas := part.Assignment.Replicas
		afterLeader := replicas[slices.Index(replicas, part.Leader())+1:]
		if len(model.Without(afterLeader, drained)) > 0 {
			comeLast = false
		}
	})

	if !comeLast {
		return nil
	}
	return slices.Sorted(maps.Keys(stillLeading))
}

// AwaitingElection counts, for each broker, the partitions that it leads in place of a preferred replica
// that is live and in sync. For a drained broker, they are what is left of the drain.
func AwaitingElection(v *model.View) map[int32]int {
	counts := map[int32]int{}
	eachWithLivePreferred(v, func(part *model.Partition) {
		if awaitsElection(part) {
			counts[part.Leader()]++
		}
	})
	return counts
}

// awaitsElection reports whether a preferred election would replace part's leader. Its preferred replica must be live.
func awaitsElection(part *model.Partition) bool {
	preferred := part.Assignment.Replicas[0]
	canBeElected := slices.Contains(part.ISR(), preferred) && !IsMoving(part)
	return canBeElected && part.Leader() >= 0 && part.Leader() != preferred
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
