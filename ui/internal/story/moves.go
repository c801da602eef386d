package story

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// Moves holds the totals of some state transitions, such as those of a phase or of a whole event.
// The state diagrams show these totals on their edges.
type Moves struct {
	Edges          EdgeCounts      // the transitions that succeeded
	Refusals       EdgeCounts      // the transitions that failed
	RefusedMembers []model.Replica // the partitions or replicas that failed to move; a long list is cut short
}

// maxRefusedMembers limits the growth of Moves.RefusedMembers. It is more than a grid of replicas can show.
const maxRefusedMembers = 1000

// addTransition counts n transitions that succeeded or failed in the same way as t.
func (m *Moves) addTransition(t graph.Transition, n int) {
	if t.Refused {
		m.addRefusal(t, n)
	} else {
		m.Edges.Add(EdgeCount{t.Edge, n})
	}
}

// addRefusal counts n failed transitions along t's edge.
func (m *Moves) addRefusal(t graph.Transition, n int) {
	m.Refusals.Add(EdgeCount{t.Edge, n})
	if len(m.RefusedMembers) < maxRefusedMembers {
		m.RefusedMembers = append(m.RefusedMembers, t.Subject)
	}
}

func (m *Moves) isEmpty() bool { return m.Edges == nil && m.Refusals == nil }

// Include adds the totals of other to m.
func (m *Moves) Include(other *Moves) {
	m.Edges.Add(other.Edges...)
	m.Refusals.Add(other.Refusals...)
	m.RefusedMembers = append(m.RefusedMembers, other.RefusedMembers...)
}

// An EdgeCount is the number of transitions from one state to another.
type EdgeCount struct {
	graph.Edge
	N int
}

// EdgeCounts lists numbers of transitions by their edge in a state diagram.
type EdgeCounts []EdgeCount

// Add adds each of the given counts to the entry for its edge.
func (c *EdgeCounts) Add(counts ...EdgeCount) {
	for _, count := range counts {
		c.adjust(count.Edge, count.N)
	}
}

// subtract is the reverse of Add.
func (c *EdgeCounts) subtract(counts ...EdgeCount) {
	for _, count := range counts {
		c.adjust(count.Edge, -count.N)
	}
}

// adjust changes an edge's count by delta, and removes the entry if its count is no longer positive.
func (c *EdgeCounts) adjust(edge graph.Edge, delta int) {
	counts := *c
	i := slices.IndexFunc(counts, func(count EdgeCount) bool { return count.Edge == edge })
	if i < 0 {
		i = len(counts)
		counts = append(counts, EdgeCount{Edge: edge})
	}

	counts[i].N += delta
	if counts[i].N <= 0 {
		counts = slices.Delete(counts, i, i+1)
	}
	*c = counts
}
