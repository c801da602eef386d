package ui

import (
	"slices"
	"strings"

	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check the state graphs of the Step view, which have
// an edge for each kind of partition or replica transition. Before a step, exactly the edges that it will
// take must be lit in the style "next". Afterwards, those that were taken must be lit in the style "last".
//
// The controller's history has a record of each action. Writes, requests and transitions are effects; reads
// and log lines are not. A step usually executes one phase, which is a group of effects that belong together.

// checkNextEdges checks that the graphs before a step lit the transitions in its records, and no others.
func (s *randomStepper) checkNextEdges(announced stepAnnouncement, records []*history.Record) {
	taken := edgesTaken(records, announced.topic)
	for _, capture := range announced.graphs {
		for edge, edgeStyle := range capture.edges {
			s.checkLitIfTaken(capture, edge, "next", edgeStyle == nextEdge, taken)
		}
	}
}

// checkLastEdges checks that the graphs after a step light the transitions of its phase, and no others.
func (s *randomStepper) checkLastEdges(step takenStep) {
	if step.topicAfter != step.announced.topic {
		return // the graphs have switched to another topic
	}

	for _, capture := range step.graphsAfter {
		taken, isKnown := step.wantLastEdges(capture.text)
		if !isKnown {
			continue
		}
		for edge, edgeStyle := range capture.edges {
			if edgeStyle != nextEdge { // if the next step takes the same edge again, that style wins
				s.checkLitIfTaken(capture, edge, "last", edgeStyle == lastEdge, taken)
			}
		}
	}
}

// checkLitIfTaken checks that an edge is lit in the named style exactly if it was taken.
func (s *randomStepper) checkLitIfTaken(
	capture graphCapture, edge graph.Edge, styleName string, isLit bool, taken map[graph.Edge]bool,
) {
	if isLit && !taken[edge] {
		s.violationf("%s was lit as %s, but was not taken:\n%s", graph.EdgeText(edge), styleName, capture.text)
	}
	if !isLit && taken[edge] {
		s.violationf("%s was taken, but was not lit as %s:\n%s", graph.EdgeText(edge), styleName, capture.text)
	}
}

// wantLastEdges returns the edges that a screen after the step must light as last. They are unknown if
// the step had no effect, and the screen still describes an earlier one.
func (step takenStep) wantLastEdges(screen string) (edges map[graph.Edge]bool, isKnown bool) {
	if describesNoEffectYet(screen) {
		return map[graph.Edge]bool{}, true
	}
	if !slices.ContainsFunc(step.records, (*history.Record).IsEffect) {
		return nil, false
	}
	return edgesTaken(recordsFrom(step.history, step.startOfPhase()), step.topicAfter), true
}

// describesNoEffectYet reports whether the row Last, which describes the latest step, says that the
// controller has done nothing so far, or has only read from ZooKeeper.
func describesNoEffectYet(screen string) bool {
	return strings.Contains(screen, "Last ━  No step yet") || strings.Contains(screen, "Last ━  Read the state")
}

// startOfPhase returns the index in the history at which the step's phase begins. The step must have an effect.
func (step takenStep) startOfPhase() int {
	records := step.history

	// Skip the reads before the step's first effect.
	n := step.firstRecord
	for !records.Record(n).IsEffect() {
		n++
	}

	// If the controller had paused in the middle of that effect's phase, the phase began before the step.
	for n > records.First && !records.Record(n).BeginsPhase {
		n--
	}
	return n
}

// edgesTaken returns the edges of the valid transitions in records for one topic, or for all if topic is "".
func edgesTaken(records []*history.Record, topic string) map[graph.Edge]bool {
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
