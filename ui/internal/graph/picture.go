package graph

import (
	"slices"
	"strings"

	"kstate/model"
)

// A Point is a column and row in a Picture, measured from the top left corner.
type Point struct{ X, Y int }

// The four directions, as offsets of one cell.
var (
	right = Point{1, 0}
	left  = Point{-1, 0}
	down  = Point{0, 1}
	up    = Point{0, -1}
)

func (p Point) plus(d Point) Point { return Point{p.X + d.X, p.Y + d.Y} }

// A Node is the position of a state in a Picture. It is drawn either as a box or as a name in
// brackets, and its bounds include the border.
type Node struct {
	State      State
	X, Y, W, H int
	NameStart  Point // the first cell of the state's name
	NameWidth  int
}

// A node has one of two shapes, each with its own height:
//
//	[Online   ]    ┌──────────┐
//	               │ Online   │
//	               │          │
//	               └──────────┘
const (
	bracketsHeight = 1
	boxHeight      = 4
)

// IsBrackets reports whether the node is a name in brackets, as opposed to a box.
func (n *Node) IsBrackets() bool { return n.H == bracketsHeight }

func (n *Node) contains(p Point) bool {
	return p.X >= n.X && p.X < n.X+n.W && p.Y >= n.Y && p.Y < n.Y+n.H
}

// A Picture is a parsed state machine diagram. It holds the diagram's characters, its nodes and the
// cells of each edge in order from source to destination.
type Picture struct {
	W, H  int
	Rows  [][]string // one glyph per cell; a row may be shorter than W
	Nodes []Node
	Edges map[Edge][]Point

	Places map[Edge]Place // where the counts of each edge go
	Notes  Block          // where to say what has no node or edge
}

// ports maps each glyph at which an edge leaves a box to the direction in which it leaves.
var ports = map[string]Point{"├": right, "┤": left, "┬": down, "┴": up}

// arrowheads maps each arrowhead to the direction in which it points.
var arrowheads = map[string]Point{"►": right, "◄": left, "▼": down, "▲": up}

// exits[glyph][direction] is the direction in which a line continues after it enters the glyph
// while moving in the given direction. There is no entry if the glyph doesn't continue the line.
var exits = map[string]map[Point]Point{
	"─": {right: right, left: left},
	"│": {up: up, down: down},
	"╮": {right: down, up: left},
	"╯": {right: up, down: left},
	"╭": {left: down, up: right},
	"╰": {left: up, down: right},
	"►": {right: right},
	"◄": {left: left},

	// A flat drawing has no row to spare for a corner before an arrowhead, so these can turn a line too.
	"▼": {down: down, right: down, left: down},
	"▲": {up: up, right: up, left: up},
}

// parsePicture parses a text drawing of machine m. It finds the nodes by their top left corners,
// and then finds the edges by tracing the lines that leave each node.
func parsePicture(m model.Machine, drawing string) *Picture {
	p := &Picture{Edges: map[Edge][]Point{}, Places: map[Edge]Place{}}

	drawing = strings.TrimSuffix(strings.TrimPrefix(drawing, "\n"), "\n")
	for line := range strings.SplitSeq(drawing, "\n") {
		row := strings.Split(line, "")
		p.Rows = append(p.Rows, row)
		p.W = max(p.W, len(row))
	}
	p.H = len(p.Rows)

	p.Notes = p.takeBlocks(notesGlyph)[0]
	blocks := p.takeBlocks(countsGlyph)

	for y, row := range p.Rows {
		for x, glyph := range row {
			if glyph == "┌" || glyph == "[" {
				p.Nodes = append(p.Nodes, p.parseNode(Of(m).States, Point{x, y}))
			}
		}
	}

	for i := range p.Nodes {
		p.findEdges(&p.Nodes[i])
	}
	for _, block := range blocks {
		p.assignPlace(block)
	}
	return p
}

// At returns the glyph in a cell, or a space if the cell is outside the drawing.
func (p *Picture) At(cell Point) string {
	if cell.Y < 0 || cell.Y >= p.H || cell.X < 0 || cell.X >= len(p.Rows[cell.Y]) {
		return " "
	}
	return p.Rows[cell.Y][cell.X]
}

// parseNode parses the node with the given top left corner. It must be labelled with the short
// name of one of the states.
func (p *Picture) parseNode(states []State, corner Point) Node {
	top := p.Rows[corner.Y][corner.X:]
	rightCorner := slices.IndexFunc(top, func(glyph string) bool { return glyph == "┐" || glyph == "]" })
	node := Node{X: corner.X, Y: corner.Y, W: rightCorner + 1}

	if top[0] == "[" {
		node.H = bracketsHeight
		node.NameStart = corner.plus(right)
	} else {
		node.H = boxHeight
		node.NameStart = Point{corner.X + len("| "), corner.Y + 1}
	}

	name := ""
	for cell := node.NameStart; isNameGlyph(p.At(cell)); cell = cell.plus(right) {
		name += p.At(cell)
	}
	i := slices.IndexFunc(states, func(s State) bool { return s.Short() == name })
	node.State = states[i]
	node.NameWidth = len(name)
	return node
}

// isNameGlyph reports whether a glyph can be part of a state's name. Names are ASCII, unlike lines.
func isNameGlyph(glyph string) bool { return len(glyph) == 1 && glyph != " " }

// findEdges adds the edges that start at a node.
func (p *Picture) findEdges(source *Node) {
	for y := source.Y; y < source.Y+source.H; y++ {
		for x := source.X; x < source.X+source.W; x++ {
			cell := Point{x, y}
			if direction, isPort := ports[p.At(cell)]; isPort {
				p.traceEdge(source, []Point{cell}, cell, direction)
			} else if source.IsBrackets() {
				// Brackets have no ports, so an edge can start next to any of their cells.
				for _, direction := range []Point{right, left, down, up} {
					p.traceEdge(source, nil, cell, direction)
				}
			}
		}
	}
}

// traceEdge follows a line from a cell of the source node, and adds it to p.Edges if it reaches a
// node after passing an arrowhead. A line that points the other way can't be followed through its
// arrowhead. path holds the cells that already belong to the edge.
func (p *Picture) traceEdge(source *Node, path []Point, cell, direction Point) {
	for {
		cell = cell.plus(direction)
		nextDirection, continues := exits[p.At(cell)][direction]
		if continues {
			path = append(path, cell)
		}

		if target := p.nodeAt(cell); target != nil {
			if slices.ContainsFunc(path, p.isArrowhead) {
				p.Edges[Edge{From: source.State, To: target.State}] = path
			}
			return
		}
		if !continues {
			return
		}
		direction = nextDirection
	}
}

func (p *Picture) isArrowhead(cell Point) bool {
	_, found := arrowheads[p.At(cell)]
	return found
}

// nodeAt returns the node that contains a cell, or nil.
func (p *Picture) nodeAt(cell Point) *Node {
	if i := slices.IndexFunc(p.Nodes, func(n Node) bool { return n.contains(cell) }); i >= 0 {
		return &p.Nodes[i]
	}
	return nil
}

// Node returns the node for state s, or nil if the picture doesn't contain s.
func (p *Picture) Node(s State) *Node {
	if i := slices.IndexFunc(p.Nodes, func(n Node) bool { return n.State == s }); i >= 0 {
		return &p.Nodes[i]
	}
	return nil
}

// FreeColumns returns the half-open range of free columns around the given cell of an edge. Drawing in
// these columns won't hide any node's name or contents.
func (p *Picture) FreeColumns(cell Point) (from, to int) {
	from, to = 0, p.W
	for _, node := range p.Nodes {
		// The border of a box may be drawn over, but brackets may not.
		occupied := node
		if !node.IsBrackets() {
			occupied = Node{X: node.X + 1, Y: node.Y + 1, W: node.W - 2, H: node.H - 2}
		}
		if cell.Y < occupied.Y || cell.Y >= occupied.Y+occupied.H {
			continue
		}

		if occupied.X > cell.X {
			to = min(to, occupied.X)
		} else {
			from = max(from, occupied.X+occupied.W)
		}
	}
	return from, to
}

// PointAlong returns a cell partway along edge e, and an arrowhead that points in the direction of travel at that
// cell. The progress is a fraction from 0 at the start to 1 at the end. If reverse is set, the edge is
// traversed backward. ok is false if the picture doesn't contain e.
func (p *Picture) PointAlong(e Edge, progress float64, reverse bool) (cell Point, arrowhead string, ok bool) {
	path := slices.Clone(p.Edges[e])
	if len(path) < 2 {
		return Point{}, "", false
	}
	if reverse {
		slices.Reverse(path)
	}

	// The direction of travel depends on the previous cell, so the first cell is never chosen.
	i := int(progress * float64(len(path)))
	i = min(max(i, 1), len(path)-1)
	for glyph, direction := range arrowheads {
		if path[i-1].plus(direction) == path[i] {
			arrowhead = glyph
		}
	}
	return path[i], arrowhead, true
}
