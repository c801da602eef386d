package ui

import (
	"fmt"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
)

// This file is the part of TestAStepDoesOnlyWhatWasAnnounced that looks at the graphs.

var stepViewSizes = []terminalSize{{80, 24}, {120, 36}}

// graphCapture is what the graphs show at one size.
type graphCapture struct {
	text       string
	boxCorners string               // the places of their corners
	edges      map[graph.Edge]style // all that are drawn
}

// captureGraphsAtEachSize draws the screen at each of steppedSizes.
func (s *randomStepper) captureGraphsAtEachSize() (list []graphCapture) {
	w, h := s.w, s.h
	for _, size := range stepViewSizes {
		s.resize(size.w, size.h)
		list = append(list, s.captureGraphs())
	}
	s.resize(w, h)
	return list
}

func (s *screen) captureGraphs() graphCapture {
	p := graphCapture{text: s.text(), edges: map[graph.Edge]style{}}
	origin := -1
	for i, c := range cellsOf(&s.canvas) {
		if c.Text == "┌" {
			p.boxCorners += fmt.Sprint(i%s.w, ",", i/s.w, " ")
		}
		if origin < 0 && i%s.w <= 1 && c == (canvas.Cell{Text: "P", Style: heading}) {
			origin = i
		}
	}
	pair := s.graphs.pair
	for drawing, at := range map[*graph.Picture]graph.Point{pair.Partitions: {}, pair.Replicas: pair.ReplicasAt} {
		for e, path := range drawing.Edges {
			head := path[len(path)-1]
			p.edges[e] = cellsOf(&s.canvas)[origin+(at.Y+head.Y)*s.w+at.X+head.X].Style
		}
	}
	return p
}

// takenEdges are those of some records, as far as they are about a topic, or with "" about any.
func takenEdges(h model.HistoryView, from int, topic string) (taken map[graph.Edge]bool, effects bool) {
	taken = map[graph.Edge]bool{}
	for n := from; n < h.End(); n++ {
		effects = effects || (h.Record(n).IsEffect() && !h.Record(n).Passed)
		if t, ok := graph.TransitionOf(h.Record(n).Step); ok && !t.Refused && (topic == "" || t.Subject.Topic == topic) {
			taken[t.Edge] = true
		}
	}
	return taken, effects
}

// phaseStart returns from, or the first record of its phase if a pause has interrupted that phase.
func phaseStart(h model.HistoryView, from int) int {
	n := from
	for n < h.End() && !h.Record(n).IsEffect() {
		n++
	}
	for n > h.First && n < h.End() && !h.Record(n).BeginsPhase {
		n--
	}
	return min(n, from)
}

// checkEdges holds the edges that were lit before a key, and those that are after it, against the records of its step.
func (s *randomStepper) checkEdges(before, after []graphCapture, from int, topic string, raced bool) {
	taken, effects := takenEdges(s.frame.History, from, topic)
	ofPhase, _ := takenEdges(s.frame.History, phaseStart(s.frame.History, from), topic)
	for i := range stepViewSizes {
		if !raced {
			s.checkAnnouncedEdges(before[i], taken)
		}
		namesNone := strings.Contains(after[i].text, "Last ━  No step yet") || strings.Contains(after[i].text, "Last ━  Read the state")
		if !effects && !namesNone || topic != s.following.Topic() { // Last is as it was, or is of another story
			continue
		}
		for e, st := range after[i].edges {
			if want := ofPhase[e] && !namesNone; (st == lastEdge) != want && st != nextEdge {
				s.violationf("%s is lit: %t, and was taken: %t\n%s", graph.EdgeText(e), st == lastEdge, ofPhase[e], after[i].text)
			}
		}
	}
}

func (s *randomStepper) checkAnnouncedEdges(before graphCapture, taken map[graph.Edge]bool) {
	for e, st := range before.edges {
		if (st == nextEdge) != taken[e] {
			s.violationf("%s was announced: %t, and taken: %t\n%s", graph.EdgeText(e), st == nextEdge, taken[e], before.text)
		}
	}
}

// checkBoxPositions holds that the boxes are where they were in the other pictures of their story. An operation may have
// several: a deletion can go on after it, and an earlier operation can have late effects.
func (s *randomStepper) checkBoxPositions(pictures []graphCapture) {
	key := fmt.Sprint(s.showsDeletionQueue(), s.following.Topic())
	if r := s.shownRequest(); r != nil {
		key += fmt.Sprint(r.Kind)
	}
	if s.firstGraphs[key] == nil {
		s.firstGraphs[key] = pictures
	}
	for i, first := range s.firstGraphs[key] {
		if pictures[i].boxCorners != first.boxCorners {
			s.violationf("the boxes have moved:\n%s\n%s", first.text, pictures[i].text)
		}
	}
}

// checkBoxPositionsInHistory steps back through the phases of an operation, and returns to the present.
func (s *randomStepper) checkBoxPositionsInHistory() {
	for n := s.frame.History.End() - 1; n >= s.operationStart && len(s.firstGraphs) == 1 && !s.showsDeletionQueue(); n-- {
		if r := s.frame.History.Record(n); r.BeginsPhase && !r.Passed {
			s.pressKeys("left")
			s.waitFor("an earlier phase", func() bool { return s.frame.Moment() <= n })
			s.checkBoxPositions(s.captureGraphsAtEachSize())
		}
	}
	s.pressKeys(".")
	s.waitFor("the present", func() bool { return s.frame.Past == nil })
}
