package panes

import (
	"regexp"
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
	return renderScene(&Scene{Traffic: []Traffic{{Edge: edge, N: n, Style: lastEdge}}}, diagrams)
}

func renderScene(scene *Scene, diagrams *graph.Pair) string {
	return render(diagrams.Width(), diagrams.Height(), func(a area) { scene.Draw(a, diagrams, ignoreItems) })
}

// Without the deletion states, a count on one of their edges must not appear on another edge into Online.
func TestOmittedEdgeHasNoNumber(t *testing.T) {
	edge := graph.Edge{From: graph.OfReplicas(model.ReplicaDeletionIneligible), To: graph.OfReplicas(model.OnlineReplica)}

	for _, drawing := range graph.Drawings {
		if got := renderTraffic(drawing.For(graph.NoDeletion), edge, 7); strings.Contains(got, "7") {
			t.Errorf("got\n%s\nwant no 7", got)
		}
	}
}

func TestEachFailureWithoutAnEdgeHasItsOwnCount(t *testing.T) {
	online := graph.OfPartitions(model.OnlinePartition)
	scene := &Scene{Failed: []Traffic{
		{Edge: graph.Edge{From: online, To: graph.OfPartitions(model.NewPartition)}, N: 3},
		{Edge: graph.Edge{From: online, To: graph.OfPartitions(model.NonExistentPartition)}, N: 2},
	}}
	want := regexp.MustCompile(`✗3 (Online )?→ New +✗2 (Online )?→ NonExistent`)

	for _, drawing := range graph.Drawings {
		if got := renderScene(scene, drawing.For(graph.AllStates)); !want.MatchString(got) {
			t.Errorf("got\n%s\nwant a match for %s", got, want)
		}
	}
}

func TestTitleStaysInsideNarrowArea(t *testing.T) {
	const width = 4
	var scene Scene

	screen := render(40, 1, func(a area) { scene.Draw(a.Sub(0, 0, width, 1), graph.Boxed.For(graph.AllStates), ignoreItems) })

	if got := strings.TrimSpace(screen); canvas.Width(got) > width {
		t.Errorf("got %q, want at most %d columns", got, width)
	}
}
