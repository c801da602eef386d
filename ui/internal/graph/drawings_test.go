package graph

import (
	"fmt"
	"testing"

	"kstate/model"
)

// The state diagrams are parsed from hand-made drawings. This test checks each against its state machine.
func TestDrawingsMatchStateMachines(t *testing.T) {
	for _, drawing := range Drawings {
		for _, need := range []Need{AllStates, NoDeletion, PartitionsOnly} {
			pictures := map[model.Machine]*Picture{
				model.PartitionStateMachine: drawing.For(need).Partitions,
				model.ReplicaStateMachine:   drawing.For(need).Replicas,
			}
			for machine, picture := range pictures {
				t.Run(fmt.Sprintf("drawing %d, need %d, %v", drawing, need, machine), func(t *testing.T) {
					legal := Of(machine).Edges
					checkEdges(t, picture, legal)
					checkNoEdgeMeetsCorner(t, picture)
					checkNoStrayLine(t, picture)

					if need == AllStates && len(picture.Edges) != len(legal) {
						t.Errorf("got %d edges, want all %d legal ones", len(picture.Edges), len(legal))
					}
				})
			}
		}
	}
}

func TestStatesKeepTheirPlacesIfOthersAreLeftOut(t *testing.T) {
	for _, drawing := range Drawings {
		all, cropped := drawing.For(AllStates).Replicas, drawing.For(NoDeletion).Replicas

		if cropped.H >= all.H {
			t.Errorf("drawing %d: got %d rows, want fewer than %d", drawing, cropped.H, all.H)
		}
		for _, node := range cropped.Nodes {
			if want := *all.Node(node.State); node != want {
				t.Errorf("drawing %d: got %v, want %v", drawing, node, want)
			}
		}
	}
}

// checkNoStrayLine checks that each glyph belongs to a node or an edge, and each port or arrowhead to an edge.
func checkNoStrayLine(t *testing.T, picture *Picture) {
	t.Helper()
	for y, row := range picture.Rows {
		for x, glyph := range row {
			cell := Point{x, y}
			_, isOnEdge := picture.edgeAt(cell)
			_, isPort := ports[glyph]
			isInNode := picture.nodeAt(cell) != nil && !isPort && !picture.isArrowhead(cell)

			if glyph != " " && !isOnEdge && !isInNode {
				t.Errorf("%s at %v belongs to no edge", glyph, cell)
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
