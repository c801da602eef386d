package leaders

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/command"
)

// A Skew describes how unevenly preferred replicas are distributed across the live brokers.
type Skew struct {
	// Brokers holds the number of partitions for which each broker is the preferred replica. Before is
	// the current number. After is the number in the most even order, or the same if it is even enough.
	Brokers []command.BrokerLeaders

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
		skew.Brokers = append(skew.Brokers, command.BrokerLeaders{Broker: id, Before: current[id], After: best[id]})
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
