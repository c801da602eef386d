package panes

import (
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A stateLook holds the style and symbol used to draw the partitions or replicas in a state.
type stateLook struct {
	st  style
	dot string
}

var stateLooks = map[graph.State]stateLook{
	graph.OfPartitions(model.NonExistentPartition):    {plain, "●"},
	graph.OfPartitions(model.NewPartition):            {plain, "●"},
	graph.OfPartitions(model.OnlinePartition):         {good, "●"},
	graph.OfPartitions(model.OfflinePartition):        {bad, "●"},
	graph.OfReplicas(model.NonExistentReplica):        {plain, "●"},
	graph.OfReplicas(model.NewReplica):                {plain, "●"},
	graph.OfReplicas(model.OnlineReplica):             {good, "●"},
	graph.OfReplicas(model.OfflineReplica):            {bad, "●"},
	graph.OfReplicas(model.ReplicaDeletionStarted):    {warn, "▾"},
	graph.OfReplicas(model.ReplicaDeletionSuccessful): {good, "✓"},
	graph.OfReplicas(model.ReplicaDeletionIneligible): {bad, "✗"},
}

func appearanceOf(c *story.Census, s graph.State) stateLook {
	l := stateLooks[s]
	if c.Deleting && (s.Partition == model.OfflinePartition || s.Replica == model.OfflineReplica) {
		l.st = warn
	}
	return l
}

// MaxDots is up to how many members a graph has a dot for each.
const MaxDots = 24

// membersLabel says in w columns how many are in a state: with dots if the widest box of its picture could have
// one for each member of the machine, and otherwise with a bar.
func membersLabel(c *story.Census, s graph.State, w, widest int) span {
	n, total := c.Count(s)
	look, text := appearanceOf(c, s), itoa(n)+" "
	room := w - len(text)
	switch {
	case !c.Known:
		return span{faint, words.NotKnown}
	case !c.Knows(s): // beside known counts, a dash would read as none
		return span{warn, "?"}
	case n == 0:
		return span{faint, ""}
	case len(itoa(n)) > w:
		text = words.Rounded(n)
	case room < 1:
		text = itoa(n)
	case total <= MaxDots && len(itoa(total)+" ")+total <= widest && n <= room:
		text += strings.Repeat(look.dot, n)
	default:
		text += words.Bar("▇", n, total, room)
	}
	return span{look.st, text}
}

// membersArea is below the name of a node, or behind it.
func membersArea(a area, n *graph.Node) area {
	if n.H == 1 {
		return a.Sub(n.Name.X+n.NameWidth+1, n.Y, n.W-n.NameWidth-3, 1)
	}
	return a.Sub(n.X+2, n.Name.Y+1, n.W-3, 1)
}
