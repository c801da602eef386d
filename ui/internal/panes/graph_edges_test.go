package panes

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// These tests find an edge's label by comparing a lit diagram with an idle one. They know the cells
// of each edge, but not the places that the drawings reserve.

// A litDiagram is one state machine's diagram, drawn once idle and once with traffic.
type litDiagram struct {
	picture   *graph.Picture
	idle, lit [][]rune
}

func lightDiagram(picture *graph.Picture, machine model.Machine, scene *Scene) litDiagram {
	draw := func(s *Scene) (rows [][]rune) {
		text := render(picture.W, picture.H, func(a area) { s.drawDiagram(a, picture, machine, ignoreItems) })
		for row := range strings.Lines(text) {
			rows = append(rows, []rune(fmt.Sprintf("%-*s", picture.W, strings.TrimSuffix(row, "\n"))))
		}
		return rows
	}
	return litDiagram{picture: picture, idle: draw(&Scene{}), lit: draw(scene)}
}

func (d litDiagram) String() string {
	var text strings.Builder
	for _, row := range d.lit {
		text.WriteString(string(row) + "\n")
	}
	return text.String()
}

// labelCells returns the cells that have a digit or a cross, and what they say.
func (d litDiagram) labelCells() (cells []graph.Point, text string) {
	for y, row := range d.lit {
		for x, glyph := range row {
			if glyph != d.idle[y][x] && strings.ContainsRune("0123456789k✗", glyph) {
				cells = append(cells, graph.Point{X: x, Y: y})
				text += string(glyph)
			}
		}
	}
	return cells, text
}

// isForeign reports whether the idle diagram has anything but a blank or the given edge in a cell.
// The port and the arrowhead of the edge count as parts of their nodes.
func (d litDiagram) isForeign(cell graph.Point, edge graph.Edge) bool {
	if cell.X < 0 || cell.X >= d.picture.W {
		return false
	}

	isInNode := slices.ContainsFunc(d.picture.Nodes, func(n graph.Node) bool {
		return cell.X >= n.X && cell.X < n.X+n.W && cell.Y >= n.Y && cell.Y < n.Y+n.H
	})
	return isInNode || (d.idle[cell.Y][cell.X] != ' ' && !slices.Contains(d.picture.Edges[edge], cell))
}

// isNextTo reports whether one of the cells lies on the edge, or in a row of it and one blank away.
func (d litDiagram) isNextTo(cells []graph.Point, edge graph.Edge) bool {
	return slices.ContainsFunc(cells, func(cell graph.Point) bool {
		return slices.ContainsFunc(d.picture.Edges[edge], func(own graph.Point) bool {
			return own.Y == cell.Y && max(own.X-cell.X, cell.X-own.X) <= 2
		})
	})
}

func forEachDiagram(t *testing.T, check func(t *testing.T, picture *graph.Picture, machine model.Machine)) {
	for _, drawing := range graph.Drawings {
		pair := drawing.For(graph.AllStates)
		t.Run(fmt.Sprint("partitions in drawing ", drawing), func(t *testing.T) {
			check(t, pair.Partitions, model.PartitionStateMachine)
		})
		t.Run(fmt.Sprint("replicas in drawing ", drawing), func(t *testing.T) {
			check(t, pair.Replicas, model.ReplicaStateMachine)
		})
	}
}

// addTraffic lights an edge of the scene with the given numbers of successes and failures.
func addTraffic(scene *Scene, edge graph.Edge, made, failed int) *Scene {
	if made > 0 {
		scene.Traffic = append(scene.Traffic, Traffic{Edge: edge, N: made, Style: lastEdge})
	}
	if failed > 0 {
		scene.Failed = append(scene.Failed, Traffic{Edge: edge, N: failed, Style: lastEdge})
	}
	return scene
}

func TestEachLabelBelongsVisiblyToItsEdge(t *testing.T) {
	labels := []struct {
		made, failed      int
		count, crossCount string
	}{
		{made: 7, count: "7"},
		{failed: 2, crossCount: "✗2"},
		{made: 98765, failed: 43, count: "98765", crossCount: "✗43"},
		{made: 98765, failed: 432, count: "98765", crossCount: "✗432"},
		{made: 600_000, failed: 200_000, count: "600k", crossCount: "✗200k"},
	}

	forEachDiagram(t, func(t *testing.T, picture *graph.Picture, machine model.Machine) {
		for _, edge := range graph.Of(machine).Edges {
			for _, label := range labels {
				d := lightDiagram(picture, machine, addTraffic(&Scene{}, edge, label.made, label.failed))

				_, text := d.labelCells()
				if text != label.count+label.crossCount && text != label.crossCount+label.count {
					t.Errorf("%v has the label %q, want %s and %s:\n%s", edge, text, label.count, label.crossCount, d)
				}
				checkLabelPosition(t, d, edge)
			}
		}
	})
}

func checkLabelPosition(t *testing.T, d litDiagram, edge graph.Edge) {
	t.Helper()
	cells, _ := d.labelCells()

	for other := range d.picture.Edges {
		if got, want := d.isNextTo(cells, other), other == edge; got != want {
			t.Errorf("the label of %v is next to %v: got %t, want %t:\n%s", edge, other, got, want, d)
		}
	}

	for _, cell := range cells {
		for x := cell.X - 1; x <= cell.X+1; x++ {
			if d.isForeign(graph.Point{X: x, Y: cell.Y}, edge) {
				t.Errorf("the label of %v covers or touches something in column %d:\n%s", edge, x, d)
			}
		}
	}
}

func TestLabelsOfAllEdgesFitAtOnce(t *testing.T) {
	forEachDiagram(t, func(t *testing.T, picture *graph.Picture, machine model.Machine) {
		edges := graph.Of(machine).Edges
		scene := &Scene{}
		for i, edge := range edges {
			addTraffic(scene, edge, 98700+i, 40+i)
		}

		drawn := lightDiagram(picture, machine, scene).String()

		for i, edge := range edges {
			if !strings.Contains(drawn, text.Itoa(98700+i)) || !strings.Contains(drawn, "✗"+text.Itoa(40+i)) {
				t.Errorf("the label of %v is damaged:\n%s", edge, drawn)
			}
		}
	})
}

func TestMarkCoversNoStateName(t *testing.T) {
	const positions = 40

	forEachDiagram(t, func(t *testing.T, picture *graph.Picture, machine model.Machine) {
		for _, edge := range graph.Of(machine).Edges {
			for i := range positions {
				marks := []story.EdgeCount{{Edge: edge, N: 98765}}
				d := lightDiagram(picture, machine, &Scene{Marks: marks, Progress: float64(i) / positions})

				for _, node := range picture.Nodes {
					y, from, to := node.NameStart.Y, node.NameStart.X-1, node.NameStart.X+node.NameWidth
					if !slices.Equal(d.lit[y][from:to], d.idle[y][from:to]) {
						t.Fatalf("the mark on %v covers %v:\n%s", edge, node.State, d)
					}
				}
			}
		}
	})
}
