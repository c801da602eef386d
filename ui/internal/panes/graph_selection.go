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

// noItem is the selection when nothing is selected.
var noItem GraphItem

// IsState reports whether item is a state, as opposed to an edge.
func (item GraphItem) IsState() bool { return item.To == graph.State{} }

// GraphItems lists the items in the order in which the cursor visits them. It begins with the zero
// value. Then comes each state, followed by the edges that leave it.
var GraphItems = listGraphItems()

func listGraphItems() []GraphItem {
	items := []GraphItem{noItem}
	for _, machine := range []model.Machine{model.PartitionStateMachine, model.ReplicaStateMachine} {
		diagram := graph.Of(machine)
		for _, state := range diagram.States {
			items = append(items, GraphItem{From: state})
			for _, edge := range diagram.Edges {
				if edge.From == state {
					items = append(items, GraphItem(edge))
				}
			}
		}
	}
	return items
}

// Moved returns the item that is selected after applying movement m to item. The cursor wraps
// around. The page keys skip edges and move from state to state.
func (item GraphItem) Moved(m canvas.Movement) GraphItem {
	return item.movedAmong(m, func(GraphItem) bool { return true })
}

// MovedInUse is like selected.Moved, but stops only at the lit (highlighted) edges and populated
// states that the pair of diagrams shows. If nothing is selected yet, ↑ and ↓ start on the first
// lit edge. A nil pair shows only the counts.
func (s *Scene) MovedInUse(selected GraphItem, m canvas.Movement, pair *graph.Pair) GraphItem {
	isStop := func(item GraphItem) bool { return s.isInUse(item) && item.isDrawnIn(pair) }

	if selected == noItem && (m == canvas.MoveUp || m == canvas.MoveDown) {
		for _, t := range s.Traffic {
			if edge := GraphItem(t.Edge); isStop(edge) {
				return edge
			}
		}
	}
	return selected.movedAmong(m, isStop)
}

// movedAmong applies m to item, skipping the items for which isStop is false. If there is nowhere
// to go, it returns item.
func (item GraphItem) movedAmong(m canvas.Movement, isStop func(GraphItem) bool) GraphItem {
	// The list is treated as a ring. Home and End search it in opposite directions from index 0,
	// which lies between the last item and the first.
	start := slices.Index(GraphItems, item)
	if m == canvas.MoveHome || m == canvas.MoveEnd || start < 0 {
		start = 0
	}

	direction := 1
	if m == canvas.MoveUp || m == canvas.MovePageUp || m == canvas.MoveEnd {
		direction = -1
	}
	skipsEdges := m == canvas.MovePageUp || m == canvas.MovePageDown

	n := len(GraphItems)
	for distance := 1; distance < n; distance++ {
		next := GraphItems[(start+direction*distance+n)%n]
		if next == noItem || (skipsEdges && !next.IsState()) {
			continue
		}
		if isStop(next) {
			return next
		}
	}
	return item
}

// isInUse reports whether item is a state that may have partitions or replicas in it, or an edge that is lit.
func (s *Scene) isInUse(item GraphItem) bool {
	if item.IsState() {
		members, _ := s.Count(item.From)
		return members > 0 || !s.Knows(item.From)
	}
	return slices.ContainsFunc(s.Traffic, func(t Traffic) bool { return GraphItem(t.Edge) == item })
}

// isDrawnIn reports whether the pair of diagrams shows item. A nil pair shows the states, as counts.
func (item GraphItem) isDrawnIn(pair *graph.Pair) bool {
	if pair == nil {
		return item.IsState()
	}

	picture := pair.Partitions
	if item.From.Replica != model.NoReplicaState {
		picture = pair.Replicas
	}
	if item.IsState() {
		return picture.Node(item.From) != nil
	}
	return picture.Edges[graph.Edge(item)] != nil
}

// Meaning returns a one-line explanation of the state or transition.
func (item GraphItem) Meaning() line {
	if item.IsState() {
		state := item.From
		return line{{heading, state.String()}, {plain, ": it " + graph.StateMeanings[state] + "."}}
	}
	edge := graph.Edge(item)
	return line{{heading, graph.EdgeText(edge)}, {plain, ": " + graph.EdgeMeanings[edge] + "."}}
}

// Condition returns a breakpoint condition that matches the state or transition.
func (item GraphItem) Condition() string {
	if item.IsState() {
		return "state=" + item.From.String()
	}
	return "from=" + item.From.String() + " state=" + item.To.String()
}
