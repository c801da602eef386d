package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// graphItem is what can be selected in the graphs: an edge, or with only From a state. Zero is nothing.
type graphItem graph.Edge

func (x graphItem) isState() bool { return x.To == graph.State{} }

// graphItems begins with nothing. Then comes each state, followed by the edges that leave it.
var graphItems = func() []graphItem {
	items := []graphItem{{}}
	for _, g := range []model.Graph[graph.State]{graph.Of(model.PartitionStateMachine), graph.Of(model.ReplicaStateMachine)} {
		for _, s := range g.States {
			items = append(items, graphItem{From: s})
			for _, e := range g.Edges {
				if e.From == s {
					items = append(items, graphItem(e))
				}
			}
		}
	}
	return items
}()

// moved is the item that a key selects. The page keys go from state to state.
func (x graphItem) moved(m canvas.Movement) graphItem {
	n, by := len(graphItems), 1
	switch m {
	case canvas.MoveHome:
		return graphItems[1]
	case canvas.MoveEnd:
		return graphItems[n-1]
	case canvas.MoveUp, canvas.MovePageUp:
		by = n - 1
	}
	for i := slices.Index(graphItems, x) + by; ; i += by {
		x = graphItems[i%n]
		if x.isState() || m == canvas.MoveUp || m == canvas.MoveDown {
			return x
		}
	}
}

// meaning explains an item in a line.
func (x graphItem) meaning() line {
	if x.isState() {
		return line{{heading, x.From.String()}, {plain, ": it " + graph.StateMeanings[x.From] + "."}}
	}
	return line{{heading, graph.EdgeText(graph.Edge(x))}, {plain, ": " + graph.EdgeMeanings[graph.Edge(x)] + "."}}
}

// condition is that of a breakpoint on the item.
func (x graphItem) condition() string {
	if x.isState() {
		return "state=" + x.From.String()
	}
	return "from=" + x.From.String() + " state=" + x.To.String()
}
