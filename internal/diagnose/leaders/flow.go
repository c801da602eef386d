package leaders

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// This file evens out the brokers' loads by solving a minimum-cost flow problem. A broker's load is
// the number of partitions that it leads.
//
// An overloaded broker can't always hand a partition directly to an underloaded one, because they
// may have no partition in common. But if A can hand one to B, and B can hand another to C, then A
// loses one and C gains one while B's load stays the same. So the brokers form a graph whose arcs
// are the possible handovers, and load moves along its cheapest paths.
//
// Brokers are identified by their index in a brokerIndex.

// A network is the residual graph of a minimum-cost flow from groups to brokers. Only brokers are
// nodes, so the cost of a search doesn't depend on the number of partitions.
type network struct {
	loads    []int    // by broker
	outgoing [][]*arc // by broker
	arcs     map[arcKey]*arc
}

// An arc is an edge of the network. It holds the moves that shift leadership from one broker to
// another at the same cost.
type arc struct {
	arcKey
	moves []move // may include moves that are no longer possible; see hasMove
}

type arcKey struct {
	from, to int // brokers
	cost     int // negative if the move undoes a more expensive choice
}

// A move shifts leadership of one of a group's partitions from one candidate to another.
type move struct {
	group    *group
	from, to int // indexes into group.brokers
}

// hasMove reports whether any of a's moves is still possible. To keep later calls fast, it discards
// impossible moves from the end of the list. If it returns true, the last move is a possible one.
func (a *arc) hasMove() bool {
	for len(a.moves) > 0 {
		if m := a.lastMove(); m.group.counts[m.from] > 0 {
			return true
		}
		a.moves = a.moves[:len(a.moves)-1]
	}
	return false
}

func (a *arc) lastMove() move { return a.moves[len(a.moves)-1] }

// balanceLoads balances leadership across brokers by adjusting each group's counts. It minimizes
// the sum of the squared loads, breaking ties by total cost. On entry, the loads must include every
// partition, and each partition must be assigned to its cheapest candidate.
//
// Partitions move only along cheapest paths, so the graph never has a negative cycle. The flow is
// therefore optimal once two conditions hold:
//   - No path ends at a broker with at least two fewer partitions than the broker it starts from.
//   - No negative-cost path ends at a broker with one fewer.
func balanceLoads(loads []int, groups []*group) {
	n := newNetwork(loads, groups)

	heaviestFirst := make([]int, len(loads))
	for b := range heaviestFirst {
		heaviestFirst[b] = b
	}

	for moved := true; moved; {
		moved = false
		slices.SortStableFunc(heaviestFirst, func(a, b int) int { return cmp.Compare(loads[b], loads[a]) })
		for _, b := range heaviestFirst {
			if n.unload(b) {
				moved = true
			}
		}
	}
}

func newNetwork(loads []int, groups []*group) *network {
	n := &network{loads: loads, outgoing: make([][]*arc, len(loads)), arcs: map[arcKey]*arc{}}

	// Shuffle the groups, with a fixed seed so that plans are repeatable. In their original order,
	// the last topics would be moved entirely and the first ones not at all.
	shuffled := rand.New(rand.NewPCG(1, 1)).Perm(len(groups))
	for _, i := range shuffled {
		for candidate, count := range groups[i].counts {
			if count > 0 {
				n.addMoves(groups[i], candidate)
			}
		}
	}
	return n
}

// addMoves adds a move from one of g's candidates to each of the others.
func (n *network) addMoves(g *group, from int) {
	for to := range g.brokers {
		if to == from {
			continue
		}

		key := arcKey{from: g.brokers[from], to: g.brokers[to], cost: g.costs[to] - g.costs[from]}
		a := n.arcs[key]
		if a == nil {
			a = &arc{arcKey: key}
			n.arcs[key] = a
			n.outgoing[a.from] = append(n.outgoing[a.from], a)
		}
		a.moves = append(a.moves, move{group: g, from: from, to: to})
	}
}

// unload shifts load from the source broker to less loaded brokers and reports whether it moved
// any. One path search is enough, because each path remains the cheapest until it is exhausted.
func (n *network) unload(source int) (moved bool) {
	if n.loads[source] == slices.Min(n.loads) {
		return false
	}

	paths := n.cheapestPaths(source)
	for {
		target, found := n.lightestReachable(paths)
		if !found {
			return moved
		}

		// With a gap of 1, the brokers would only trade loads, which helps only if it lowers the cost.
		gap := n.loads[source] - n.loads[target]
		helps := gap > 1 || (gap == 1 && paths.cost[target] < 0)
		if !helps {
			return moved
		}

		if paths.isOpen(target) {
			n.push(paths, target)
			moved = true
		} else {
			paths.lastArc[target] = nil // The path is exhausted, so try the next best target.
		}
	}
}
