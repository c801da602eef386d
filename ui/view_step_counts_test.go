package ui

import (
	"fmt"
	"strings"
)

// This file reads the counts of a tiny cluster off the Step view's two state graphs, as they are drawn in an
// 80x24 terminal. A box has a number and that many dots, or is empty:
//
//	Partitions                               Replicas
//	┌─Online─────┐         ┌─Offline────┐    ┌─Online─────┐
//	│            ┝━━━ 1 ━━━► 1 ●        │    │ 3 ●●●      ├─ ...

// graphCounts describes the three boxes above, and the edge between the first two.
type graphCounts struct {
	onlinePartitions  int
	offlinePartitions int
	onlineReplicas    int
	edgeToOffline     screenPattern
}

// The ways to draw an edge with at most one transition.
const (
	edgeNotLit    screenPattern = `├─+►`
	edgeJustTaken screenPattern = `┝[━ 1]+►`
	edgeTakenNext screenPattern = `╞[═ 1]+►`
)

func waitForGraphCounts(o *operator, want graphCounts) {
	o.t.Helper()
	partitions := "│" + stateBoxPattern(want.onlinePartitions) + string(want.edgeToOffline) +
		stateBoxPattern(want.offlinePartitions) + "│"
	replicas := "│" + stateBoxPattern(want.onlineReplicas)
	o.waitForMatch(partitions + " +" + replicas)
}

// stateBoxPattern matches the inside of a box with the given count.
func stateBoxPattern(count int) string {
	if count == 0 {
		return " +"
	}
	return fmt.Sprintf(" %d %s +", count, strings.Repeat("●", count))
}
