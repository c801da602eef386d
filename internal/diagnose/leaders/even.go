package leaders

import (
	"encoding/binary"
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

// A brokerIndex numbers brokers from 0, so that slices can hold their data.
type brokerIndex struct {
	ids     []int32
	indexes map[int32]int
}

// intern returns the index of broker id, giving it the next one if it has none yet.
func (b *brokerIndex) intern(id int32) int {
	index, known := b.indexes[id]
	if !known {
		index = len(b.ids)
		b.indexes[id] = index
		b.ids = append(b.ids, id)
	}
	return index
}

// A group is a set of partitions with the same leader candidates and costs. The partitions are
// interchangeable, so the group tracks only how many are assigned to each broker.
type group struct {
	members []int // the partitions, as indexes into the list of choices

	// These have one element for each candidate.
	brokers []int // its index in the brokerIndex
	costs   []int // the cost of making it the leader of one partition
	counts  []int // how many of the partitions are assigned to it
}

// groupChoices puts equal choices in the same group, and adds all candidates to brokers.
func groupChoices(choices []choice, brokers *brokerIndex) []*group {
	// A reorder costs 1, so one leader change outweighs all possible reorders together.
	leaderChangeCost := len(choices) + 1

	var groups []*group
	groupsByKey := map[string]*group{}
	var key []byte
	for i := range choices {
		key = choices[i].appendKey(key[:0])
		g := groupsByKey[string(key)]
		if g == nil {
			g = newGroup(&choices[i], brokers, leaderChangeCost)
			groupsByKey[string(key)] = g
			groups = append(groups, g)
		}
		g.members = append(g.members, i)
	}
	return groups
}

// appendKey appends a grouping key for c to key. Choices with equal keys are interchangeable.
func (c *choice) appendKey(key []byte) []byte {
	key = binary.BigEndian.AppendUint32(key, uint32(c.leader))
	key = binary.BigEndian.AppendUint32(key, uint32(c.first))
	for _, id := range c.candidates {
		key = binary.BigEndian.AppendUint32(key, uint32(id))
	}
	return key
}

// newGroup returns an empty group for choices like c.
func newGroup(c *choice, brokers *brokerIndex, leaderChangeCost int) *group {
	g := &group{counts: make([]int, len(c.candidates))}
	for _, id := range c.candidates {
		cost := 0
		if id != c.leader {
			cost += leaderChangeCost
		}
		if id != c.first {
			cost++
		}
		g.brokers = append(g.brokers, brokers.intern(id))
		g.costs = append(g.costs, cost)
	}
	return g
}

// deal returns a broker index for each member of g, according to g.counts. It uses smooth weighted
// round-robin, so the counts 2 and 1 give A, B, A rather than A, A, B. That way, adjacent
// partitions, which usually belong to the same topic, get different leaders.
func (g *group) deal() []int {
	dealt := make([]int, len(g.members))
	credits := make([]int, len(g.counts))
	for i := range dealt {
		for candidate, count := range g.counts {
			credits[candidate] += count
		}
		richest := slices.Index(credits, slices.Max(credits))
		credits[richest] -= len(g.members)
		dealt[i] = g.brokers[richest]
	}
	return dealt
}
