package ui

import (
	"slices"
	"strings"

	"kstate/model"
)

// point is a column and a row of a picture, from its upper left corner.
type point struct{ x, y int }

var (
	right = point{1, 0}
	left  = point{-1, 0}
	down  = point{0, 1}
	up    = point{0, -1}
)

func (p point) plus(d point) point { return point{p.x + d.x, p.y + d.y} }

// node is a box with its border, or a name in brackets.
type node struct {
	state      machineState
	x, y, w, h int
	name       point // where it begins
	nameWidth  int
}

func (n *node) contains(p point) bool {
	return p.x >= n.x && p.x < n.x+n.w && p.y >= n.y && p.y < n.y+n.h
}

// picture is a drawing of a graph, with its boxes, and for each edge the cells of its
// stroke from the port to the arrowhead.
type picture struct {
	w, h  int
	rows  [][]string // one glyph a cell
	nodes []node
	edges map[edge][]point
}

// ports are the places in a border where a stroke begins, with its direction.
var ports = map[string]point{"├": right, "┤": left, "┬": down, "┴": up}

// heads are the arrowheads with the direction in which they point.
var heads = map[string]point{"►": right, "◄": left, "▼": down, "▲": up}

// turns gives the new direction of a stroke that enters a glyph.
var turns = map[string]map[point]point{
	"─": {right: right, left: left},
	"│": {up: up, down: down},
	"╮": {right: down, up: left},
	"╯": {right: up, down: left},
	"╭": {left: down, up: right},
	"╰": {left: up, down: right},
}

// readPicture finds the boxes and follows the strokes between them.
func readPicture(m model.Machine, drawing string) *picture {
	p := &picture{edges: map[edge][]point{}}
	for line := range strings.SplitSeq(strings.Trim(drawing, "\n"), "\n") {
		p.rows = append(p.rows, strings.Split(line, ""))
		p.w = max(p.w, len(p.rows[len(p.rows)-1]))
	}
	p.h = len(p.rows)
	for y, row := range p.rows {
		for x, g := range row {
			if g == "┌" || g == "[" {
				p.nodes = append(p.nodes, p.readNode(graphOf(m).States, point{x, y}))
			}
		}
	}
	for i := range p.nodes {
		p.findEdges(&p.nodes[i])
	}
	return p
}

func (p *picture) at(q point) string {
	if q.y < 0 || q.y >= p.h || q.x < 0 || q.x >= len(p.rows[q.y]) {
		return " "
	}
	return p.rows[q.y][q.x]
}

// readNode reads the node with that upper left corner.
func (p *picture) readNode(states []machineState, corner point) node {
	n, row := node{x: corner.x, y: corner.y, h: 1}, p.rows[corner.y]
	n.w = 1 + slices.IndexFunc(row[n.x:], func(g string) bool { return g == "┐" || g == "]" })
	if row[n.x] == "[" {
		row[n.x], row[n.x+n.w-1], n.name = " ", " ", point{n.x + 1, n.y}
	} else if n.h, n.name = 3, (point{n.x + 2, n.y}); !isLetter(p.at(n.name)) {
		n.h, n.name = 4, n.name.plus(down)
	}
	name := ""
	for at := n.name; isLetter(p.at(at)); at = at.plus(right) {
		name += p.at(at)
	}
	n.state = states[slices.IndexFunc(states, func(s machineState) bool { return s.String() == name || s.short() == name })]
	n.nameWidth = len(name)
	return n
}

func isLetter(g string) bool { return len(g) == 1 && g != " " }

// findEdges follows every stroke that begins at the node.
func (p *picture) findEdges(from *node) {
	for y := from.y; y < from.y+from.h; y++ {
		for x := from.x; x < from.x+from.w; x++ {
			if _, port := ports[p.at(point{x, y})]; port || from.h == 1 {
				p.findEdgesAt(from, point{x, y})
			}
		}
	}
}

func (p *picture) findEdgesAt(from *node, at point) {
	for _, d := range ports {
		path := p.follow(at, d)
		end := path[len(path)-1]
		if _, arrives := heads[p.at(end)]; !arrives || from.contains(at.plus(d)) {
			continue
		}
		if ports[p.at(at)] != d { // a corner, or no border: it stays as it is when the edge is lit
			path = path[1:]
		}
		if from.h == 1 {
			end = end.plus(d)
		}
		to := p.nodes[slices.IndexFunc(p.nodes, func(n node) bool { return n.contains(end) })]
		p.edges[edge{From: from.state, To: to.state}] = path
	}
}

// follow returns the cells of a stroke.
func (p *picture) follow(at, d point) []point {
	path := []point{at}
	for {
		at = at.plus(d)
		g := p.at(at)
		if heads[g] == d {
			return append(path, at)
		}
		next, ok := turns[g][d]
		if !ok {
			return path
		}
		path, d = append(path, at), next
	}
}

// node is that of a state, or nil if the state is of the other machine.
func (p *picture) node(s machineState) *node {
	if i := slices.IndexFunc(p.nodes, func(n node) bool { return n.state == s }); i >= 0 {
		return &p.nodes[i]
	}
	return nil
}

// labelPlace finds room for w columns on an edge, which keeps margin more, or else beside it.
func (p *picture) labelPlace(e edge, w, margin int) (at point, ok bool) {
	path := p.edges[e]
	level := slices.DeleteFunc(slices.Clone(path), func(q point) bool { return p.at(q) != "─" })
	if len(level) >= w+margin {
		return point{min(level[0].x, level[len(level)-1].x) + (len(level)-w+1)/2, level[0].y}, true
	}
	for _, q := range path {
		for _, x := range []int{q.x + 1, q.x - w} {
			if p.at(q) == "│" && x+w <= p.w && p.isBlank(point{x, q.y}, w) {
				return point{x, q.y}, true
			}
		}
	}
	return at, false
}

func (p *picture) isBlank(from point, w int) bool {
	for x := range w {
		if p.at(point{from.x + x, from.y}) != " " {
			return false
		}
	}
	return true
}
