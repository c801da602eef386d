package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// In the state diagrams, the arrow keys visit both states and edges, and the page keys only states.
func TestGraphItemMoves(t *testing.T) {
	start := GraphItem{From: graph.OfPartitions(model.NewPartition)}
	tests := []struct {
		name string
		move canvas.Movement
		want string // the selected item, as a breakpoint condition
	}{
		{"down", canvas.MoveDown, "from=NewPartition state=OnlinePartition"},
		{"up", canvas.MoveUp, "from=NonExistentPartition state=NewPartition"},
		{"page down", canvas.MovePageDown, "state=OnlinePartition"},
		{"page up", canvas.MovePageUp, "state=NonExistentPartition"},
		{"home", canvas.MoveHome, "state=NonExistentPartition"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := start.Moved(tt.move).Condition(); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
