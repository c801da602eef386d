package leaders

import (
	"slices"

	"kstate/model"
)

// This file chooses leaders so that every broker leads about as many partitions as the others. It
// works in three steps:
//
//  1. Put interchangeable partitions in one group, and assign each partition to its cheapest
//     candidate, which is normally its current leader.
//  2. Shift partitions between brokers until the loads are even (see balanceLoads). This step
//     changes only how many partitions of each group a broker gets.
//  3. Deal each group's partitions out to the brokers according to those counts.

// A choice describes one partition for which a leader must be chosen.
type choice struct {
	leader     int32   // the current leader; choosing another broker costs a leader change
	first      int32   // the current first replica; choosing another broker costs a reorder
	candidates []int32 // the brokers that may lead; sorted and not empty
}

// Spread picks one broker from each list of candidates so that the resulting loads are as even as
// possible. loads holds each broker's existing load. No list may be empty.
func Spread(candidates [][]int32, loads map[int32]int) []int32 {
	choices := make([]choice, len(candidates))
	for i, ids := range candidates {
		choices[i] = choice{leader: model.NoLeader, first: model.NoLeader, candidates: ids}
	}
	return choose(choices, loads)
}

// choose picks a leader for each choice so that leaders are spread as evenly as possible. It breaks
// ties by the fewest leader changes and then by the fewest reorders. fixedLoads holds the number of
// other partitions that each broker leads.
func choose(choices []choice, fixedLoads map[int32]int) []int32 {
	brokers := &brokerIndex{indexes: map[int32]int{}}
	groups := groupChoices(choices, brokers)

	loads := make([]int, len(brokers.ids))
	for broker, id := range brokers.ids {
		loads[broker] = fixedLoads[id]
	}
	for _, g := range groups {
		cheapest := slices.Index(g.costs, slices.Min(g.costs))
		g.counts[cheapest] = len(g.members)
		loads[g.brokers[cheapest]] += len(g.members)
	}

	balanceLoads(loads, groups)

	chosen := make([]int32, len(choices))
	for _, g := range groups {
		for i, broker := range g.deal() {
			chosen[g.members[i]] = brokers.ids[broker]
		}
	}
	return chosen
}
