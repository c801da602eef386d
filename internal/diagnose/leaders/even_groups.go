package leaders

import (
	"encoding/binary"
	"slices"
)

// Many partitions have the same leader and candidates. The solver (see choose) handles them in groups,
// which keeps it fast on a large cluster.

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
