package graph

import "slices"

// without returns a copy of p that lacks some states and their edges. Everything else stays in its
// place, and rows that have become blank are cut off.
func (p *Picture) without(isOmitted func(State) bool) *Picture {
	cropped := &Picture{W: p.W, Notes: p.Notes, Edges: map[Edge][]Point{}, Places: map[Edge]Place{}}
	for _, row := range p.Rows {
		cropped.Rows = append(cropped.Rows, slices.Clone(row))
	}

	for _, node := range p.Nodes {
		if isOmitted(node.State) {
			cropped.eraseNode(node)
		} else {
			cropped.Nodes = append(cropped.Nodes, node)
		}
	}

	for edge, path := range p.Edges {
		if isOmitted(edge.From) || isOmitted(edge.To) {
			cropped.erasePath(path)
			continue
		}
		cropped.Edges[edge] = path
		cropped.Places[edge] = p.Places[edge]
	}

	for isBlankRow(cropped.Rows[len(cropped.Rows)-1]) {
		cropped.Rows = cropped.Rows[:len(cropped.Rows)-1]
	}
	cropped.H = len(cropped.Rows)
	return cropped
}

func (p *Picture) eraseNode(node Node) {
	for y := node.Y; y < node.Y+node.H; y++ {
		for x := node.X; x < node.X+node.W; x++ {
			p.Rows[y][x] = " "
		}
	}
}

// erasePath removes an edge, and closes the borders of the boxes that it has left or entered.
func (p *Picture) erasePath(path []Point) {
	for _, cell := range path {
		glyph := "─"
		switch node := p.nodeAt(cell); {
		case node == nil:
			glyph = " "
		case cell.X == node.X || cell.X == node.X+node.W-1:
			glyph = "│"
		}
		p.Rows[cell.Y][cell.X] = glyph
	}
}

func isBlankRow(row []string) bool {
	return !slices.ContainsFunc(row, func(glyph string) bool { return glyph != " " })
}
