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

// This file draws the diagrams of Kafka's partition and replica state machines. Package graph
// supplies each diagram as a fixed picture of boxes and edges, and a Scene paints over it:
//
//   - Each state's box shows its members, which are the partitions or replicas in that state.
//   - An edge is lit, and labelled with a count, if members have just taken it or are about to.
//   - During an animation, a mark such as "3►" travels along the edge in place of the label.

// A Scene holds the data for drawing the state diagrams, namely the count in each state and the
// recent and upcoming transitions.
type Scene struct {
	story.Census
	Topic  string      // the topic that is shown; empty for the whole cluster
	Remark string      // a note for the title of the partitions' diagram; see PartitionRemark
	View   *model.View // the cluster, for abbreviating the topic's name

	Traffic []Traffic // the lit edges; later entries are drawn over earlier ones
	Failed  []Traffic // the transitions that have just failed or are about to

	// The animation in progress, if any.
	Marks    []story.EdgeCount // how many members are travelling along each edge
	Reversed bool              // they travel against the direction of the edges
	Progress float64           // how far they have come, from 0 to 1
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

// Light highlights the diagram edges for the transitions in a phase of the controller's work, using
// style st. It does nothing if the diagrams are showing one topic and the phase concerns another.
func (s *Scene) Light(phase *story.Phase, st style) {
	if !phase.OfOtherTopic {
		s.LightMoves(&phase.Moves, st)
	}
}

// LightMoves highlights the diagram edges for the given transitions, using style st.
func (s *Scene) LightMoves(moves *story.Moves, st style) {
	for _, made := range moves.Edges {
		s.Traffic = append(s.Traffic, Traffic{Edge: made.Edge, N: made.N, Style: st})
	}

	// An edge shows only one count of failures, and the last step's takes precedence.
	for _, refused := range moves.Refusals {
		if s.failuresOn(refused.Edge) == 0 {
			s.Failed = append(s.Failed, Traffic{Edge: refused.Edge, N: refused.N, Style: st})
		}
	}
}

// failuresOn returns the number of failed transitions along an edge.
func (s *Scene) failuresOn(e graph.Edge) int {
	for _, t := range s.Failed {
		if t.Edge == e {
			return t.N
		}
	}
	return 0
}

// Draw draws a pair of diagrams. If pair is nil, it draws only the count for each state. It calls
// onItem with each state and edge, along with the screen areas that the item occupies.
func (s *Scene) Draw(a area, pair *graph.Pair, onItem func(GraphItem, []area)) {
	if pair == nil {
		s.drawCounts(a, model.PartitionStateMachine, onItem)
		s.drawCounts(a.Below(1), model.ReplicaStateMachine, onItem)
		return
	}

	s.drawDiagram(a, pair.Partitions, model.PartitionStateMachine, onItem)
	if pair.Replicas.H > 0 {
		at := pair.ReplicasAt
		s.drawDiagram(a.Sub(at.X, at.Y, a.W, a.H), pair.Replicas, model.ReplicaStateMachine, onItem)
	}
}

// titleOf returns the title of a state machine's diagram, and the note that follows it, if any.
func (s *Scene) titleOf(machine model.Machine) (title, remark string) {
	if machine == model.PartitionStateMachine {
		return "Partitions", s.Remark
	}
	return "Replicas", ""
}

// drawDiagram draws one state machine in layers, each of which may cover parts of the earlier ones.
func (s *Scene) drawDiagram(a area, pic *graph.Picture, machine model.Machine, onItem func(GraphItem, []area)) {
	a = a.Sub(0, 0, pic.W, pic.H)
	drawOutline(a, pic)
	s.drawTitle(a, pic, machine)
	s.drawNodes(a, pic)

	for _, t := range s.Failed {
		lightEdge(a, pic, t, bad)
	}
	for _, t := range s.Traffic {
		lightEdge(a, pic, t, t.Style)
	}

	s.labelTraffic(a, pic)
	for _, mark := range s.Marks {
		s.drawMark(a, pic, mark)
	}
	for _, t := range s.Failed {
		if belongsTo(machine, t.To) && !s.hasMark(pic, t.Edge) {
			s.labelFailure(a, pic, t)
		}
	}

	reportItems(a, pic, onItem)
}

func belongsTo(machine model.Machine, state graph.State) bool {
	return slices.Contains(graph.States(machine), state)
}

// drawOutline draws the bare picture, with nothing highlighted.
func drawOutline(a area, pic *graph.Picture) {
	for y, row := range pic.Rows {
		for x, glyph := range row {
			if glyph != " " {
				a.Fill(x, y, 1, faint, glyph)
			}
		}
	}
}

// titleCorner returns the part of a that lies to the left of the picture's first row.
func titleCorner(a area, pic *graph.Picture) area {
	firstGlyph := slices.IndexFunc(pic.Rows[0], func(glyph string) bool { return glyph != " " })
	if firstGlyph >= 0 {
		a.W = min(a.W, firstGlyph-1)
	}
	return a
}

// drawTitle draws the title in the diagram's upper left corner.
func (s *Scene) drawTitle(a area, pic *graph.Picture, machine model.Machine) {
	title, remark := s.titleOf(machine)
	a = titleCorner(a, pic)
	x := a.Put(0, 0, heading, title)

	if s.Topic != "" {
		a.Put(x, 0, plain, " in "+s.topicName(a.W-x-len(" in ")))
		return
	}
	if remark != "" {
		x = a.Put(x+1, 0, warn, remark)
	}

	// A small picture leaves some states out, so count their members here.
	for _, state := range graph.States(machine) {
		if n, _ := s.Count(state); n > 0 && pic.Node(state) == nil {
			st := appearanceOf(&s.Census, state).style
			x = a.Put(x+1, 0, st, "+"+itoa(n)+" "+state.Short())
		}
	}
}

// topicName returns the name of the scene's topic, shortened to w columns.
func (s *Scene) topicName(w int) string {
	// During a deletion, the deletion queue above the diagrams already shows the name.
	if canvas.Width(s.Topic) > w && s.Deleting {
		return "this topic"
	}
	return words.ShortName(s.View, s.Topic, w)
}

// drawNodes shows the members in each state's box, and colours the boxes that may have any.
func (s *Scene) drawNodes(a area, pic *graph.Picture) {
	widest := 0
	for i := range pic.Nodes {
		widest = max(widest, membersArea(a, &pic.Nodes[i]).W)
	}

	for i := range pic.Nodes {
		node := &pic.Nodes[i]
		labelArea := membersArea(a, node)
		label := membersLabel(&s.Census, node.State, labelArea.W, widest)
		if label.Style != faint {
			a.Sub(node.X, node.Y, node.W, node.H).Restyle(label.Style)
		}
		labelArea.Put(0, 0, label.Style, label.Text)
	}
}

// litGlyphs maps the thin lines of an edge to heavy ones for the last transition and double ones
// for the next. This makes a lit edge stand out without colour.
var litGlyphs = map[style]map[string]string{
	lastEdge: {"─": "━", "│": "┃", "╮": "┓", "╯": "┛", "╭": "┏", "╰": "┗", "├": "┝", "┤": "┥", "┬": "┰", "┴": "┸"},
	nextEdge: {"─": "═", "│": "║", "╮": "╗", "╯": "╝", "╭": "╔", "╰": "╚", "├": "╞", "┤": "╡", "┬": "╥", "┴": "╨"},
}

// lightEdge redraws t's edge with the glyphs for t.Style, in the given colour.
func lightEdge(a area, pic *graph.Picture, t Traffic, colour style) {
	for _, at := range pic.Edges[t.Edge] {
		glyph := pic.At(at)
		a.Put(at.X, at.Y, colour, cmp.Or(litGlyphs[t.Style][glyph], glyph))
	}
}

// labelTraffic writes the counts on the lit edges. It skips the edges with a mark or with failures,
// which get their counts from drawMark and labelFailure.
func (s *Scene) labelTraffic(a area, pic *graph.Picture) {
	for i, t := range s.Traffic {
		isCovered := slices.ContainsFunc(s.Traffic[i+1:], func(later Traffic) bool { return later.Edge == t.Edge })
		if t.N > 0 && !isCovered && !s.hasMark(pic, t.Edge) && s.failuresOn(t.Edge) == 0 {
			labelEdge(a, pic, t)
		}
	}
}

// labelEdge writes t's count on its edge, with some space around it if there is room.
func labelEdge(a area, pic *graph.Picture, t Traffic) {
	count := words.RoundedCount(t.N)
	padded := " " + count + " "
	if at, ok := pic.LabelPosition(t.Edge, len(padded), 1); ok {
		a.Put(at.X, at.Y, t.Style, padded)
		return
	}
	if at, ok := pic.LabelPosition(t.Edge, len(count), 0); ok {
		a.Put(at.X, at.Y, t.Style, count)
		return
	}

	// The loop from a state to itself can be too small for a label.
	if node := pic.Node(t.To); t.From == t.To && hasBorder(node) {
		putInBottomBorder(a, node, t.Style, count+" again")
	}
}

// hasBorder reports whether a node is drawn as a box, and not just as a name in brackets. node may be nil.
func hasBorder(node *graph.Node) bool { return node != nil && node.H > 1 }

func putInBottomBorder(a area, node *graph.Node, st style, text string) {
	a.Put(node.X+1, node.Y+node.H-1, st, text)
}

// hasMark reports whether a mark is moving along an edge of pic. A label there would collide with it.
func (s *Scene) hasMark(pic *graph.Picture, e graph.Edge) bool {
	isOnEdge := func(mark story.EdgeCount) bool { return mark.Edge == e }
	return pic.Edges[e] != nil && slices.ContainsFunc(s.Marks, isOnEdge)
}

// drawMark draws the number of travelling members at their current point on the edge, behind an arrowhead.
func (s *Scene) drawMark(a area, pic *graph.Picture, mark story.EdgeCount) {
	at, arrowhead, ok := pic.PointAlong(mark.Edge, s.Progress, s.Reversed)
	if !ok {
		return
	}

	count := words.RoundedCount(mark.N)
	text := arrowhead + count
	x := at.X
	if arrowhead != "◄" {
		text = count + arrowhead
		x -= canvas.Width(count)
	}

	// Keep clear of the nodes. Next to a node's count, the mark would read as part of that number.
	freeStart, freeEnd := pic.FreeColumns(at)
	x = max(freeStart, min(x, freeEnd-canvas.Width(text)))
	a.Put(x, at.Y, moving, text)
}

// labelFailure writes the number of failed transitions in the best place that has room.
func (s *Scene) labelFailure(a area, pic *graph.Picture, failed Traffic) {
	text := failureLabel(failed.N)

	// The best place is on the edge, after the number of successful transitions.
	for _, made := range slices.Backward(s.Traffic) {
		if made.Edge != failed.Edge || made.N == 0 {
			continue
		}

		count := words.RoundedCount(made.N) + " "
		if at, ok := pic.LabelPosition(failed.Edge, canvas.Width(count+text), 0); ok {
			countEnd := a.Put(at.X, at.Y, made.Style, count)
			a.Put(countEnd, at.Y, bad, text)
			return
		}
	}
	if at, ok := pic.LabelPosition(failed.Edge, canvas.Width(text), 0); ok {
		a.Put(at.X, at.Y, bad, text)
		return
	}

	// The edge is too short, or the picture lacks it, as it does for an illegal transition. Use the
	// box of the state that the members failed to leave, or else the end of the title.
	if node := pic.Node(failed.From); hasBorder(node) {
		putInBottomBorder(a, node, bad, text)
		return
	}
	a.PutRight(titleCorner(a, pic).W, 0, bad, " "+text)
}

func failureLabel(n int) string { return "✗" + words.RoundedCount(n) }

// reportItems calls onItem with each of the picture's states and edges, and the areas that it occupies.
func reportItems(a area, pic *graph.Picture, onItem func(GraphItem, []area)) {
	for _, node := range pic.Nodes {
		name := a.Sub(node.NameStart.X, node.NameStart.Y, node.NameWidth, 1)
		onItem(GraphItem{From: node.State}, []area{name, membersArea(a, &node)})
	}

	// Consecutive cells of an edge that lie in the same row are merged into one area.
	var segments []area
	for edge, path := range pic.Edges {
		segments = segments[:0]
		for _, at := range path {
			cell := a.Sub(at.X, at.Y, 1, 1)
			if last := len(segments) - 1; last >= 0 && segments[last].Y == cell.Y {
				segments[last].X = min(segments[last].X, cell.X)
				segments[last].W += cell.W
			} else {
				segments = append(segments, cell)
			}
		}
		onItem(GraphItem(edge), segments)
	}
}

// CountsHeight is the number of rows that Scene.Draw needs without diagrams, one for each state machine.
const CountsHeight = 2

// drawCounts draws the row that replaces a state machine's diagram in a small terminal:
//
//	Replicas   6 DeletionSuccessful  3 DeletionIneligible
func (s *Scene) drawCounts(a area, machine model.Machine, onItem func(GraphItem, []area)) {
	const titleWidth = len("Partitions ")

	title, remark := s.titleOf(machine)
	x := a.Put(0, 0, heading, canvas.Pad(title, titleWidth))
	if !s.Known {
		a.Put(x, 0, faint, "unknown")
	}

	for _, state := range graph.States(machine) {
		n, _ := s.Count(state)
		if !s.Known || n <= 0 {
			continue
		}

		count := itoa(n)
		if !s.Knows(state) {
			count = "?"
		}
		end := a.Put(x, 0, appearanceOf(&s.Census, state).style, count+" "+state.Short())
		onItem(GraphItem{From: state}, []area{a.Sub(x, 0, end-x, 1)})
		x = end + columnGap
	}

	for _, t := range s.Failed {
		if belongsTo(machine, t.To) {
			x = a.Put(x, 0, bad, failureLabel(t.N)+" → "+t.To.Short()) + columnGap
		}
	}
	a.Put(x, 0, warn, remark)
}
