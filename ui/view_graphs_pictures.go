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

// node is a box with its border, or in the tiny drawings two rows without one.
type node[S comparable] struct {
	state      S
	x, y, w, h int
}

// inside is the place of the name and the count.
func (n *node[S]) inside(a area) area { return a.sub(n.x+1, n.y+(n.h-2)/2, n.w-2, 2) }

func (n *node[S]) contains(p point) bool {
	return p.x >= n.x && p.x < n.x+n.w && p.y >= n.y && p.y < n.y+n.h
}

// picture is a drawing of a graph, with its boxes, and for each edge the cells of its
// stroke from the port to the arrowhead.
type picture[S comparable] struct {
	w, h  int
	rows  [][]string // one glyph a cell
	nodes []node[S]
	edges map[model.Edge[S]][]point
}

// Keep these tables above the drawings. Go sets package variables in the order of
// their uses, but misses uses in methods of generic types.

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

// To change a graph on the screen, change its drawing here: the boxes and edges are
// read from it. A box has a name, and below it room for a count. An edge runs from a
// port in a border (├ ┤ ┬ ┴) to an arrowhead in another border. Edges must not touch
// or cross, so that each can be highlighted alone. The tests follow every legal edge.

// The small drawings fit a screen of 80x24, with the goal of a scenario above them.
// Their names of the deletion states leave out "Replica".
var (
	smallPartitions = readPicture(partitionNames, `
                               ╭────────────────────────────────────╮
┌────────────────────┐  ┌──────┴─────┐  ┌───────────────┐   ┌───────▼────────┐
│NonExistentPartition├──►NewPartition├──►OnlinePartition├───►OfflinePartition├─╮
│                    │  │            │  │               ◄───┤                ◄─╯
└─────────▲──────────┘  └────────────┘  └───┬─────▲─────┘   └───────┬────────┘
          │                                 ╰─────╯                 │
          ╰─────────────────────────────────────────────────────────╯
`)

	smallReplicas = readPicture(replicaNames, `
                              ╭─────────────────────────────────╮
┌──────────────────┐   ┌──────┴───┐   ┌─────────────┐   ┌───────▼──────┐
│NonExistentReplica├───►NewReplica├───►OnlineReplica├───►OfflineReplica├─╮
│                  │   │          │   │             ◄───┤              ◄─╯
└────────▲─────────┘   └──────────┘   └┬───▲──────▲─┘   └┬─▲────────┬──┘
         │                             ╰───╯      │      │ │        │
┌────────┴─────────┐                     ┌────────┴──────▼─┴┐  ┌────▼──────────┐
│DeletionSuccessful│                     │DeletionIneligible◄──┤DeletionStarted│
│                  │                     │                  │  │               │
└────────▲─────────┘                     └──────────────────┘  └───────┬───────┘
         ╰─────────────────────────────────────────────────────────────╯
`)

	largePartitions = readPicture(partitionNames, `
                                   ╭─────────────────────────────────────────────╮
┌──────────────────────┐    ┌──────┴───────┐    ┌─────────────────┐     ┌────────▼─────────┐
│ NonExistentPartition ├────► NewPartition ├────► OnlinePartition ├─────► OfflinePartition ├──╮
│                      │    │              │    │                 ◄─────┤                  ◄──╯
└──────────▲───────────┘    └──────────────┘    └────┬──────▲─────┘     └────────┬─────────┘
           │                                         ╰──────╯                    │
           ╰─────────────────────────────────────────────────────────────────────╯
`)

	largeReplicas = readPicture(replicaNames, `
                                   ╭───────────────────────────────────────────────╮
┌────────────────────┐       ┌─────┴──────┐       ┌───────────────┐       ┌────────▼───────┐
│ NonExistentReplica ├───────► NewReplica ├───────► OnlineReplica ├───────► OfflineReplica ├──╮
│                    │       │            │       │               ◄───────┤                ◄──╯
└──────────▲─────────┘       └────────────┘       └┬──▲─▲─────────┘       └─┬──▲──────┬────┘
           │                                       ╰──╯ │                   │  │      │
           │                                            │ ╭─────────────────╯  │      │
           │                                            │ │ ╭──────────────────╯      │
           │                                            │ │ │                         │
┌──────────┴────────────────┐    ┌──────────────────────┴─▼─┴┐      ┌─────────────────▼──────┐
│ ReplicaDeletionSuccessful │    │ ReplicaDeletionIneligible ◄──────┤ ReplicaDeletionStarted │
│                           │    │                           │      │                        │
└──────────▲────────────────┘    └───────────────────────────┘      └───────────┬────────────┘
           ╰────────────────────────────────────────────────────────────────────╯
`)
)

// The tiny drawings leave room for the findings at 80x24. A state is a name in brackets, which are
// not drawn, and an edge runs from its side to an arrowhead beside another. They leave out the loops,
// New to Offline, and Ineligible to Online.
var (
	tinyPartitions = readPicture(partitionNames, `
           ╭──────────────────────────────────────────────╮
           ╰►[NonExistent]─►[New   ]─►[Online]─►[Offline]─╯
                                              ◄─
`)

	tinyReplicas = readPicture(replicaNames, `
         ╭───────────────────────────────────────────────────────────────╮
         ╰►[NonExistent]─►[New   ]─►[Online]─►[Offline]─►[Started]─►[Successful]
                                            ◄─
                                               ▲╰►[Ineligible]◄─╯
                                               ╰──
`)
)

// partitionNames and replicaNames are the names that the drawings use.
var (
	partitionNames = namesOf(model.PartitionStates)
	replicaNames   = namesOf(model.ReplicaStates)
)

func namesOf[S interface{ String() string }](states []S) map[string]S {
	names := map[string]S{}
	for _, s := range states {
		names[s.String()] = s
		short := stateWords.Replace(s.String())
		names[short], names[strings.TrimPrefix(short, "Deletion")] = s, s
	}
	return names
}

// readPicture finds the boxes and follows the strokes between them.
func readPicture[S comparable](names map[string]S, drawing string) *picture[S] {
	p := &picture[S]{edges: map[model.Edge[S]][]point{}}
	for line := range strings.SplitSeq(strings.Trim(drawing, "\n"), "\n") {
		p.rows = append(p.rows, strings.Split(line, ""))
		p.w = max(p.w, len(p.rows[len(p.rows)-1]))
	}
	p.h = len(p.rows)
	p.findNodes(names)
	for i := range p.nodes {
		p.findEdges(&p.nodes[i])
	}
	return p
}

func (p *picture[S]) at(q point) string {
	if q.y < 0 || q.y >= p.h || q.x < 0 || q.x >= len(p.rows[q.y]) {
		return " "
	}
	return p.rows[q.y][q.x]
}

// findNodes looks for upper left corners. The name is in the row below.
func (p *picture[S]) findNodes(names map[string]S) {
	for y, row := range p.rows {
		for x, g := range row {
			if g == "[" {
				end := x + slices.Index(row[x:], "]")
				p.nodes = append(p.nodes, node[S]{names[strings.TrimSpace(strings.Join(row[x+1:end], ""))], x, y, end - x + 1, 2})
				row[x], row[end] = " ", " "
			}
			if g != "┌" {
				continue
			}
			n := node[S]{x: x, y: y}
			for p.at(point{x + n.w, y}) != "┐" {
				n.w++
			}
			for p.at(point{x, y + n.h}) != "└" {
				n.h++
			}
			n.w, n.h = n.w+1, n.h+1
			name := strings.TrimSpace(strings.Join(p.rows[y+1][x+1:x+n.w-1], ""))
			n.state = names[name]
			p.nodes = append(p.nodes, n)
		}
	}
}

// findEdges follows every stroke that begins at the box.
func (p *picture[S]) findEdges(from *node[S]) {
	for y := from.y; y < from.y+from.h; y++ {
		for x := from.x; x < from.x+from.w; x++ {
			at := point{x, y}
			for port, d := range ports {
				path := p.follow(at, d)
				end := path[len(path)-1]
				head, arrives := heads[p.at(end)]
				if from.h == 2 { // it has no border
					path, end = path[1:], end.plus(head)
				} else if p.at(at) != port {
					continue
				}
				if to := p.node(end); to != nil && arrives {
					p.edges[model.Edge[S]{From: from.state, To: to.state}] = path
				}
			}
		}
	}
}

// follow returns the cells of a stroke.
func (p *picture[S]) follow(at, d point) []point {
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

func (p *picture[S]) node(at point) *node[S] {
	for i := range p.nodes {
		if p.nodes[i].contains(at) {
			return &p.nodes[i]
		}
	}
	return nil
}

// Highlighted strokes have other shapes, so that they stand out without colour.
var (
	heavy = map[string]string{"─": "━", "│": "┃", "╮": "┓", "╯": "┛", "╭": "┏", "╰": "┗", "├": "┝", "┤": "┥", "┬": "┰", "┴": "┸"}
	twin  = map[string]string{"─": "═", "│": "║", "╮": "╗", "╯": "╝", "╭": "╔", "╰": "╚", "├": "╞", "┤": "╡", "┬": "╥", "┴": "╨"}
)

// draw shows the picture, with the counts in its boxes.
func (p *picture[S]) draw(a area, count func(S) (string, style)) {
	for y, row := range p.rows {
		for x, g := range row {
			if g != " " && x < a.w && y < a.h {
				a.c.set(a.x+x, a.y+y, cell{g, faint})
			}
		}
	}
	for i := range p.nodes {
		n := &p.nodes[i]
		box := a.sub(n.x, n.y, n.w, n.h)
		text, st := count(n.state)
		for y := range box.h {
			box.restyle(y, st)
		}
		n.inside(a).put(indent(p.rows[n.y+(n.h-2)/2][n.x+1:]), 1, st, text)
	}
}

// light highlights an edge.
func (p *picture[S]) light(a area, e model.Edge[S], st style, shape map[string]string) {
	for _, at := range p.edges[e] {
		g := p.at(at)
		if lit, ok := shape[g]; ok {
			g = lit
		}
		if at.x < a.w && at.y < a.h {
			a.c.set(a.x+at.x, a.y+at.y, cell{g, st})
		}
	}
}

func indent(row []string) int {
	n := 0
	for n < len(row) && row[n] == " " {
		n++
	}
	return n
}

// restyle changes the style of a row, not its text.
func (a area) restyle(y int, st style) {
	for x := range a.w {
		a.c.cells[(a.y+y)*a.c.w+a.x+x].style = st
	}
}
