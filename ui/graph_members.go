package ui

import (
	"kstate/model"
	"strings"
)

// stateLook is how a state is shown.
type stateLook struct {
	st  style
	dot string
}

var stateLooks = map[machineState]stateLook{
	ofPartitions(model.NonExistentPartition):    {plain, "●"},
	ofPartitions(model.NewPartition):            {plain, "●"},
	ofPartitions(model.OnlinePartition):         {good, "●"},
	ofPartitions(model.OfflinePartition):        {bad, "●"},
	ofReplicas(model.NonExistentReplica):        {plain, "●"},
	ofReplicas(model.NewReplica):                {plain, "●"},
	ofReplicas(model.OnlineReplica):             {good, "●"},
	ofReplicas(model.OfflineReplica):            {bad, "●"},
	ofReplicas(model.ReplicaDeletionStarted):    {warn, "▾"},
	ofReplicas(model.ReplicaDeletionSuccessful): {good, "✓"},
	ofReplicas(model.ReplicaDeletionIneligible): {bad, "✗"},
}

func lookOf(c *census, s machineState) stateLook {
	l := stateLooks[s]
	if c.deleting && (s.partition == model.OfflinePartition || s.replica == model.OfflineReplica) {
		l.st = warn
	}
	return l
}

// notKnown replaces a count before anything was read. Zero would be a guess.
const notKnown = "-"

// mostDots is up to how many members a graph has a dot for each.
const mostDots = 24

// membersOf says in w columns how many are in a state: with dots for few, and a bar for many.
func membersOf(c *census, s machineState, w int) span {
	n, total := c.count(s)
	look, text := lookOf(c, s), itoa(n)+" "
	room := w - len(text)
	switch {
	case !c.known:
		return span{faint, notKnown}
	case n == 0:
		return span{faint, ""}
	case len(itoa(n)) > w:
		text = rounded(n)
	case room < 1:
		text = itoa(n)
	case total <= mostDots:
		text += strings.Repeat(look.dot, n)
	default:
		text += bar(n, total, room)
	}
	return span{look.st, text}
}

// membersPlace is below the name of a node, or behind it.
func membersPlace(a area, n *node) area {
	if n.h == 1 {
		return a.sub(n.name.x+n.nameWidth+1, n.y, n.w-n.nameWidth-3, 1)
	}
	return a.sub(n.x+2, n.name.y+1, n.w-3, 1)
}
