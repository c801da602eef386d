package ui

import (
	"fmt"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// graphs is the view of both state graphs. The row between them says which partition
// or replica takes the highlighted edges.
type graphs struct {
	state, edge int // the selected one of graphItems; state counts from 1, and is 0 if none is
}

func (g *graphs) keys() []binding {
	return []binding{
		{Binding: bind("next step", "enter"), does: "open the next step, or list the members of the selected state or edge", footer: viewing,
			label: graphsEnterLabel, disabled: noStep, run: graphsEnter},
		{Binding: bind("state", "left", "h"), does: "select the previous state", disabled: noFrame, run: move(moveLeft)},
		{Binding: bind("state", "right", "l"), does: "select the next state", footer: changing, disabled: noFrame, run: move(moveRight)},
		{Binding: bind("edge", "down", "j"), does: "select an edge of that state", footer: changing, disabled: noFrame, run: move(moveDown)},
	}
}

func graphsEnterLabel(d *dashboard) string {
	if d.graphs.item() != nil {
		return "members"
	}
	return "next step"
}

func graphsEnter(d *dashboard) tea.Cmd {
	if item := d.graphs.item(); item != nil {
		return d.listMembers(item)
	}
	return open(newStepDetail)(d)
}

func noStep(d *dashboard) string {
	if d.frame != nil && d.frame.At == nil && d.graphs.item() == nil {
		return "there is no next step: the controller is idle"
	}
	return noFrame(d)
}

func (g *graphs) chosen(*model.Frame) model.Subject { return model.Subject{} }

// graphPair is both drawings in one size.
type graphPair struct {
	partitions *picture[model.PartitionState]
	replicas   *picture[model.ReplicaState]
	legend     int // rows between them
}

var (
	largeGraphs = &graphPair{largePartitions, largeReplicas, 1}
	smallGraphs = &graphPair{smallPartitions, smallReplicas, 1}
	tinyGraphs  = &graphPair{tinyPartitions, tinyReplicas, 0}
)

func (p *graphPair) width() int  { return max(p.partitions.w, p.replicas.w) }
func (p *graphPair) height() int { return p.partitions.h + p.legend + p.replicas.h }

// graphsFor are the largest drawings that fit, or nil.
func graphsFor(a area) *graphPair {
	for _, p := range []*graphPair{largeGraphs, smallGraphs, tinyGraphs} {
		if a.w >= p.width() && a.h >= p.height() {
			return p
		}
	}
	return nil
}

// draw shows the graphs, or only the counts if the graphs do not fit.
func (g *graphs) draw(a area, f *model.Frame, focused bool) {
	p := graphsFor(a)
	if p == nil {
		g.drawCounts(a, f)
		return
	}
	var chosen any
	if focused {
		chosen = g.item()
	}
	e := &f.Edges
	p.partitions.draw(a, func(s model.PartitionState) (string, style) { return partitionCount(f, s) })
	lightBoth(a, p.partitions, edgeOf(e.LastPartition), edgeOf(e.ProposedPartition))
	p.partitions.offer(a, chosen)
	a.sub(0, 0, 29, 1).put(0, 0, heading, partitionTitle(clusterOf(f)))
	g.drawLegend(a.sub(0, p.partitions.h, a.w, p.legend), e)

	a = a.below(p.partitions.h + p.legend)
	p.replicas.draw(a, func(s model.ReplicaState) (string, style) { return replicaStateCount(f, s) })
	lightBoth(a, p.replicas, replicaEdgeOf(e.LastReplica), replicaEdgeOf(e.ProposedReplica))
	p.replicas.offer(a, chosen)
	a.put(0, 0, heading, "Replicas")
}

var noView = &model.View{}

// clusterOf is the cluster as the frame has it, or an empty one.
func clusterOf(f *model.Frame) *model.View {
	if f.View == nil {
		return noView
	}
	return f.View
}

func partitionCount(f *model.Frame, s model.PartitionState) (string, style) {
	if f.View == nil || onStandby(f) {
		return notKnown, faint
	}
	n := f.View.PartitionCounts[s]
	return itoa(n), countStyle(n, s == model.OfflinePartition, false)
}

func replicaStateCount(f *model.Frame, s model.ReplicaState) (string, style) {
	if f.View == nil || onStandby(f) {
		return notKnown, faint
	}
	n := f.View.ReplicaCounts[s]
	return itoa(n), countStyle(n, s == model.OfflineReplica, s == model.ReplicaDeletionIneligible)
}

func partitionTitle(v *model.View) string {
	if _, n := v.UnreadableCounts(); n > 0 {
		return "Partitions, " + itoa(n) + " unreadable"
	}
	if n := v.PartitionCounts[model.NoPartitionState]; v.KRaft && n > 0 {
		return "Partitions, " + itoa(n) + " unknown"
	}
	return "Partitions"
}

func countStyle(n int, isBad, isWarn bool) style {
	switch {
	case n == 0:
		return faint
	case isBad:
		return bad
	case isWarn:
		return warn
	}
	return strong
}

func edgeOf(e *model.PartitionEdge) *model.Edge[model.PartitionState] {
	if e == nil || e.Refused {
		return nil
	}
	return &e.Edge
}

func replicaEdgeOf(e *model.ReplicaEdge) *model.Edge[model.ReplicaState] {
	if e == nil || e.Refused {
		return nil
	}
	return &e.Edge
}

// lightBoth highlights the last edge, and over it the next one.
func lightBoth[S comparable](a area, p *picture[S], last, next *model.Edge[S]) {
	if last != nil {
		p.light(a, *last, lastEdge, heavy)
	}
	if next != nil {
		p.light(a, *next, nextEdge, twin)
	}
}

// drawLegend says which partition takes the highlighted edges, and from the middle on
// which replica.
func (g *graphs) drawLegend(a area, e *model.Edges) {
	if e.LastPartition == nil && e.ProposedPartition == nil && e.LastReplica == nil && e.ProposedReplica == nil {
		x := a.put(0, 0, lastEdge, "━━ last transition")
		a.put(x+3, 0, nextEdge, "══ next transition")
		return
	}
	room := a.w / 2
	if e.ProposedPartition != nil || e.ProposedReplica != nil {
		room /= 2
	}
	name := func(s fmt.Stringer) string { return shortMiddle(s.String(), room-width("━ last ")-1) }
	x := 0
	if p := e.LastPartition; p != nil {
		x = legendLast(a, x, marked(name(p.Subject), p.Inferred), p.Refused, p.Edge, smallPartitions)
	}
	if p := e.ProposedPartition; p != nil {
		x = legendNext(a, x, name(p.Subject))
	}
	x = max(x, a.w/2)
	if p := e.LastReplica; p != nil {
		x = legendLast(a, x, marked(name(p.Subject), p.Inferred), p.Refused, p.Edge, smallReplicas)
	}
	if p := e.ProposedReplica; p != nil {
		legendNext(a, x, name(p.Subject))
	}
}

const legendGap = 2

// legendLast says what took the last transition. One that was refused is not highlighted in the
// graph, so its states are named.
func legendLast[S interface {
	comparable
	String() string
}](a area, x int, subject string, refused bool, e model.Edge[S], p *picture[S]) int {
	if !refused {
		return a.put(x, 0, lastEdge, "━ last "+subject) + legendGap
	}
	text := "✗ refused " + subject
	if p.edges[e] == nil {
		text += " " + e.From.String() + " to " + e.To.String()
	} else {
		text += " " + edgeText(e.From, e.To)
	}
	return a.put(x, 0, bad, text) + legendGap
}

func legendNext(a area, x int, subject string) int {
	return a.put(x, 0, nextEdge, "═ next "+subject) + legendGap
}

// replicaColumn leaves room for seven digits behind the longest name.
const replicaColumn = 28

// drawCounts replaces the graphs in a small terminal.
func (g *graphs) drawCounts(a area, f *model.Frame) {
	a.put(0, 0, faint, "The graphs need "+itoa(minGraphsWidth)+"x"+itoa(minGraphsHeight)+". The counts:")
	y := 2
	for _, s := range model.PartitionStates {
		n, st := partitionCount(f, s)
		a.put(0, y, st|g.marks(s), s.String()+" "+n)
		y++
	}
	if _, n := clusterOf(f).UnreadableCounts(); n > 0 {
		a.put(0, y, bad, "unreadable "+itoa(n))
	} else if n := clusterOf(f).PartitionCounts[model.NoPartitionState]; clusterOf(f).KRaft && n > 0 {
		a.put(0, y, faint, "unknown "+itoa(n))
	}
	for i, s := range model.ReplicaStates {
		n, st := replicaStateCount(f, s)
		a.put(replicaColumn, 2+i, st|g.marks(s), s.String()+" "+n)
	}
}

// marks is the style to add for a state in the counts.
func (g *graphs) marks(state any) style {
	if g.state > 0 && graphItems[g.state-1][0] == state {
		return selected
	}
	return plain
}
