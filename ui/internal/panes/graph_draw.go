package panes

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// This file draws the boxes (nodes) of one state diagram. See graph_scene.go for an overview.

// drawDiagram draws one state machine in layers, each of which may cover parts of the earlier ones.
func (s *Scene) drawDiagram(a area, pic *graph.Picture, machine model.Machine, onItem func(GraphItem, []area)) {
	a = a.Sub(0, 0, pic.W, pic.H)
	drawOutline(a, pic)
	s.drawCaption(a, pic, machine)
	s.drawNodes(a, pic)
	s.drawEdges(a, pic)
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

		nodeArea := a.Sub(node.X, node.Y, node.W, node.H)
		nodeStyle := label.Style
		if node.IsBrackets() {
			// A background gives the node an outline, so that the edges above and below it visibly end there.
			nodeStyle |= canvas.Shaded
		}
		nodeArea.Restyle(nodeStyle)
		labelArea.Put(0, 0, nodeStyle, label.Text)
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
