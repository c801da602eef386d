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

// Moved returns the item that is selected after applying movement m to x. The page keys skip edges
// and move from state to state.
func (x GraphItem) Moved(m canvas.Movement) GraphItem {
	n, by := len(GraphItems), 1
	switch m {
	case canvas.MoveHome:
		return GraphItems[1]
	case canvas.MoveEnd:
		return GraphItems[n-1]
	case canvas.MoveUp, canvas.MovePageUp:
		by = n - 1
	}
	for i := slices.Index(GraphItems, x) + by; ; i += by {
		x = GraphItems[i%n]
		if x.IsState() || m == canvas.MoveUp || m == canvas.MoveDown {
			return x
		}
	}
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
