package ui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"kstate/internal/query"
	"kstate/model"
)

// graphItems is what can be selected in the graphs: each state in the order of its life, followed by
// the edges that leave it.
var graphItems = slices.Concat(itemsOf(model.PartitionGraph), itemsOf(model.ReplicaGraph))

func itemsOf[S comparable](g *model.Graph[S]) (out [][]any) {
	for i := range g.States {
		s := g.States[(i+len(g.States)-1)%len(g.States)] // Kafka numbers NonExistent last
		items := []any{s}
		for _, e := range g.Edges {
			if e.From == s {
				items = append(items, e)
			}
		}
		out = append(out, items)
	}
	return out
}

// item is the selected state or edge, or nil.
func (g *graphs) item() any {
	if g.state == 0 {
		return nil
	}
	return graphItems[g.state-1][g.edge]
}

func (g *graphs) move(_ *model.Frame, m movement) {
	n := len(graphItems)
	switch {
	case m == moveLeft:
		*g = graphs{state: (g.state + n) % (n + 1)}
	case m == moveRight:
		*g = graphs{state: (g.state + 1) % (n + 1)}
	case m == moveEnd || m == movePageDown:
		*g = graphs{state: n}
	case m == moveHome || m == movePageUp || g.state == 0:
		*g = graphs{state: 1}
	case m == moveDown:
		g.edge = (g.edge + 1) % len(graphItems[g.state-1])
	default:
		g.edge = (g.edge + len(graphItems[g.state-1]) - 1) % len(graphItems[g.state-1])
	}
}

// listMembers lists what is in a state now, or the transitions that have taken an edge.
func (d *dashboard) listMembers(item any) tea.Cmd {
	switch x := item.(type) {
	case model.PartitionState:
		d.goTo(&d.partitions, d.partitions.narrow(scopeOf(x.String(), func(p query.Partition) bool { return p.State == x })))
	case model.ReplicaState:
		d.goTo(&d.replicas, d.replicas.narrow(scopeOf("with "+x.String(), func(p query.Partition) bool {
			return slices.ContainsFunc(p.Replicas, func(r model.ReplicaStatus) bool { return r.State == x })
		})))
	case model.Edge[model.PartitionState]:
		d.goTo(&d.log, d.log.narrow(scopeOf("partitions "+edgeText(x.From, x.To), func(r recordRow) bool {
			m, ok := r.Step.(*model.MovePartition)
			return ok && m.From == x.From && m.To == x.To
		})))
	case model.Edge[model.ReplicaState]:
		d.goTo(&d.log, d.log.narrow(scopeOf("replicas "+edgeText(x.From, x.To), func(r recordRow) bool {
			m, ok := r.Step.(*model.MoveReplica)
			return ok && m.From == x.From && m.To == x.To
		})))
	}
	return nil
}

// scopeOf is a scope that a row itself decides.
func scopeOf[R any](name string, in func(R) bool) *scope[R] {
	return &scope[R]{name, func(*model.Frame) func(R) bool { return in }}
}

// offer lets the mouse open the boxes and edges of a picture, and marks the selected one.
func (p *picture[S]) offer(a area, chosen any) {
	add := func(item any, parts ...area) {
		click := func(d *dashboard) tea.Cmd { return d.listMembers(item) }
		for _, part := range parts {
			part.onClick(click)
			for y := 0; item == chosen && y < part.h; y++ {
				part.mark(y)
			}
		}
	}
	for i := range p.nodes {
		add(p.nodes[i].state, p.nodes[i].inside(a))
	}
	var cells []area
	for e, path := range p.edges {
		cells = cells[:0]
		for _, at := range path {
			cells = append(cells, a.sub(at.x, at.y, 1, 1))
		}
		add(e, cells...)
	}
}
