package graph

import (
	"slices"
	"strings"

	"kstate/model"
)

// A Point is a column and row in a Picture, measured from the top left corner.
type Point struct{ X, Y int }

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
	Name       Point // where it begins
	NameWidth  int
}

func (n *Node) contains(p Point) bool {
	return p.X >= n.X && p.X < n.X+n.W && p.Y >= n.Y && p.Y < n.Y+n.H
}

// A Picture is a parsed state machine diagram. It holds the diagram's characters, its nodes and the
// cells of each edge in order from source to destination.
type Picture struct {
	W, H  int
	Rows  [][]string // one glyph a cell
	Nodes []Node
	Edges map[Edge][]Point
}

// ports are the places in a border where a stroke begins, with its direction.
var ports = map[string]Point{"├": right, "┤": left, "┬": down, "┴": up}

// heads are the arrowheads with the direction in which they point.
var heads = map[string]Point{"►": right, "◄": left, "▼": down, "▲": up}

// turns gives the new direction of a stroke that enters a glyph.
var turns = map[string]map[Point]Point{
	"─": {right: right, left: left},
	"│": {up: up, down: down},
	"╮": {right: down, up: left},
	"╯": {right: up, down: left},
	"╭": {left: down, up: right},
	"╰": {left: up, down: right},
	"►": {right: right},
	"◄": {left: left},
	"▼": {down: down},
	"▲": {up: up},
}

// readPicture finds the boxes and follows the strokes between them.
func readPicture(m model.Machine, drawing string) *Picture {
	p := &Picture{Edges: map[Edge][]Point{}}
	for line := range strings.SplitSeq(strings.TrimSuffix(strings.TrimPrefix(drawing, "\n"), "\n"), "\n") {
		p.Rows = append(p.Rows, strings.Split(line, ""))
		p.W = max(p.W, len(p.Rows[len(p.Rows)-1]))
	}
	p.H = len(p.Rows)
	for y, row := range p.Rows {
		for x, g := range row {
			if g == "┌" || g == "[" {
				p.Nodes = append(p.Nodes, p.readNode(Of(m).States, Point{x, y}))
			}
		}
	}
	for i := range p.Nodes {
		p.findEdges(&p.Nodes[i])
	}
	return p
}

func (p *Picture) At(q Point) string {
	if q.Y < 0 || q.Y >= p.H || q.X < 0 || q.X >= len(p.Rows[q.Y]) {
		return " "
	}
	return p.Rows[q.Y][q.X]
}

// readNode reads the node with that upper left corner.
func (p *Picture) readNode(states []State, corner Point) Node {
	n, row := Node{X: corner.X, Y: corner.Y, H: 1}, p.Rows[corner.Y]
	n.W = 1 + slices.IndexFunc(row[n.X:], func(g string) bool { return g == "┐" || g == "]" })
	if row[n.X] == "[" {
		n.Name = corner.plus(right)
	} else if n.H, n.Name = 3, (Point{n.X + 2, n.Y}); !isLetter(p.At(n.Name)) {
		n.H, n.Name = 4, n.Name.plus(down)
	}
	name := ""
	for at := n.Name; isLetter(p.At(at)); at = at.plus(right) {
		name += p.At(at)
	}
	n.State = states[slices.IndexFunc(states, func(s State) bool { return s.String() == name || s.Short() == name })]
	n.NameWidth = len(name)
	return n
}

func isLetter(g string) bool { return len(g) == 1 && g != " " }

// findEdges follows every stroke that begins at the node.
func (p *Picture) findEdges(from *Node) {
	for y := from.Y; y < from.Y+from.H; y++ {
		for x := from.X; x < from.X+from.W; x++ {
			at := Point{x, y}
			if direction, isPort := ports[p.At(at)]; isPort {
				p.addEdge(from, []Point{at}, at, direction)
			} else if from.H == 1 { // brackets have no ports
				for _, direction := range ports {
					p.addEdge(from, nil, at, direction)
				}
			}
		}
	}
}

// addEdge follows a stroke from the cell at, and adds it if it leads to a node in the direction of its arrowhead. path
// has the cells that belong to it so far.
func (p *Picture) addEdge(from *Node, path []Point, at, direction Point) {
	for {
		at = at.plus(direction)
		next, goesOn := turns[p.At(at)][direction]
		if goesOn {
			path = append(path, at)
		}
		to := slices.IndexFunc(p.Nodes, func(n Node) bool { return n.contains(at) })
		if to >= 0 && slices.ContainsFunc(path, p.isHead) {
			p.Edges[Edge{From: from.State, To: p.Nodes[to].State}] = path
		}
		if to >= 0 || !goesOn {
			return
		}
		direction = next
	}
}

func (p *Picture) isHead(at Point) bool {
	_, found := heads[p.At(at)]
	return found
}

// Node returns the node for state s, or nil if the picture doesn't contain s.
func (p *Picture) Node(s State) *Node {
	if i := slices.IndexFunc(p.Nodes, func(n Node) bool { return n.State == s }); i >= 0 {
		return &p.Nodes[i]
	}
	return nil
}

// LabelPlace returns the position on edge e for a label that is w columns wide. It centers the label on the
// edge's horizontal part if there is room for both the label and the given margin. Otherwise it puts the
// label next to a vertical part. ok is false if the label fits in neither place.
func (p *Picture) LabelPlace(e Edge, w, margin int) (at Point, ok bool) {
	path := p.Edges[e]
	level := slices.DeleteFunc(slices.Clone(path), func(q Point) bool { return p.At(q) != "─" })
	if len(level) >= w+margin {
		return Point{min(level[0].X, level[len(level)-1].X) + (len(level)-w+1)/2, level[0].Y}, true
	}
	for _, q := range path {
		for _, x := range []int{q.X + 1, q.X - w} {
			if p.At(q) == "│" && x+w <= p.W && p.isBlank(Point{x, q.Y}, w) {
				return Point{x, q.Y}, true
			}
		}
	}
	return at, false
}

func (p *Picture) isBlank(from Point, w int) bool {
	for x := range w {
		if p.At(Point{from.X + x, from.Y}) != " " {
			return false
		}
	}
	return true
}

// Gap returns the half-open range of free columns around the given point on an edge. Drawing in
// these columns won't hide any node's name or contents.
func (p *Picture) Gap(at Point) (from, to int) {
	to = p.W
	for _, n := range p.Nodes {
		inside := Node{X: n.X + 1, Y: n.Y + 1, W: n.W - 2, H: n.H - 2}
		if n.H == 1 {
			inside = n
		}
		switch {
		case at.Y < inside.Y || at.Y >= inside.Y+inside.H:
		case inside.X > at.X:
			to = min(to, inside.X)
		default:
			from = max(from, inside.X+inside.W)
		}
	}
	return from, to
}

// Along returns a cell partway along edge e, and an arrowhead that points in the direction of travel at that
// cell. The position (share) is a fraction from 0 at the start to 1 at the end. If the back flag is set, the
// edge is traversed in reverse. ok is false if the picture doesn't contain e.
func (p *Picture) Along(e Edge, share float64, back bool) (at Point, head string, ok bool) {
	path := slices.Clone(p.Edges[e])
	if len(path) < 2 {
		return at, "", false
	}
	if back {
		slices.Reverse(path)
	}
	i := min(max(1, int(share*float64(len(path)))), len(path)-1)
	for glyph, direction := range heads {
		if path[i-1].plus(direction) == path[i] {
			head = glyph
		}
	}
	return path[i], head, true
}
