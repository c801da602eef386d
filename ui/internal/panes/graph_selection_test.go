package panes

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

func TestGraphItemMoves(t *testing.T) {
	from := GraphItem{From: graph.OfPartitions(model.NewPartition)}
	for move, want := range map[canvas.Movement]string{
		canvas.MoveDown:     "from=NewPartition state=OnlinePartition",
		canvas.MoveUp:       "from=NonExistentPartition state=NewPartition",
		canvas.MovePageDown: "state=OnlinePartition",
		canvas.MovePageUp:   "state=NonExistentPartition",
		canvas.MoveHome:     "state=NonExistentPartition",
	} {
		checkPicture(t, fmt.Sprint("movement ", move), from.Moved(move).Condition(), want)
	}
}
