package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced read the state graphs of the Step view, which have a
// box for each state and an edge for each transition. Before a step, exactly the edges that it will take
// must be lit as "next". Afterwards they must be lit as "last". The boxes must not move.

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

// edgesTaken returns the edges of the valid transitions in records for one topic, or for all if topic is "".
func edgesTaken(records []*model.Record, topic string) map[graph.Edge]bool {
	taken := map[graph.Edge]bool{}
	for _, r := range records {
		transition, ok := graph.TransitionOf(r.Step)
		if !ok || transition.Refused {
			continue
		}
		if topic == "" || transition.Subject.Topic == topic {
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
