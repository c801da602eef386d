package panes

import (
	"cmp"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the activity on the edges of a state diagram:
//
//	──────────►  an idle edge
//	━━━ 3 ━━━━►  3 partitions or replicas have just taken it
//	═══ 3 ════►  3 are about to take it
//	━━ 3 ✗1 ━━►  3 have taken it, and 1 failed to
//
// During an animation, a mark such as "3►" travels along the edge in place of the label.

// drawEdges lights the edges that are in use, and then draws their labels and marks over them.
func (s *Scene) drawEdges(a area, pic *graph.Picture) {
	for _, t := range s.Failed {
		lightEdge(a, pic, t, bad)
	}
	for _, t := range s.Traffic {
		lightEdge(a, pic, t, t.Style)
	}

	for edge, place := range pic.Places {
		if !s.hasMark(edge) {
			s.labelEdge(a, edge, place)
		}
	}
	for _, mark := range s.Marks {
		s.drawMark(a, pic, mark)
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

// labelEdge writes the counts of an edge's successful and failed transitions in its place.
func (s *Scene) labelEdge(a area, edge graph.Edge, place graph.Place) {
	made := s.trafficOn(edge)
	failures := s.failuresOn(edge)

	count := span{Style: made.Style}
	if made.N > 0 {
		count.Text = countText(made.N)
	}
	failed := span{Style: bad}
	if failures > 0 {
		failed.Text = failureLabel(failures)
	}

	switch {
	case made.N == 0 && failures == 0:
		// The edge is idle.
	case failures == 0:
		if suffix := loopSuffix(edge, made.N); len(count.Text+suffix) <= place.W {
			count.Text += suffix
		}
		putLabel(a, place, place.CountsRow, line{count})
	case made.N == 0:
		putLabel(a, place, place.CountsRow, line{failed})
	case place.H > 1:
		putLabel(a, place, place.CountsRow, line{count})
		putLabel(a, place, place.FailuresRow(), line{failed})
	default:
		putLabel(a, place, place.CountsRow, joinCounts(made, failed, place.W))
	}
}

// loopSuffix returns the word that follows the count on a loop, whose meaning isn't obvious from its
// states. It returns "" for other edges.
func loopSuffix(edge graph.Edge, n int) string {
	switch {
	case edge.From != edge.To:
		return ""
	case edge.To.Partition != model.OnlinePartition:
		return " again"
	case n == 1:
		return " leader"
	}
	return " leaders"
}

// joinCounts returns a label of at most w columns that has both counts of an edge.
func joinCounts(made Traffic, failed span, w int) line {
	room := w - canvas.Width(failed.Text)

	count := countText(made.N)
	if len(count) > room {
		count = words.RoundedCount(made.N)
	}
	if len(count) < room {
		count += " "
	}
	return line{{made.Style, count}, failed}
}

// putLabel writes a label in row y of a place, as close to the edge as possible.
func putLabel(a area, place graph.Place, y int, label line) {
	spare := place.W - canvas.Width(label.Text())

	x := place.X
	switch place.Side {
	case graph.ToTheLeft:
		x += spare
	case graph.InLine:
		x += spare / 2
		if spare >= len("  ") { // keep the line away from the digits
			label = slices.Concat(line{{plain, " "}}, label, line{{plain, " "}})
			x--
		}
	}
	a.Sub(x, y, a.W, 1).PutLine(0, label)
}

// countText returns n in at most five columns. It is exact if that fits.
func countText(n int) string {
	const maxExact = 99_999
	if n > maxExact {
		return words.RoundedCount(n)
	}
	return text.Itoa(n)
}

func failureLabel(n int) string { return "✗" + words.RoundedCount(n) }

// hasMark reports whether a mark is moving along an edge. A label there would collide with it.
func (s *Scene) hasMark(e graph.Edge) bool {
	return slices.ContainsFunc(s.Marks, func(mark story.EdgeCount) bool { return mark.Edge == e })
}

// drawMark draws the number of travelling members at their current point on the edge, behind an arrowhead.
func (s *Scene) drawMark(a area, pic *graph.Picture, mark story.EdgeCount) {
	at, arrowhead, ok := pic.PointAlong(mark.Edge, s.Progress, s.Reversed)
	if !ok {
		return
	}

	count := countText(mark.N)
	text := arrowhead + count
	x := at.X
	if arrowhead != "◄" {
		text = count + arrowhead
		x -= canvas.Width(count)
	}

	// Keep clear of the nodes. Next to a node's count, the mark would read as part of that number.
	freeStart, freeEnd := pic.FreeColumns(at)
	if canvas.Width(text) > freeEnd-freeStart {
		a.Put(at.X, at.Y, moving, arrowhead)
		return
	}

	x = max(freeStart, min(x, freeEnd-canvas.Width(text)))
	a.Put(x, at.Y, moving, text)
}
