package leaders

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
)

// group are partitions that have the same candidates at the same costs, so that only their number matters.
type group struct {
	brokers []int // the candidates, as indexes
	costs   []int // of one partition on each
	counts  []int // how many partitions each has
}

// arc holds the groups in which a partition can go from one broker to another at the same cost.
type arc struct {
	from, to, cost int
	moves          []move // also those that are no longer possible; see next
}

// move is a group and two of its candidates.
type move struct {
	group    *group
	from, to int
}

// next is a move that is possible now, or nil.
func (a *arc) next() *move {
	for len(a.moves) > 0 {
		if m := &a.moves[len(a.moves)-1]; m.group.counts[m.from] > 0 {
			return m
		}
		a.moves = a.moves[:len(a.moves)-1]
	}
	return nil
}

// network is the residual graph of a minimum-cost flow from groups to brokers. It has only the brokers as
// nodes, so that a search costs the same however many partitions there are.
type network struct {
	loads []int
	out   [][]*arc // by broker
	arcs  map[[3]int]*arc
}

// spread changes the counts of the groups so that the sum of the squares of the loads is least and, among all
// such, the sum of the costs. loads has all partitions, and each must begin on its cheapest candidate.
//
// It moves partitions only along cheapest paths, so no cycle of moves ever gains anything. The flow is
// therefore optimal once no path leads to a broker that is lighter by two, or lighter by one at a gain.
func spread(loads []int, groups []*group) {
	n := &network{loads: loads, out: make([][]*arc, len(loads)), arcs: map[[3]int]*arc{}}
	// In the order of their names, the last topics would be moved entirely and the first ones not at all.
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(len(groups)) {
		for at, count := range groups[i].counts {
			if count > 0 {
				n.offer(groups[i], at)
			}
		}
	}
	heaviestFirst := make([]int, len(loads))
	for b := range heaviestFirst {
		heaviestFirst[b] = b
	}
	for moved := true; moved; {
		moved = false
		slices.SortStableFunc(heaviestFirst, func(a, b int) int { return cmp.Compare(loads[b], loads[a]) })
		for _, b := range heaviestFirst {
			moved = n.relieve(b) || moved
		}
	}
}

// offer adds the moves of a group away from one of its candidates.
func (n *network) offer(g *group, from int) {
	for to := range g.brokers {
		if to == from {
			continue
		}
		key := [3]int{g.brokers[from], g.brokers[to], g.costs[to] - g.costs[from]}
		a := n.arcs[key]
		if a == nil {
			a = &arc{from: key[0], to: key[1], cost: key[2]}
			n.arcs[key], n.out[a.from] = a, append(n.out[a.from], a)
		}
		a.moves = append(a.moves, move{g, from, to})
	}
}

// relieve moves load from a broker to lighter ones, and tells whether it could. The paths of one search stay
// the cheapest for as long as they can be used.
func (n *network) relieve(source int) (moved bool) {
	if n.loads[source] == slices.Min(n.loads) {
		return false
	}
	cost, via := n.cheapestPaths(source)
	for {
		best := -1
		for b, last := range via {
			if last != nil && (best < 0 || cmp.Or(cmp.Compare(n.loads[b], n.loads[best]), cmp.Compare(cost[b], cost[best])) < 0) {
				best = b
			}
		}
		if best < 0 {
			return moved
		}
		switch gap := n.loads[source] - n.loads[best]; {
		case gap < 1, gap == 1 && cost[best] >= 0:
			return moved
		case n.push(source, best, via):
			moved = true
		default:
			via[best] = nil
		}
	}
}

// cheapestPaths is the Bellman-Ford algorithm. via has the last arc of the path to each broker, or nil.
func (n *network) cheapestPaths(source int) (cost []int, via []*arc) {
	cost, via = slices.Repeat([]int{math.MaxInt}, len(n.loads)), make([]*arc, len(n.loads))
	cost[source] = 0
	queued := make([]bool, len(n.loads))
	for queue := []int{source}; len(queue) > 0; queue = queue[1:] {
		b := queue[0]
		queued[b] = false
		for _, a := range n.out[b] {
			if cost[b]+a.cost >= cost[a.to] || a.next() == nil {
				continue
			}
			cost[a.to], via[a.to] = cost[b]+a.cost, a
			if !queued[a.to] {
				queued[a.to], queue = true, append(queue, a.to)
			}
		}
	}
	return cost, via
}

// push moves one partition along each arc of a path, unless one of them is used up.
func (n *network) push(source, target int, via []*arc) bool {
	for b := target; b != source; b = via[b].from {
		if via[b] == nil || via[b].next() == nil {
			return false
		}
	}
	for b := target; b != source; b = via[b].from {
		m := *via[b].next()
		m.group.counts[m.from]--
		if m.group.counts[m.to]++; m.group.counts[m.to] == 1 {
			n.offer(m.group, m.to)
		}
	}
	n.loads[source]--
	n.loads[target]++
	return true
}

// deal returns the candidate for each partition of the group. They take turns, so that neighbours, which are
// partitions of one topic, get different leaders. This is smooth weighted round-robin.
func (g *group) deal() []int {
	total := 0
	for _, count := range g.counts {
		total += count
	}
	dealt, credit := make([]int, total), make([]int, len(g.counts))
	for i := range dealt {
		for at, count := range g.counts {
			credit[at] += count
		}
		at := slices.Index(credit, slices.Max(credit))
		credit[at] -= total
		dealt[i] = g.brokers[at]
	}
	return dealt
}
