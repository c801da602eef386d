package leaders

import (
	"math"
	"slices"
)

// This file finds the cheapest paths along which one broker can pass leadership to the others, and
// moves partitions along them. See flow.go for the network of brokers and arcs.

// A pathTree holds the cheapest path from one broker to each of the others.
type pathTree struct {
	source  int
	cost    []int  // by broker: the total cost of the path
	lastArc []*arc // by broker: the arc on which the path arrives, or nil if there is none or it is exhausted
}

// cheapestPaths searches the network from the source broker, using the Bellman-Ford algorithm.
func (n *network) cheapestPaths(source int) *pathTree {
	paths := &pathTree{
		source:  source,
		cost:    slices.Repeat([]int{math.MaxInt}, len(n.loads)),
		lastArc: make([]*arc, len(n.loads)),
	}
	paths.cost[source] = 0

	isQueued := make([]bool, len(n.loads))
	for queue := []int{source}; len(queue) > 0; queue = queue[1:] {
		b := queue[0]
		isQueued[b] = false
		for _, a := range n.outgoing[b] {
			cost := paths.cost[b] + a.cost
			if cost >= paths.cost[a.to] || !a.hasMove() {
				continue
			}

			paths.cost[a.to] = cost
			paths.lastArc[a.to] = a
			if !isQueued[a.to] {
				isQueued[a.to] = true
				queue = append(queue, a.to)
			}
		}
	}
	return paths
}

// isOpen reports whether every arc on the path to target still has a possible move.
func (t *pathTree) isOpen(target int) bool {
	for b := target; b != t.source; b = t.lastArc[b].from {
		if t.lastArc[b] == nil || !t.lastArc[b].hasMove() {
			return false
		}
	}
	return true
}

// lightestReachable returns the least loaded broker that has a path. It breaks ties by cost.
func (n *network) lightestReachable(paths *pathTree) (best int, found bool) {
	for b, last := range paths.lastArc {
		if last == nil {
			continue
		}
		isLighter := n.loads[b] < n.loads[best]
		isCheaper := n.loads[b] == n.loads[best] && paths.cost[b] < paths.cost[best]
		if !found || isLighter || isCheaper {
			best = b
			found = true
		}
	}
	return best, found
}

// push moves one partition along each arc of the path to target. The caller must just have checked
// that the path is open.
func (n *network) push(paths *pathTree, target int) {
	for b := target; b != paths.source; b = paths.lastArc[b].from {
		m := paths.lastArc[b].lastMove()
		m.group.counts[m.from]--
		m.group.counts[m.to]++

		// A candidate that gets its first partition of a group can now pass it on.
		if m.group.counts[m.to] == 1 {
			n.addMoves(m.group, m.to)
		}
	}
	n.loads[paths.source]--
	n.loads[target]++
}
