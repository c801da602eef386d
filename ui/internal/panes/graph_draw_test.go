package panes

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// ignoreItems is a callback for Scene.Draw that discards the positions of states and edges.
func ignoreItems(GraphItem, []area) {}

// renderTraffic draws the state diagrams just after n partitions or replicas have taken the edge.
func renderTraffic(diagrams *graph.Pair, edge graph.Edge, n int) string {
	scene := &Scene{Traffic: []Traffic{{Edge: edge, N: n, Style: lastEdge}}}
	return render(diagrams.Width(), diagrams.Height(), func(a area) { scene.Draw(a, diagrams, ignoreItems) })
}

func TestEveryEdgeHasRoomForItsNumber(t *testing.T) {
	edges := slices.Concat(graph.Of(model.PartitionStateMachine).Edges, graph.Of(model.ReplicaStateMachine).Edges)
	labelByCount := map[int]string{7: "7", 4321: "4321", 200_000: "200k"}

	for _, diagrams := range []*graph.Pair{graph.Boxed(), graph.Flat()} {
		for _, edge := range edges {
			for count, label := range labelByCount {
				text := renderTraffic(diagrams, edge, count)

				if got := strings.Count(text, label); got != 1 {
					t.Errorf("edge %v: label %s appears %d times, want once:\n%s", edge, label, got, text)
				}
				// Each diagram has an Offline state, whose name the label must not overwrite.
				if got := strings.Count(text, "Offline"); got != 2 {
					t.Errorf("edge %v with label %s: Offline appears %d times, want twice:\n%s", edge, label, got, text)
				}
			}
		}
	}
}

// The smallest diagrams have no state New. Its count must not appear on another edge into Online.
func TestOmittedEdgeHasNoNumber(t *testing.T) {
	edge := graph.Edge{From: graph.OfPartitions(model.NewPartition), To: graph.OfPartitions(model.OnlinePartition)}

	got := renderTraffic(graph.NoDeletion.Smallest(), edge, 7)

	if strings.Contains(got, "7") {
		t.Errorf("got\n%s\nwant no 7", got)
	}
}

func TestTitleStaysInsideNarrowArea(t *testing.T) {
	const width = 4
	var scene Scene

	screen := render(40, 1, func(a area) { scene.Draw(a.Sub(0, 0, width, 1), graph.Boxed(), ignoreItems) })

	if got := strings.TrimSpace(screen); canvas.Width(got) > width {
		t.Errorf("got %q, want at most %d columns", got, width)
	}
}
