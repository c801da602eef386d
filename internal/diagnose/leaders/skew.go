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
	// Brokers has for how many partitions each is the preferred replica: now, and in the most even order.
	Brokers []model.BrokerLeaders
	// Reordering tells that they are uneven, and that another order of the same replicas helps.
	Reordering bool
	// Placement tells that they are uneven, and stay so in any order.
	Placement bool
}

// isUneven reports whether a broker's partition count is far enough from its fair share to be worth
// correcting. Small topics alone can cause a difference of one or two.
func isUneven(has, share int) bool {
	const minDifference, tolerance = 3, 0.2
	difference := max(has-share, share-has)
	return difference >= minDifference && float64(difference) > tolerance*float64(share)
}

// SkewOf measures the distribution of preferred replicas using only replica order, ignoring the
// current ISRs. It leaves out partitions whose preferred replica is down, because that broker is
// expected to return.
func SkewOf(v *model.View) (s Skew) {
	preferred, total := map[int32]int{}, 0
	for _, id := range v.Live() {
		preferred[id] = 0
	}
	eachPreferred(v, func(part *model.Partition) {
		preferred[part.Assignment.Replicas[0]]++
		total++
	})
	spreadOut := func(counts map[int32]int) bool {
		return !slices.ContainsFunc(v.Live(), func(id int32) bool { return isUneven(counts[id], (total+len(preferred)/2)/len(preferred)) })
	}
	best := preferred
	if !spreadOut(preferred) {
		best = mostEvenOrder(v)
	}
	for _, id := range slices.Sorted(maps.Keys(preferred)) {
		s.Brokers = append(s.Brokers, model.BrokerLeaders{Broker: id, Before: preferred[id], After: best[id]})
		s.Reordering = s.Reordering || isUneven(preferred[id], best[id])
	}
	s.Placement = !spreadOut(best)
	return s
}

// LessEven returns a warning if an election with the given per-broker counts would leave leadership
// clearly less balanced, and "" otherwise. It never warns about an election that brings partitions
// online, because that matters more than balance.
func LessEven(v *model.View, counts []model.LeaderCount) string {
	var before, after []int
	var broughtOnline, addedSquares int // a balance minimizes the sum of the squares
	for _, c := range counts {
		if v.IsLive(c.Broker) && c.Before+c.Gains > 0 {
			before = append(before, c.Before)
			after = append(after, c.After())
			broughtOnline += c.Gains - c.Loses
			addedSquares += c.After()*c.After() - c.Before*c.Before
		}
	}
	if broughtOnline > 0 || addedSquares <= 0 {
		return ""
	}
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
	loses := map[int32]int{}
	eachPreferred(v, func(part *model.Partition) {
		if first := part.Assignment.Replicas[0]; part.IsOnline() && slices.Contains(part.ISR(), first) && !IsMoving(part) {
			gains[first]++
			loses[part.Leader()]++
		}
	})
	var counts []model.LeaderCount
	for _, id := range v.Live() {
		counts = append(counts, model.LeaderCount{Broker: id, Before: v.Leads(id), Gains: gains[id], Loses: loses[id]})
	}
	return LessEven(v, counts) != ""
}

// eachPreferred calls visit for each partition whose preferred replica is live, skipping topics
// queued for deletion.
func eachPreferred(v *model.View, visit func(*model.Partition)) {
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

func mostEvenOrder(v *model.View) map[int32]int {
	var choices []choice
	eachPreferred(v, func(part *model.Partition) {
		first := part.Assignment.Replicas[0]
		candidates := []int32{first}
		if !IsMoving(part) && len(part.SyncReplicas()) == len(part.Assignment.Replicas) {
			candidates = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(part.Assignment.Replicas))), func(id int32) bool { return !v.IsLive(id) })
		}
		choices = append(choices, choice{leader: first, first: first, candidates: candidates})
	})
	counts := map[int32]int{}
	for _, id := range choose(choices, nil) {
		counts[id]++
	}
	return counts
}

// LookDrained returns the live brokers that appear to have been drained. ZooKeeper keeps no record
// of a drain, so it looks for brokers that are the preferred replica for almost none of their
// replicated partitions. If most brokers qualify, it returns nil, because the real problem is then
// that the others are preferred too often.
func LookDrained(v *model.View) (ids []int32) {
	const minShare, hardlyAny = 2, 0.1
	first, share := map[int32]float64{}, map[int32]float64{}
	eachPreferred(v, func(part *model.Partition) {
		if replicas := part.Assignment.Replicas; len(replicas) > 1 {
			first[replicas[0]]++
			for _, id := range replicas {
				share[id] += 1 / float64(len(replicas))
			}
		}
	})
	for _, id := range v.Live() {
		switch {
		case math.Round(share[id]) < minShare:
		case first[id] < hardlyAny*share[id]:
			ids = append(ids, id)
		case first[id] < share[id]/2: // a drain would have given it more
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
	const minPartitions = 3 // fewer share a broker by chance
	t := v.Topic(topic)
	if t == nil || v.IsQueued(topic) {
		return 0, false
	}
	first := map[int32]bool{}
	for _, part := range t.Partitions() {
		if part.Assignment == nil || len(part.ISR()) < 2 || len(part.Assignment.Replicas) < 2 || IsMoving(part) {
			return 0, false
		}
		id = part.Assignment.Replicas[0]
		first[id] = true
	}
	return id, len(first) == 1 && t.PartitionCount() >= minPartitions
}
