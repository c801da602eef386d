package ui

import (
	"slices"

	"kstate/internal/query"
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

// listMembers lists what is in a state now, or the transitions that have taken an edge: those of one topic, or of all.
func (d *dashboard) listMembers(x graphItem, topic string) {
	name, wanted := x.From.String(), func(t string) bool { return topic == "" || t == topic }
	if !x.isState() {
		name = x.From.Noun() + "s " + graph.EdgeText(graph.Edge(x))
	}
	if topic != "" {
		name += ", of " + topic
	}
	switch {
	case !x.isState():
		d.goTo(&d.records, d.records.narrow(scopeOf(name, func(r recordRow) bool {
			t, _ := graph.TransitionOf(r.Step)
			return t.Edge == graph.Edge(x) && !t.Refused && wanted(t.Subject.Topic)
		})))
	case x.From.Replica == model.NoReplicaState:
		d.goTo(&d.partitions, d.partitions.narrow(scopeOf(name, func(p query.Partition) bool { return p.State == x.From.Partition && wanted(p.Name.Topic) })))
	default:
		d.goTo(&d.replicas, d.replicas.narrow(scopeOf("with "+name, func(p query.Partition) bool {
			return wanted(p.Name.Topic) && slices.ContainsFunc(p.Replicas, func(r model.ReplicaStatus) bool { return r.State == x.From.Replica })
		})))
	}
}

// scopeOf is a scope that a row itself decides.
func scopeOf[R any](name string, in func(R) bool) *scope[R] {
	return &scope[R]{name, func(*model.Frame) func(R) bool { return in }}
}
