package panes

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A Scene holds the data for drawing the state diagrams, namely the count in each state and the
// recent and upcoming transitions.
type Scene struct {
	story.Census
	Of      string // the topic; empty for the whole cluster
	Remark  string // about the partitions
	Traffic []Traffic
	Failed  []Traffic // the transitions that have just failed or are about to
	View    *model.View

	// The members that are on their way, see motion.
	Marks    []story.EdgeCount
	Back     bool
	Progress float64 // from 0 to 1
}

// Traffic counts the partitions or replicas that have just made a given transition or are about to
// make it. N is 0 if the number is unknown.
type Traffic struct {
	graph.Edge
	N     int
	Style style // lastEdge or nextEdge
}

// PartitionRemark returns a note about the partitions that the state diagram can't assign to any
// state, such as "2 unreadable". It returns "" if there are none.
func PartitionRemark(v *model.View) string {
	if _, n := v.UnreadableCounts(); n > 0 {
		return itoa(n) + " unreadable"
	}
	if n := v.PartitionCounts[model.NoPartitionState]; v.KRaft && n > 0 {
		return itoa(n) + " unknown"
	}
	return ""
}

// Light highlights the diagram edges for the transitions in phase p, using style st. It does
// nothing if the diagrams are showing one topic and p concerns another.
func (s *Scene) Light(p *story.Phase, st style) {
	if p.Aside {
		return
	}
	for _, t := range p.Edges {
		s.Traffic = append(s.Traffic, Traffic{t.Edge, t.N, st})
	}

	for _, t := range p.Refusals {
		if s.failedOn(t.Edge) == 0 { // the last step's count takes precedence
			s.Failed = append(s.Failed, Traffic{t.Edge, t.N, st})
		}
	}
}

// failedOn returns the number of failed transitions along an edge.
func (s *Scene) failedOn(e graph.Edge) int {
	if i := slices.IndexFunc(s.Failed, func(t Traffic) bool { return t.Edge == e }); i >= 0 {
		return s.Failed[i].N
	}
	return 0
}

// Lit strokes have other shapes, so that they stand out without colour.
var strokeShapes = map[style]map[string]string{
	lastEdge: {"─": "━", "│": "┃", "╮": "┓", "╯": "┛", "╭": "┏", "╰": "┗", "├": "┝", "┤": "┥", "┬": "┰", "┴": "┸"},
	nextEdge: {"─": "═", "│": "║", "╮": "╗", "╯": "╝", "╭": "╔", "╰": "╚", "├": "╞", "┤": "╡", "┬": "╥", "┴": "╨"},
}

// Draw draws the diagrams in p. If p is nil, it draws only the count for each state. It passes each
// state and edge to the callback, along with the screen areas that the item occupies.
func (s *Scene) Draw(a area, p *graph.Pair, offer func(GraphItem, []area)) {
	if p == nil {
		s.drawCounts(a, model.PartitionStateMachine, offer)
		s.drawCounts(a.Below(1), model.ReplicaStateMachine, offer)
		return
	}
	s.drawPicture(a, p.Partitions, model.PartitionStateMachine, offer)
	if at := p.ReplicasAt; p.Replicas.H > 0 {
		s.drawPicture(a.Sub(at.X, at.Y, a.W, a.H), p.Replicas, model.ReplicaStateMachine, offer)
	}
}

// titleOf names a machine, with what else is to be said of its members.
func (s *Scene) titleOf(m model.Machine) (title, remark string) {
	if m == model.PartitionStateMachine {
		return "Partitions", s.Remark
	}
	return "Replicas", ""
}

func (s *Scene) drawPicture(a area, p *graph.Picture, m model.Machine, offer func(GraphItem, []area)) {
	a = a.Sub(0, 0, p.W, p.H)
	for y, row := range p.Rows {
		for x, g := range row {
			if g != " " {
				a.Fill(x, y, 1, faint, g)
			}
		}
	}
	s.drawTitle(a, p, m)
	widest := 0
	for i := range p.Nodes {
		widest = max(widest, membersArea(a, &p.Nodes[i]).W)
	}
	for i := range p.Nodes {
		s.drawNode(a, &p.Nodes[i], widest)
	}
	for _, t := range s.Failed {
		lightEdge(a, p, t, bad)
	}
	for _, t := range s.Traffic {
		lightEdge(a, p, t, t.Style)
	}
	for i, t := range s.Traffic { // an edge has the number of its mark, or else of the stroke that lies on top
		isOnTop := !slices.ContainsFunc(s.Traffic[i+1:], func(x Traffic) bool { return x.Edge == t.Edge })
		if t.N > 0 && !s.hasMark(p, t.Edge) && isOnTop && s.failedOn(t.Edge) == 0 {
			labelEdge(a, p, t)
		}
	}
	for _, x := range s.Marks {
		s.drawMark(a, p, x)
	}
	for _, t := range s.Failed {
		if !s.hasMark(p, t.Edge) {
			s.labelFailure(a, p, m, t)
		}
	}
	offerItems(a, p, offer)
}

// hasMark reports whether a mark is moving along an edge of p. A label there would collide with it.
func (s *Scene) hasMark(p *graph.Picture, e graph.Edge) bool {
	return p.Edges[e] != nil && slices.ContainsFunc(s.Marks, func(x story.EdgeCount) bool { return x.Edge == e })
}

// titleCorner returns the part of a that lies to the left of the picture's first row.
func titleCorner(a area, p *graph.Picture) area {
	if free := slices.IndexFunc(p.Rows[0], func(g string) bool { return g != " " }); free >= 0 {
		a.W = free - 1
	}
	return a
}

// drawTitle fills the upper left corner. It counts the members of the states that the picture leaves out.
func (s *Scene) drawTitle(a area, p *graph.Picture, m model.Machine) {
	title, remark := s.titleOf(m)
	a = titleCorner(a, p)
	x := a.Put(0, 0, heading, title)
	switch {
	case s.Of != "":
		a.Put(x, 0, plain, " in "+s.topicName(a.W-x-len(" in ")))
		return
	case remark != "":
		x = a.Put(x+1, 0, warn, remark)
	}
	for _, state := range graph.States(m) {
		if n, _ := s.Count(state); n > 0 && p.Node(state) == nil {
			x = a.Put(x+1, 0, appearanceOf(&s.Census, state).st, "+"+itoa(n)+" "+state.Short())
		}
	}
}

// drawMark shows how far the members on an edge have come. Its arrow leads.
func (s *Scene) drawMark(a area, p *graph.Picture, x story.EdgeCount) {
	at, head, drawn := p.Along(x.Edge, s.Progress, s.Back)
	if !drawn {
		return
	}
	from, to := p.Gap(at) // beside a count, it would read as a part of that
	text := words.Rounded(x.N) + head
	if head == "◄" {
		text = head + words.Rounded(x.N)
	} else {
		at.X -= canvas.Width(text) - 1
	}
	a.Put(max(from, min(at.X, to-canvas.Width(text))), at.Y, moving, text)
}

func (s *Scene) topicName(w int) string {
	if canvas.Width(s.Of) > w && s.Deleting { // the queue above has its name
		return "this topic"
	}
	return words.ShortName(s.View, s.Of, w)
}

func (s *Scene) drawNode(a area, n *graph.Node, widest int) {
	place := membersArea(a, n)
	members := membersLabel(&s.Census, n.State, place.W, widest)
	if members.Style != faint {
		a.Sub(n.X, n.Y, n.W, n.H).Restyle(members.Style)
	}
	place.Put(0, 0, members.Style, members.Text)
}

// lightEdge draws an edge in the shape that t.Style stands for, and in the given colour.
func lightEdge(a area, p *graph.Picture, t Traffic, colour style) {
	for _, at := range p.Edges[t.Edge] {
		g := p.At(at)
		a.Put(at.X, at.Y, colour, cmp.Or(strokeShapes[t.Style][g], g))
	}
}

// labelEdge writes the number on an edge. Without room there, it goes into the border of its box.
func labelEdge(a area, p *graph.Picture, t Traffic) {
	number := words.Rounded(t.N)
	for margin, text := range slices.Backward([]string{number, " " + number + " "}) {
		if at, ok := p.LabelPlace(t.Edge, len(text), margin); ok {
			a.Put(at.X, at.Y, t.Style, text)
			return
		}
	}
	if n := p.Node(t.To); t.From == t.To && n != nil && n.H > 1 { // the loop at the side of a box
		a.Put(n.X+1, n.Y+n.H-1, t.Style, number+" again")
	}
}

// labelFailure writes the number of failed transitions on their edge, after that of the successful ones if both fit. If
// there is no room, or the transition is illegal and has no edge, the number goes into the border of the box that they
// have not left, or else at the end of the title.
func (s *Scene) labelFailure(a area, p *graph.Picture, m model.Machine, t Traffic) {
	if !slices.Contains(graph.States(m), t.To) {
		return
	}

	text := failureLabel(t.N)
	for _, made := range slices.Backward(s.Traffic) {
		if made.Edge != t.Edge || made.N == 0 {
			continue
		}

		number := words.Rounded(made.N) + " "
		if at, ok := p.LabelPlace(t.Edge, canvas.Width(number+text), 0); ok {
			a.Put(a.Put(at.X, at.Y, made.Style, number), at.Y, bad, text)
			return
		}
	}

	if at, ok := p.LabelPlace(t.Edge, canvas.Width(text), 0); ok {
		a.Put(at.X, at.Y, bad, text)
	} else if n := p.Node(t.From); n != nil && n.H > 1 {
		a.Put(n.X+1, n.Y+n.H-1, bad, text)
	} else {
		a.PutRight(titleCorner(a, p).W, 0, bad, " "+text)
	}
}

func failureLabel(n int) string { return "✗" + words.Rounded(n) }

func offerItems(a area, p *graph.Picture, offer func(GraphItem, []area)) {
	for _, n := range p.Nodes {
		offer(GraphItem{From: n.State}, []area{a.Sub(n.Name.X, n.Name.Y, n.NameWidth, 1), membersArea(a, &n)})
	}
	var cells []area
	for e, path := range p.Edges {
		cells = cells[:0]
		for _, at := range path {
			cell := a.Sub(at.X, at.Y, 1, 1)
			if last := len(cells) - 1; last >= 0 && cells[last].Y == cell.Y { // a stroke is one target
				cells[last].X = min(cells[last].X, cell.X)
				cells[last].W += cell.W
			} else {
				cells = append(cells, cell)
			}
		}
		offer(GraphItem(e), cells)
	}
}

// CountsHeight is what the counts of both machines need.
const CountsHeight = 2

// drawCounts replaces the graph of a machine by one row, in a small terminal.
func (s *Scene) drawCounts(a area, m model.Machine, offer func(GraphItem, []area)) {
	title, remark := s.titleOf(m)
	x := a.Put(0, 0, heading, canvas.Pad(title, len("Partitions")+1))
	if !s.Known {
		a.Put(x, 0, faint, "unknown")
	}
	for _, state := range graph.States(m) {
		if n, _ := s.Count(state); n > 0 && s.Known {
			count := itoa(n)
			if !s.Knows(state) {
				count = "?"
			}
			end := a.Put(x, 0, appearanceOf(&s.Census, state).st, count+" "+state.Short())
			offer(GraphItem{From: state}, []area{a.Sub(x, 0, end-x, 1)})
			x = end + columnGap
		}
	}
	for _, t := range s.Failed {
		if slices.Contains(graph.States(m), t.To) {
			x = a.Put(x, 0, bad, failureLabel(t.N)+" → "+t.To.Short()) + columnGap
		}
	}
	a.Put(x, 0, warn, remark)
}
