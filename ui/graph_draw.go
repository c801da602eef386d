package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// scene is what the graphs show: who is in which state, and what has moved or will move.
type scene struct {
	story.Census
	of      string // the topic; empty for the whole cluster
	remark  string // about the partitions
	traffic []traffic
	view    *model.View
	elects  bool // the last or the next step is an election
}

// traffic is how many have taken an edge, or are about to; 0 if that is not known.
type traffic struct {
	graph.Edge
	n  int
	st style // fadedEdge, lastEdge or nextEdge
}

// An edge is bright for a moment after it was taken, and then fades.
const (
	brightMillis = 2000
	fadedMillis  = 4000
	phasesLit    = 64 // at most
)

// sceneOf is what the graphs show of a story. If the screen is held, only the last phase is lit, however old it is.
func sceneOf(w *story.Following, f *model.Frame, s *story.Story, held bool, size model.Grain) *scene {
	out := &scene{of: s.Topic, view: f.Cluster(), Census: w.Census(f, s.Topic)}
	if s.Topic == "" {
		out.remark = partitionRemark(f.Cluster())
	}
	last, next := s.Around(f)
	done := s.Phases[:s.Done(f)]
	out.elects = held && (next.Election != nil || last.Election != nil && !next.Moves())
	for i := len(done) - 1; i >= max(0, len(done)-phasesLit) && !held && !last.Moves(); i-- { // a write or a request has no edge
		last = done[i]
	}
	if held && (size == model.TransitionGrain || size == model.IOGrain) { // the sentences name one member
		next = s.Single(nextRecord(f))
		if r := s.LastMember(f, &last); r != nil {
			last = s.Single(r)
		}
	}
	for i := max(0, len(done)-phasesLit); i < len(done) && !held; i++ {
		if p := &done[i]; f.Now-p.At < fadedMillis && (p.First != last.First || f.Now-p.At >= brightMillis) {
			out.light(p, fadedEdge)
		}
	}
	if held || f.Now-last.At < brightMillis {
		out.light(&last, lastEdge)
	}
	if held || f.Pace > 0 {
		out.light(&next, nextEdge)
	}
	return out
}

// partitionRemark counts the partitions that are in no state.
func partitionRemark(v *model.View) string {
	if _, n := v.UnreadableCounts(); n > 0 {
		return itoa(n) + " unreadable"
	}
	if n := v.PartitionCounts[model.NoPartitionState]; v.KRaft && n > 0 {
		return itoa(n) + " unknown"
	}
	return ""
}

// light adds the edges of a phase. What takes the same edge in the same light is added up.
func (s *scene) light(p *story.Phase, st style) {
	for _, t := range p.Edges {
		if i := slices.IndexFunc(s.traffic, func(x traffic) bool { return x.Edge == t.Edge && x.st == st }); i >= 0 {
			s.traffic[i].n += t.N
		} else {
			s.traffic = append(s.traffic, traffic{t.Edge, t.N, st})
		}
	}
}

// Lit strokes have other shapes, so that they stand out without colour.
var strokeShapes = map[style]map[string]string{
	lastEdge: {"─": "━", "│": "┃", "╮": "┓", "╯": "┛", "╭": "┏", "╰": "┗", "├": "┝", "┤": "┥", "┬": "┰", "┴": "┸"},
	nextEdge: {"─": "═", "│": "║", "╮": "╗", "╯": "╝", "╭": "╔", "╰": "╚", "├": "╞", "┤": "╡", "┬": "╥", "┴": "╨"},
}

// draw shows the largest graphs that fit, or only the counts. offer is told where each state and edge is.
func (s *scene) draw(a area, offer func(graphItem, []area)) {
	p := graph.Fitting(a.w, a.h)
	if p == nil {
		s.drawCounts(a, model.PartitionStateMachine, offer)
		s.drawCounts(a.below(1), model.ReplicaStateMachine, offer)
		return
	}
	if whole := graph.Medium().Partitions; s.elects && p.Partitions.H < whole.H && a.w >= graph.Medium().Width() { // a small one lacks its edges
		s.drawPicture(a, whole, "Partitions", s.remark, offer)
		s.drawCounts(a.below(whole.H), model.ReplicaStateMachine, offer)
		return
	}
	s.drawPicture(a, p.Partitions, "Partitions", s.remark, offer)
	s.drawPicture(a.below(p.Partitions.H), p.Replicas, "Replicas", "", offer)
}

func (s *scene) drawPicture(a area, p *graph.Picture, title, remark string, offer func(graphItem, []area)) {
	for y, row := range p.Rows {
		for x, g := range row {
			if g != " " {
				a.c.set(a.x+x, a.y+y, cell{g, faint})
			}
		}
	}
	corner := a.sub(0, 0, slices.IndexFunc(p.Rows[0], func(g string) bool { return g != " " })-1, 1)
	if x := corner.put(0, 0, heading, title); p.H > 1 && s.of != "" {
		corner.put(x, 0, plain, " of "+s.topicName(corner.w-x-len(" of ")))
	} else if p.H > 1 {
		corner.put(x+1, 0, warn, remark)
	}
	for i := range p.Nodes {
		s.drawNode(a, &p.Nodes[i])
	}
	for _, t := range s.traffic {
		lightEdge(a, p, t)
	}
	for i, t := range s.traffic { // an edge has the number of the stroke that lies on top
		if t.n > 0 && !slices.ContainsFunc(s.traffic[i+1:], func(x traffic) bool { return x.Edge == t.Edge }) {
			labelEdge(a, p, t)
		}
	}
	offerItems(a, p, offer)
}

func (s *scene) topicName(w int) string {
	if width(s.of) > w && s.Deleting { // the queue above has its name
		return "this topic"
	}
	return shortName(s.view, s.of, w)
}

func (s *scene) drawNode(a area, n *graph.Node) {
	place := membersPlace(a, n)
	members := membersOf(&s.Census, n.State, place.w)
	if members.st != faint {
		a.sub(n.X, n.Y, n.W, n.H).restyle(members.st)
	}
	place.put(0, 0, members.st, members.text)
}

func lightEdge(a area, p *graph.Picture, t traffic) {
	for _, at := range p.Edges[t.Edge] {
		g := p.At(at)
		if lit, ok := strokeShapes[t.st][g]; ok {
			g = lit
		}
		a.c.set(a.x+at.X, a.y+at.Y, cell{g, t.st})
	}
}

// labelEdge writes the number on an edge. Without room there, it goes into the border of the box that the edge leads to.
func labelEdge(a area, p *graph.Picture, t traffic) {
	number := rounded(t.n)
	for margin, text := range slices.Backward([]string{number, " " + number + " "}) {
		if at, ok := p.LabelPlace(t.Edge, len(text), margin); ok {
			a.put(at.X, at.Y, t.st, text)
			return
		}
	}
	if n := p.Node(t.To); n != nil && n.H > 1 {
		sign := "+"
		if t.From == t.To {
			sign = "↻"
		}
		a.put(n.X+min(6, n.W-3-len(number)), n.Y+n.H-1, t.st, sign+number)
	}
}

func offerItems(a area, p *graph.Picture, offer func(graphItem, []area)) {
	for _, n := range p.Nodes {
		offer(graphItem{From: n.State}, []area{a.sub(n.Name.X, n.Name.Y, n.NameWidth, 1), membersPlace(a, &n)})
	}
	var cells []area
	for e, path := range p.Edges {
		cells = cells[:0]
		for _, at := range path {
			cells = append(cells, a.sub(at.X, at.Y, 1, 1))
		}
		offer(graphItem(e), cells)
	}
}

// countsHeight is what the counts of both machines need.
const countsHeight = 2

// drawCounts replaces the graph of a machine by one row, in a small terminal.
func (s *scene) drawCounts(a area, m model.Machine, offer func(graphItem, []area)) {
	title, remark := "Replicas", ""
	if m == model.PartitionStateMachine {
		title, remark = "Partitions", s.remark
	}
	x := a.put(0, 0, heading, pad(title, len("Partitions")+1))
	if !s.Known {
		a.put(x, 0, faint, "not known")
	}
	for _, state := range graph.Of(m).States {
		if n, _ := s.Count(state); n > 0 {
			end := a.put(x, 0, lookOf(&s.Census, state).st, itoa(n)+" "+state.Short())
			offer(graphItem{From: state}, []area{a.sub(x, 0, end-x, 1)})
			x = end + keyGap
		}
	}
	a.put(x, 0, warn, remark)
}
