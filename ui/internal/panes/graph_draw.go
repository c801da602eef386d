package panes

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/words"
)

// This file draws the title and the boxes (nodes) of one state diagram. See graph_scene.go for an overview.

// drawDiagram draws one state machine in layers, each of which may cover parts of the earlier ones.
func (s *Scene) drawDiagram(a area, pic *graph.Picture, machine model.Machine, onItem func(GraphItem, []area)) {
	a = a.Sub(0, 0, pic.W, pic.H)
	drawOutline(a, pic)
	s.drawTitle(a, pic, machine)
	s.drawNodes(a, pic)
	s.drawEdges(a, pic, machine)
	reportItems(a, pic, onItem)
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

// reportItems calls onItem with each of the picture's states and edges, and the areas that it occupies.
func reportItems(a area, pic *graph.Picture, onItem func(GraphItem, []area)) {
	for _, node := range pic.Nodes {
		name := a.Sub(node.NameStart.X, node.NameStart.Y, node.NameWidth, 1)
		onItem(GraphItem{From: node.State}, []area{name, membersArea(a, &node)})
	}

	var segments []area
	for edge, path := range pic.Edges {
		segments = segments[:0]
		for _, at := range path {
			segments = appendCell(segments, a.Sub(at.X, at.Y, 1, 1))
		}
		onItem(GraphItem(edge), segments)
	}
}

// appendCell adds the next cell of an edge to its segments. Consecutive cells in one row form one segment.
func appendCell(segments []area, cell area) []area {
	if len(segments) == 0 || segments[len(segments)-1].Y != cell.Y {
		return append(segments, cell)
	}

	last := &segments[len(segments)-1]
	last.X = min(last.X, cell.X)
	last.W += cell.W
	return segments
}
