package leaders

import (
	"encoding/binary"
	"slices"

	"kstate/model"
)

// A choice describes one partition's leader candidates, along with its current leader and first replica.
type choice struct {
	leader     int32   // it costs a change to choose another
	first      int32   // it costs a reorder to choose another
	candidates []int32 // sorted; not empty
}

// Spread picks one broker from each list of candidates so that the resulting loads are as even as
// possible. The map holds each broker's existing load. No list may be empty.
func Spread(candidates [][]int32, loads map[int32]int) []int32 {
	choices := make([]choice, len(candidates))
	for i, ids := range candidates {
		choices[i] = choice{leader: model.NoLeader, first: model.NoLeader, candidates: ids}
	}
	return choose(choices, loads)
}

// choose picks a leader for each choice so that leaders are spread as evenly as possible. It breaks
// ties by the fewest leader changes and then by the fewest reorders. The map holds the number of
// other partitions that each broker leads.
func choose(choices []choice, fixed map[int32]int) []int32 {
	var ids []int32
	var loads []int
	indexes := map[int32]int{}
	indexOf := func(id int32) int {
		i, known := indexes[id]
		if !known {
			i, indexes[id] = len(ids), len(ids)
			ids, loads = append(ids, id), append(loads, fixed[id])
		}
		return i
	}
	changeCost := len(choices) + 1 // more than all reorders together
	var groups []*group
	var members [][]int
	byKey := map[string]int{}
	var key []byte
	for i := range choices {
		c := &choices[i]
		key = c.appendKey(key[:0])
		at, known := byKey[string(key)]
		if !known {
			at, byKey[string(key)] = len(groups), len(groups)
			groups, members = append(groups, c.newGroup(indexOf, changeCost)), append(members, nil)
		}
		g := groups[at]
		cheapest := slices.Index(g.costs, slices.Min(g.costs))
		g.counts[cheapest]++
		loads[g.brokers[cheapest]]++
		members[at] = append(members[at], i)
	}
	balanceLoads(loads, groups)
	chosen := make([]int32, len(choices))
	for at, g := range groups {
		for i, broker := range g.deal() {
			chosen[members[at][i]] = ids[broker]
		}
	}
	return chosen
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

func (c *choice) newGroup(indexOf func(int32) int, changeCost int) *group {
	g := &group{counts: make([]int, len(c.candidates))}
	for _, id := range c.candidates {
		cost := 0
		if id != c.leader {
			cost += changeCost
		}
		if id != c.first {
			cost++
		}
		g.brokers, g.costs = append(g.brokers, indexOf(id)), append(g.costs, cost)
	}
	return g
}
