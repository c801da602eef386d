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

// This file draws the activity on the edges of a state diagram:
//
//	───────►  an idle edge
//	━━ 3 ━━►  3 partitions or replicas have just taken it
//	══ 3 ══►  3 are about to take it
//	━3 ✗1━━►  3 have taken it, and 1 failed to
//
// During an animation, a mark such as "3►" travels along the edge in place of the label.

// drawEdges lights the edges that are in use, and then draws their labels and marks over them.
func (s *Scene) drawEdges(a area, pic *graph.Picture, machine model.Machine) {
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
// which get their counts from drawMark and labelFailure. An edge that is lit twice gets the count of
// the later entry, which is drawn on top.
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
