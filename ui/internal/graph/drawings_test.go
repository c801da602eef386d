package graph

import (
	"fmt"
	"testing"

	"kstate/model"
)

// The state diagrams are parsed from hand-made drawings, of which each Need has several sizes. This
// test checks each drawing against its state machine.
func TestDrawingsMatchStateMachines(t *testing.T) {
	for need, layouts := range pairsByNeed {
		for size, layout := range layouts {
			pictures := map[model.Machine]*Picture{
				model.PartitionStateMachine: layout().Partitions,
				model.ReplicaStateMachine:   layout().Replicas,
			}
			for machine, picture := range pictures {
				t.Run(fmt.Sprintf("need %d, size %d, %v", need, size, machine), func(t *testing.T) {
					legal := Of(machine).Edges
					checkEdges(t, picture, legal)
					checkNoEdgeMeetsCorner(t, picture)

					if Need(need) == AllStates && len(picture.Edges) != len(legal) {
						t.Errorf("got %d edges, want all %d legal ones", len(picture.Edges), len(legal))
					}
				})
			}
		}
	}
}

// checkEdges checks that the picture has every legal edge between the states that it shows, and no
// other edge.
func checkEdges(t *testing.T, picture *Picture, legal []Edge) {
	t.Helper()
	wantCount := 0
	for _, edge := range legal {
		if picture.Node(edge.From) == nil || picture.Node(edge.To) == nil {
			continue
		}
		wantCount++
		if picture.Edges[edge] == nil {
			t.Errorf("legal edge %v is not drawn", edge)
		}
	}

	if got := len(picture.Edges); got != wantCount {
		t.Errorf("got %d edges, want %d", got, wantCount)
	}
}

// checkNoEdgeMeetsCorner checks that no edge starts or ends at a corner of a state's box.
func checkNoEdgeMeetsCorner(t *testing.T, picture *Picture) {
	t.Helper()
	for edge, path := range picture.Edges {
		for _, end := range []Point{path[0], path[len(path)-1]} {
			for _, node := range picture.Nodes {
				onTopOrBottom := end.Y == node.Y || end.Y == node.Y+node.H-1
				onSide := end.X == node.X || end.X == node.X+node.W-1
				if node.contains(end) && onTopOrBottom && onSide {
					t.Errorf("edge %v meets a corner of %v", edge, node.State)
				}
			}
		}
	}
}
