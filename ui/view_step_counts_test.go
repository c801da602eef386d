package ui

import (
	"fmt"
	"strings"
)

// This file reads the counts of a tiny cluster off the Step view's two state graphs, as they are drawn in an
// 80x24 terminal. A box has a number and that many dots, or is empty:
//
//	[Online          ]━━━━ 1 ━━━━►[Offline 1 ●        ]   partitions
//	[Online 3 ●●●    ]───────────►[Offline            ]   replicas

// graphCounts describes the three boxes above, and the edge between the first two.
type graphCounts struct {
	onlinePartitions  int
	offlinePartitions int
	onlineReplicas    int
	edgeToOffline     screenPattern
}

// The ways to draw an edge with at most one transition.
const (
	edgeNotLit    screenPattern = `─+►`
	edgeJustTaken screenPattern = `[━ 1]+►`
	edgeTakenNext screenPattern = `[═ 1]+►`
)

func waitForGraphCounts(o *operator, want graphCounts) {
	o.t.Helper()
	partitions := stateBoxPattern("Online", want.onlinePartitions) + string(want.edgeToOffline) +
		stateBoxPattern("Offline", want.offlinePartitions)
	replicas := stateBoxPattern("Online", want.onlineReplicas)
	o.waitForMatch(partitions + `(?s:.*)` + replicas)
}

// stateBoxPattern matches a state's box with the given count.
func stateBoxPattern(name string, count int) string {
	if count == 0 {
		return `\[` + name + ` +\]`
	}
	return fmt.Sprintf(`\[%s %d %s +\]`, name, count, strings.Repeat("●", count))
}
