package panes

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// GraphItem is what can be selected in the graphs: an edge, or with only From a state. Zero is nothing.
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

// Moved is the item that a key selects. The page keys go from state to state.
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

// Meaning explains an item in a line.
func (x GraphItem) Meaning() line {
	if x.IsState() {
		return line{{heading, x.From.String()}, {plain, ": it " + graph.StateMeanings[x.From] + "."}}
	}
	return line{{heading, graph.EdgeText(graph.Edge(x))}, {plain, ": " + graph.EdgeMeanings[graph.Edge(x)] + "."}}
}

// Condition is that of a breakpoint on the item.
func (x GraphItem) Condition() string {
	if x.IsState() {
		return "state=" + x.From.String()
	}
	return "from=" + x.From.String() + " state=" + x.To.String()
}
