package panes

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// Whichever edge is taken, in drawings of any size, the graphs say by how many.
func TestEveryEdgeHasRoomForItsNumber(t *testing.T) {
	for _, pair := range []*graph.Pair{graph.Boxed(), graph.Flat()} {
		for _, edge := range slices.Concat(graph.Of(model.PartitionStateMachine).Edges, graph.Of(model.ReplicaStateMachine).Edges) {
			for n, want := range map[int]string{7: "7", 4321: "4321", 200_000: "200k"} {
				c := canvas.Canvas{}
				c.Reset(pair.Width(), pair.Height())
				(&Scene{Traffic: []Traffic{{edge, n, lastEdge}}}).Draw(c.All(), pair, func(GraphItem, []area) {})
				if text := c.Text(); strings.Count(text, want) != 1 || strings.Count(text, "Offline") != 2 {
					t.Errorf("%d take %v:\n%s", n, edge, text)
				}
			}
		}
	}
}

// The smallest drawings have no state New. What comes from there has not been online before.
func TestAnEdgeThatIsNotDrawnHasNoNumber(t *testing.T) {
	pair := graph.NoDeletion.Smallest()
	edge := graph.Edge{From: graph.OfPartitions(model.NewPartition), To: graph.OfPartitions(model.OnlinePartition)}
	c := canvas.Canvas{}
	c.Reset(pair.Width(), pair.Height())
	(&Scene{Traffic: []Traffic{{edge, 7, lastEdge}}}).Draw(c.All(), pair, func(GraphItem, []area) {})
	if text := c.Text(); strings.Contains(text, "7") {
		t.Errorf("another edge has its number:\n%s", text)
	}
}

func TestTitleStaysInsideANarrowArea(t *testing.T) {
	const width = 4
	c := canvas.Canvas{}
	c.Reset(40, 1)

	(&Scene{}).Draw(c.All().Sub(0, 0, width, 1), graph.Boxed(), func(GraphItem, []area) {})

	if got := strings.TrimSpace(c.Text()); canvas.Width(got) > width {
		t.Errorf("got %q, want at most %d columns", got, width)
	}
}
