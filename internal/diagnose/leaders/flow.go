package leaders

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
)

// A group is a set of partitions with the same leader candidates and costs. The partitions are
// interchangeable, so the group tracks only how many are assigned to each broker.
type group struct {
	brokers []int // the candidates, as indexes
	costs   []int // of one partition on each
	counts  []int // how many partitions each has
}

// An arc is an edge of the flow network. It holds the moves that shift leadership from one broker
// to another at the same cost.
type arc struct {
	from, to, cost int
	moves          []move // also those that are no longer possible; see next
}

// A move shifts leadership of one of a group's partitions from one candidate to another.
type move struct {
	group    *group
	from, to int
}

// next returns one of the arc's moves that is still possible, or nil if there is none.
func (a *arc) next() *move {
	for len(a.moves) > 0 {
		if m := &a.moves[len(a.moves)-1]; m.group.counts[m.from] > 0 {
			return m
		}
		a.moves = a.moves[:len(a.moves)-1]
	}
	return nil
}

// A network is the residual graph of a minimum-cost flow from groups to brokers. Only brokers are
// nodes, so the cost of a search doesn't depend on the number of partitions.
type network struct {
	loads []int
	out   [][]*arc // by broker
	arcs  map[[3]int]*arc
}

// balanceLoads balances leadership across brokers by adjusting each group's counts. It minimizes the sum
// of the squared loads, breaking ties by total cost. On entry, the loads must include every
// partition, and each partition must be assigned to its cheapest candidate.
//
// Partitions move only along cheapest paths, so the graph never has a negative cycle. The flow is
// therefore optimal once two conditions hold:
//   - No path ends at a broker with at least two fewer partitions than the broker it starts from.
//   - No negative-cost path ends at a broker with one fewer.
func balanceLoads(loads []int, groups []*group) {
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

// offer adds moves to the network that lead from one of g's candidates, identified by its index, to
// each of the others.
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

// relieve shifts load from the source broker to less loaded brokers and reports whether it moved
// any. One path search is enough, because each path remains the cheapest until it is exhausted.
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

// cheapestPaths finds the cheapest path from the source broker to each other broker using the Bellman-Ford
// algorithm. It returns each path's cost and last arc. The arc is nil if there is no path.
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

// push moves one partition along each arc of the path from source to target. If any arc is
// exhausted, it changes nothing and returns false.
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

// deal assigns a broker to each partition in g according to g.counts. It uses smooth weighted round-robin so
// that adjacent partitions, which usually belong to the same topic, get different leaders.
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
