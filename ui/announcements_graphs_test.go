package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced read the state graphs of the Step view, which have a
// box for each state and an edge for each transition. Before a step, exactly the edges that it will take
// must be lit as "next". Afterwards they must be lit as "last". The boxes must not move.

// stepViewSizes has one terminal for the small layout of the Step view, and one for the large layout.
var stepViewSizes = []terminalSize{{80, 24}, {120, 36}}

// A graphCapture is what the graphs show at one terminal size.
type graphCapture struct {
	text       string               // the whole screen
	boxCorners []graph.Point        // each box's upper left corner
	edges      map[graph.Edge]style // the style of each edge that is drawn
}

// captureGraphsAtEachSize returns a capture for each of stepViewSizes.
func (s *randomStepper) captureGraphsAtEachSize() []graphCapture {
	defer s.resize(s.w, s.h)
	var captures []graphCapture
	for _, size := range stepViewSizes {
		s.resize(size.w, size.h)
		captures = append(captures, s.captureGraphs())
	}
	return captures
}

// captureGraphs draws the screen, which must show the Step view, and reads its graphs.
func (s *screen) captureGraphs() graphCapture {
	capture := graphCapture{text: s.text(), edges: map[graph.Edge]style{}}
	cells := cellsOf(&s.canvas)

	for i, cell := range cells {
		if cell.Text == "┌" {
			capture.boxCorners = append(capture.boxCorners, graph.Point{X: i % s.w, Y: i / s.w})
		}
	}

	// Take each edge's style from its arrowhead.
	origin := s.graphsOrigin()
	readEdges := func(picture *graph.Picture, offset graph.Point) {
		for edge, path := range picture.Edges {
			head := path[len(path)-1]
			x := origin.X + offset.X + head.X
			y := origin.Y + offset.Y + head.Y
			capture.edges[edge] = cells[y*s.w+x].Style
		}
	}
	readEdges(s.graphs.pair.Partitions, graph.Point{})
	readEdges(s.graphs.pair.Replicas, s.graphs.pair.ReplicasAt)
	return capture
}

// graphsOrigin returns where the graphs' coordinates start: at the partition graph's heading, near the left edge.
func (s *screen) graphsOrigin() graph.Point {
	const lastColumn = 1
	for i, cell := range cellsOf(&s.canvas) {
		at := graph.Point{X: i % s.w, Y: i / s.w}
		if at.X <= lastColumn && cell == (canvas.Cell{Text: "P", Style: heading}) {
			return at
		}
	}
	panic("the screen has no partition graph:\n" + s.text())
}

// checkLitEdges compares the edges that were lit before and after a step with the step's records.
func (s *randomStepper) checkLitEdges(step takenStep) {
	history := s.frame.History
	if !step.writeDisturbed {
		taken := edgesTaken(recordsFrom(history, step.firstRecord), step.topic)
		for _, capture := range step.graphsBefore {
			s.checkNextEdges(capture, taken)
		}
	}

	if step.topic != s.following.Topic() {
		return // the graphs have switched to another topic
	}
	hadEffect := slices.ContainsFunc(recordsFrom(history, step.firstRecord), func(r *model.Record) bool {
		return r.IsEffect() && !r.Passed
	})
	takenInPhase := edgesTaken(recordsFrom(history, phaseStart(history, step.firstRecord)), step.topic)
	for _, capture := range step.graphsAfter {
		describesNoStep := strings.Contains(capture.text, "Last ━  No step yet") ||
			strings.Contains(capture.text, "Last ━  Read the state")
		if describesNoStep {
			s.checkLastEdges(capture, nil)
		} else if hadEffect { // otherwise the screen still describes an earlier step
			s.checkLastEdges(capture, takenInPhase)
		}
	}
}

func (s *randomStepper) checkNextEdges(before graphCapture, want map[graph.Edge]bool) {
	for edge, edgeStyle := range before.edges {
		if isLit := edgeStyle == nextEdge; isLit != want[edge] {
			s.violationf("%s: lit as next: %t, want %t\n%s", graph.EdgeText(edge), isLit, want[edge], before.text)
		}
	}
}

func (s *randomStepper) checkLastEdges(after graphCapture, want map[graph.Edge]bool) {
	for edge, edgeStyle := range after.edges {
		if edgeStyle == nextEdge {
			continue // this style hides the other
		}
		if isLit := edgeStyle == lastEdge; isLit != want[edge] {
			s.violationf("%s: lit as last: %t, want %t\n%s", graph.EdgeText(edge), isLit, want[edge], after.text)
		}
	}
}

// recordsFrom returns the history's records from the given index on.
func recordsFrom(history model.HistoryView, first int) []*model.Record {
	var records []*model.Record
	for n := first; n < history.End(); n++ {
		records = append(records, history.Record(n))
	}
	return records
}

// edgesTaken returns the edges of the valid transitions in records for one topic, or for all if topic is "".
func edgesTaken(records []*model.Record, topic string) map[graph.Edge]bool {
	taken := map[graph.Edge]bool{}
	for _, r := range records {
		transition, ok := graph.TransitionOf(r.Step)
		if ok && !transition.Refused && (topic == "" || transition.Subject.Topic == topic) {
			taken[transition.Edge] = true
		}
	}
	return taken
}

// phaseStart returns firstRecord, or an earlier index if a pause has interrupted that record's phase.
func phaseStart(history model.HistoryView, firstRecord int) int {
	n := firstRecord
	for n < history.End() && !history.Record(n).IsEffect() {
		n++
	}
	for n > history.First && n < history.End() && !history.Record(n).BeginsPhase {
		n--
	}
	return min(n, firstRecord)
}

// resetBoxPositions marks the start of an operation, whose boxes may be in new positions.
func (s *randomStepper) resetBoxPositions() {
	s.operationStart = s.frame.History.End()
	s.firstGraphs = map[string][]graphCapture{}
}

// checkBoxPositions checks that the boxes are where they were when the operation first showed the same
// subject. It can show several, because a deletion may resume, and an earlier operation may have late effects.
func (s *randomStepper) checkBoxPositions(captures []graphCapture) {
	subject := fmt.Sprint(s.showsDeletionQueue(), s.following.Topic())
	if request := s.shownRequest(); request != nil {
		subject += fmt.Sprint(request.Kind)
	}
	if s.firstGraphs[subject] == nil {
		s.firstGraphs[subject] = captures
	}

	for i, first := range s.firstGraphs[subject] {
		if !slices.Equal(captures[i].boxCorners, first.boxCorners) {
			s.violationf("the boxes have moved from:\n%s\nto:\n%s", first.text, captures[i].text)
		}
	}
}

// checkBoxPositionsInHistory steps back through the phases of an operation, as long as it shows a single
// subject other than a deletion. It then returns to the present.
func (s *randomStepper) checkBoxPositionsInHistory() {
	for n := s.frame.History.End() - 1; n >= s.operationStart; n-- {
		if len(s.firstGraphs) != 1 || s.showsDeletionQueue() {
			break
		}
		if r := s.frame.History.Record(n); r.BeginsPhase && !r.Passed {
			s.pressKeys("left")
			s.waitFor("an earlier phase", func() bool { return s.frame.Moment() <= n })
			s.checkBoxPositions(s.captureGraphsAtEachSize())
		}
	}

	s.pressKeys(".")
	s.waitFor("the present", func() bool { return s.frame.Past == nil })
}
