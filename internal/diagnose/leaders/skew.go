package leaders

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"kstate/model"
)

// A Skew describes how unevenly preferred replicas are distributed across the live brokers.
type Skew struct {
	// Brokers holds the number of partitions for which each broker is the preferred replica. Before is
	// the current number. After is the number in the most even order, or the same if it is even enough.
	Brokers []model.BrokerLeaders

	Reordering bool // the distribution is uneven, and reordering the replicas would improve it
	Placement  bool // the distribution is uneven in any order, because of where the replicas are
}

// isUneven reports whether a broker's partition count is far enough from its fair share to be worth
// correcting. Small topics alone can cause a difference of one or two.
func isUneven(count, fairShare int) bool {
	const (
		minDifference = 3
		tolerance     = 0.2 // as a fraction of the fair share
	)
	difference := max(count-fairShare, fairShare-count)
	return difference >= minDifference && float64(difference) > tolerance*float64(fairShare)
}

// SkewOf measures the distribution of preferred replicas using only replica order, ignoring the
// current ISRs. It leaves out partitions whose preferred replica is down, because that broker is
// expected to return.
func SkewOf(v *model.View) Skew {
	current := map[int32]int{}
	for _, id := range v.Live() {
		current[id] = 0
	}
	total := 0
	eachWithLivePreferred(v, func(part *model.Partition) {
		current[part.Assignment.Replicas[0]]++
		total++
	})

	isEven := func(counts map[int32]int) bool {
		return !slices.ContainsFunc(v.Live(), func(id int32) bool {
			fairShare := (total + len(current)/2) / len(current) // the rounded average
			return isUneven(counts[id], fairShare)
		})
	}
	best := current
	if !isEven(current) {
		best = mostEvenCounts(v)
	}

	skew := Skew{Placement: !isEven(best)}
	for _, id := range slices.Sorted(maps.Keys(current)) {
		skew.Brokers = append(skew.Brokers, model.BrokerLeaders{Broker: id, Before: current[id], After: best[id]})
		if isUneven(current[id], best[id]) {
			skew.Reordering = true
		}
	}
	return skew
}

// mostEvenCounts returns the number of partitions for which each broker would be the preferred
// replica after the best possible reordering.
func mostEvenCounts(v *model.View) map[int32]int {
	var choices []choice
	eachWithLivePreferred(v, func(part *model.Partition) {
		first := part.Assignment.Replicas[0]
		choices = append(choices, choice{leader: first, first: first, candidates: possibleFirstReplicas(v, part)})
	})

	counts := map[int32]int{}
	for _, id := range choose(choices, nil) {
		counts[id]++
	}
	return counts
}

// possibleFirstReplicas returns the sorted IDs of the brokers that a reorder could put first. A
// partition that is being reassigned or has observers can't be reordered.
func possibleFirstReplicas(v *model.View, part *model.Partition) []int32 {
	replicas := part.Assignment.Replicas
	if IsMoving(part) || len(part.SyncReplicas()) != len(replicas) {
		return []int32{replicas[0]}
	}
	ids := slices.Compact(slices.Sorted(slices.Values(replicas)))
	return slices.DeleteFunc(ids, func(id int32) bool { return !v.IsLive(id) })
}

// LessEven returns a warning if an election with the given per-broker counts would leave leadership
// clearly less balanced, and "" otherwise. It never warns about an election that brings partitions
// online, because that matters more than balance.
func LessEven(v *model.View, counts []model.LeaderCount) string {
	var before, after []int
	broughtOnline := 0
	addedImbalance := 0 // measured as the sum of the squared counts, which a balance minimizes
	for _, c := range counts {
		if v.IsLive(c.Broker) && c.Before+c.Gains > 0 {
			before = append(before, c.Before)
			after = append(after, c.After())
			broughtOnline += c.Gains - c.Loses
			addedImbalance += c.After()*c.After() - c.Before*c.Before
		}
	}
	if broughtOnline > 0 || addedImbalance <= 0 {
		return ""
	}

	// Warn only if the largest or the smallest count changes noticeably.
	if !isUneven(slices.Max(after), slices.Max(before)) && !isUneven(slices.Min(after), slices.Min(before)) {
		return ""
	}
	return fmt.Sprintf("leadership will be less balanced: %d to %d leaders per broker instead of %d to %d",
		slices.Min(after), slices.Max(after), slices.Min(before), slices.Max(before))
}

// PreferredIsLessEven reports whether a preferred election of all partitions would trigger the
// LessEven warning.
func PreferredIsLessEven(v *model.View) bool {
	gains := map[int32]int{}
	losses := map[int32]int{}
	eachWithLivePreferred(v, func(part *model.Partition) {
		preferred := part.Assignment.Replicas[0]
		if part.IsOnline() && slices.Contains(part.ISR(), preferred) && !IsMoving(part) {
			gains[preferred]++
			losses[part.Leader()]++
		}
	})

	var counts []model.LeaderCount
	for _, id := range v.Live() {
		counts = append(counts, model.LeaderCount{Broker: id, Before: v.Leads(id), Gains: gains[id], Loses: losses[id]})
	}
	return LessEven(v, counts) != ""
}

// eachWithLivePreferred calls visit for each partition whose preferred replica is live, skipping
// topics queued for deletion.
func eachWithLivePreferred(v *model.View, visit func(*model.Partition)) {
	for t := range v.Topics() {
		if v.IsQueued(t.Name) {
			continue
		}
		for _, part := range t.Partitions() {
			if replicas := part.Assignment.Replicas; len(replicas) > 0 && v.IsLive(replicas[0]) {
				visit(part)
			}
		}
	}
}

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
