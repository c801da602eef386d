package graph

import (
	"testing"

	"kstate/model"
)

// A drawing has every legal edge between the states that it has, and no other. None runs along a border.
func TestDrawingsHaveTheLegalEdges(t *testing.T) {
	for need, pairs := range pairsByNeed {
		for size, pair := range pairs {
			for m, p := range map[model.Machine]*Picture{model.PartitionStateMachine: pair().Partitions, model.ReplicaStateMachine: pair().Replicas} {
				g, legal := Of(m), 0
				for _, e := range g.Edges {
					if p.Node(e.From) == nil || p.Node(e.To) == nil {
						continue
					}
					legal++
					if p.Edges[e] == nil {
						t.Errorf("need %d, size %d: %v is not drawn", need, size, e)
					}
				}
				if len(p.Edges) != legal || (Need(need) == AllStates && legal != len(g.Edges)) {
					t.Errorf("need %d, size %d: %d edges are drawn, and %d of %d are legal", need, size, len(p.Edges), legal, len(g.Edges))
				}
				checkBorders(t, p)
			}
		}
	}
}

// checkBorders checks that an edge meets a box at a right angle.
func checkBorders(t *testing.T, p *Picture) {
	t.Helper()
	for e, path := range p.Edges {
		for _, at := range []Point{path[0], path[len(path)-1]} {
			for _, n := range p.Nodes {
				inTopOrBottom := at.Y == n.Y || at.Y == n.Y+n.H-1
				atASide := at.X == n.X || at.X == n.X+n.W-1
				if n.contains(at) && inTopOrBottom && atASide {
					t.Errorf("%v meets a corner of %v", e, n.State)
				}
			}
		}
	}
}
