package panes

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// A GraphItem is a selectable element of the state diagrams. It is an edge or, if only From is set,
// a state. The zero value means that nothing is selected.
type GraphItem graph.Edge

func (x GraphItem) IsState() bool { return x.To == graph.State{} }

// GraphItems begins with nothing. Then comes each state, followed by the edges that leave it.
var GraphItems = func() []GraphItem {
	items := []GraphItem{{}}
	for _, g := range []model.Graph[graph.State]{graph.Of(model.PartitionStateMachine), graph.Of(model.ReplicaStateMachine)} {
		for _, s := range g.States {
			items = append(items, GraphItem{From: s})
			for _, e := range g.Edges {
				if e.From == s {
					items = append(items, GraphItem(e))
				}
			}
		}
	}
	return items
}()

// Moved returns the item that is selected after applying movement m to x. The cursor wraps around. The page keys skip
// edges and move from state to state.
func (x GraphItem) Moved(m canvas.Movement) GraphItem {
	return x.movedAmong(m, func(GraphItem) bool { return true })
}

// MovedInUse is like x.Moved, but stops only at the lit edges and populated states that p shows. If nothing is
// selected yet, ↑ and ↓ start on the first lit edge. A nil p shows only the counts.
func (s *Scene) MovedInUse(x GraphItem, m canvas.Movement, p *graph.Pair) GraphItem {
	isStop := func(item GraphItem) bool { return s.isInUse(item) && item.isDrawnIn(p) }

	if x == (GraphItem{}) && (m == canvas.MoveUp || m == canvas.MoveDown) {
		for _, t := range s.Traffic {
			if edge := GraphItem(t.Edge); isStop(edge) {
				return edge
			}
		}
	}
	return x.movedAmong(m, isStop)
}

// movedAmong applies m to x, skipping the items for which isStop is false. If there is nowhere to go, it returns x.
func (x GraphItem) movedAmong(m canvas.Movement, isStop func(GraphItem) bool) GraphItem {
	n := len(GraphItems)
	from := slices.Index(GraphItems, x)
	if m == canvas.MoveHome || m == canvas.MoveEnd || from < 0 {
		from = 0
	}

	by := 1
	if m == canvas.MoveUp || m == canvas.MovePageUp || m == canvas.MoveEnd {
		by = n - 1
	}
	skipsEdges := m == canvas.MovePageUp || m == canvas.MovePageDown

	for distance := 1; distance < n; distance++ {
		next := GraphItems[(from+distance*by)%n]
		if next == (GraphItem{}) || (skipsEdges && !next.IsState()) {
			continue
		}
		if isStop(next) {
			return next
		}
	}
	return x
}

// isInUse reports whether x is a state that may have members, or an edge that is lit.
func (s *Scene) isInUse(x GraphItem) bool {
	if x.IsState() {
		members, _ := s.Count(x.From)
		return members > 0 || !s.Knows(x.From)
	}
	return slices.ContainsFunc(s.Traffic, func(t Traffic) bool { return GraphItem(t.Edge) == x })
}

// isDrawnIn reports whether p shows x. A nil p shows the states, as counts.
func (x GraphItem) isDrawnIn(p *graph.Pair) bool {
	if p == nil {
		return x.IsState()
	}

	picture := p.Partitions
	if x.From.Replica != model.NoReplicaState {
		picture = p.Replicas
	}
	if x.IsState() {
		return picture.Node(x.From) != nil
	}
	return picture.Edges[graph.Edge(x)] != nil
}

// Meaning returns a one-line explanation of the state or transition.
func (x GraphItem) Meaning() line {
	if x.IsState() {
		return line{{heading, x.From.String()}, {plain, ": it " + graph.StateMeanings[x.From] + "."}}
	}
	return line{{heading, graph.EdgeText(graph.Edge(x))}, {plain, ": " + graph.EdgeMeanings[graph.Edge(x)] + "."}}
}

// Condition returns a breakpoint condition that matches the state or transition.
func (x GraphItem) Condition() string {
	if x.IsState() {
		return "state=" + x.From.String()
	}
	return "from=" + x.From.String() + " state=" + x.To.String()
}
