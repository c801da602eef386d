package panes

import (
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A stateAppearance holds the style and symbol that the state diagrams use for a state's members,
// which are the partitions or replicas in that state.
type stateAppearance struct {
	style style
	dot   string // stands for one member
}

var stateAppearances = map[graph.State]stateAppearance{
	graph.OfPartitions(model.NonExistentPartition): {plain, "●"},
	graph.OfPartitions(model.NewPartition):         {plain, "●"},
	graph.OfPartitions(model.OnlinePartition):      {good, "●"},
	graph.OfPartitions(model.OfflinePartition):     {bad, "●"},

	graph.OfReplicas(model.NonExistentReplica):        {plain, "●"},
	graph.OfReplicas(model.NewReplica):                {plain, "●"},
	graph.OfReplicas(model.OnlineReplica):             {good, "●"},
	graph.OfReplicas(model.OfflineReplica):            {bad, "●"},
	graph.OfReplicas(model.ReplicaDeletionStarted):    {warn, "▾"},
	graph.OfReplicas(model.ReplicaDeletionSuccessful): {good, "✓"},
	graph.OfReplicas(model.ReplicaDeletionIneligible): {bad, "✗"},
}

// appearanceOf returns how to draw the members of a state.
func appearanceOf(census *story.Census, state graph.State) stateAppearance {
	appearance := stateAppearances[state]

	// Going offline is a normal step in a topic's deletion, so it doesn't look like an error there.
	isOffline := state.Partition == model.OfflinePartition || state.Replica == model.OfflineReplica
	if isOffline && census.Deleting {
		appearance.style = warn
	}
	return appearance
}

// MaxDots is the largest number of partitions or replicas for which a diagram shows one dot each.
const MaxDots = 24

// membersLabel returns a label of about w columns that shows how many members a state has, as in
// "3 ●●●" or "50 ▇▇▇▇". It uses dots only if the diagram's widest label, of widest columns, could
// show a dot for every member of the state machine. Otherwise a bar shows the state's share of them.
func membersLabel(census *story.Census, state graph.State, w, widest int) span {
	n, total := census.Count(state)
	switch {
	case !census.Known:
		return span{faint, words.NotKnown}
	case !census.Knows(state):
		// Next to the known counts of other states, the usual dash would read as zero.
		return span{warn, "?"}
	case n == 0:
		return span{faint, ""}
	}

	appearance := appearanceOf(census, state)
	count := text.Itoa(n)
	room := w - len(count+" ")
	allDotsFit := total <= MaxDots && len(text.Itoa(total)+" ")+total <= widest
	switch {
	case len(count) > w:
		return span{appearance.style, words.RoundedCount(n)}
	case room < 1:
		return span{appearance.style, count}
	case allDotsFit && n <= room:
		return span{appearance.style, count + " " + strings.Repeat(appearance.dot, n)}
	}

	// A full bar would merge with the node's border, or with an arrowhead in it.
	return span{appearance.style, count + " " + words.Bar("▇", n, total, room-1)}
}

// membersArea returns the area for a node's membersLabel. It follows the state's name in a node of
// one row, and lies below the name in a box.
func membersArea(a area, node *graph.Node) area {
	// Either kind of node has a border or bracket on each side, and a space before the label.
	const (
		borderWidth = 1
		spaceWidth  = 1
	)
	w := node.W - 2*borderWidth - spaceWidth

	if node.IsBrackets() {
		nameEnd := node.NameStart.X + node.NameWidth
		return a.Sub(nameEnd+spaceWidth, node.Y, w-node.NameWidth, 1)
	}
	return a.Sub(node.X+borderWidth+spaceWidth, node.NameStart.Y+1, w, 1)
}
