package ui

import (
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// This file reads the two state graphs of the Step view, one for partitions and one for replicas. Each
// has a heading, a box for each state, and an edge (an arrow) for each transition between two states.

// stepViewSizes has one terminal for the small layout of the Step view, and one for the large layout.
var stepViewSizes = []terminalSize{{80, 24}, {120, 36}}

// A graphCapture is what the graphs show at one terminal size.
type graphCapture struct {
	text       string               // the whole screen
	boxCorners []graph.Point        // each box's upper left corner
	edges      map[graph.Edge]style // the style of each edge that is drawn

	topic        string // the only topic that the graphs show; empty if they show the whole cluster
	hasReplicas  bool   // false if the layout has only the graph of partitions
	nextFailures int    // how many of the failures on the edges belong to the next step
}

// captureGraphsAtEachSize returns a capture for each of stepViewSizes.
func (s *randomStepper) captureGraphsAtEachSize() []graphCapture {
	original := terminalSize{s.w, s.h}
	var captures []graphCapture
	for _, size := range stepViewSizes {
		s.resize(size.w, size.h)
		captures = append(captures, s.captureGraphs())
	}
	s.resize(original.w, original.h)
	return captures
}

// captureGraphs draws the screen, which must show the Step view, and reads its graphs.
func (s *screen) captureGraphs() graphCapture {
	capture := graphCapture{text: s.text(), edges: map[graph.Edge]style{}}
	cells := s.canvas.All()

	capture.topic = s.graphs.scene.Topic
	for _, failed := range s.graphs.scene.Failed {
		if failed.Style == nextEdge {
			capture.nextFailures += failed.N
		}
	}

	for y := range cells.H {
		for x := range cells.W {
			if cells.At(x, y).Text == "┌" {
				capture.boxCorners = append(capture.boxCorners, graph.Point{X: x, Y: y})
			}
		}
	}

	// The layout of a graph has the path of each edge. Take the style from its end, the arrowhead.
	readEdges := func(picture *graph.Picture, left, top int) {
		for edge, path := range picture.Edges {
			head := path[len(path)-1]
			capture.edges[edge] = cells.At(left+head.X, top+head.Y).Style
		}
	}
	layout := s.graphs.pair
	capture.hasReplicas = len(layout.Replicas.Edges) > 0
	origin := s.findPartitionsHeading()
	readEdges(layout.Partitions, origin.X, origin.Y)
	readEdges(layout.Replicas, origin.X, origin.Y+layout.Partitions.H)
	return capture
}

// findPartitionsHeading returns where the heading "Partitions" starts, which is the graphs' upper left corner.
func (s *screen) findPartitionsHeading() graph.Point {
	firstLetter := canvas.Cell{Text: "P", Style: heading}
	cells := s.canvas.All()
	for y := range cells.H {
		for x := range cells.W / 4 { // the graphs may be centred in their pane
			if cells.At(x, y) == firstLetter {
				return graph.Point{X: x, Y: y}
			}
		}
	}
	panic("the screen has no partition graph:\n" + s.text())
}
