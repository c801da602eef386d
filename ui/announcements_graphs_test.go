package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// These oracles of TestStepDoesOnlyWhatWasAnnounced check the state graphs of the Step view, which have
// an edge for each kind of partition or replica transition. Before a step, exactly the edges that it will
// take must be lit in the style "next". Afterwards, those that were taken must be lit in the style "last".
//
// A record is one action of the controller. It is an effect if it is a write, a request or a transition,
// rather than a read or a log line. A phase is a group of effects that belong together, and is usually
// what one step executes.

// checkNextEdges checks that the graphs before a step lit the transitions in its records, and no others.
func (s *randomStepper) checkNextEdges(announced stepAnnouncement, records []*model.Record) {
	taken := edgesTaken(records, announced.topic)
	for _, capture := range announced.graphs {
		for edge, edgeStyle := range capture.edges {
			isLit := edgeStyle == nextEdge
			if isLit && !taken[edge] {
				s.violationf("%s was lit as next, but was not taken:\n%s", graph.EdgeText(edge), capture.text)
			}
			if !isLit && taken[edge] {
				s.violationf("%s was taken, but was not lit as next:\n%s", graph.EdgeText(edge), capture.text)
			}
		}
	}
}

// checkLastEdges checks that the graphs after a step light the transitions of its phase, and no others.
func (s *randomStepper) checkLastEdges(step takenStep) {
	if step.topicAfter != step.announced.topic {
		return // the graphs have switched to another topic
	}

	hadEffect := slices.ContainsFunc(step.records, (*model.Record).IsEffect)
	for _, capture := range step.graphsAfter {
		switch {
		case describesNoEffectYet(capture.text):
			noEdges := map[graph.Edge]bool{}
			s.checkLitAsLast(capture, noEdges)
		case hadEffect:
			s.checkLitAsLast(capture, edgesTaken(step.recordsOfPhase(), step.topicAfter))
		default:
			// The screen still describes an earlier step.
		}
	}
}

// describesNoEffectYet reports whether the row Last, which describes the latest step, has no effect to report.
func describesNoEffectYet(screen string) bool {
	return strings.Contains(screen, "Last ━  No step yet") || strings.Contains(screen, "Last ━  Read the state")
}

func (s *randomStepper) checkLitAsLast(capture graphCapture, taken map[graph.Edge]bool) {
	for edge, edgeStyle := range capture.edges {
		if edgeStyle == nextEdge {
			continue // if the next step takes the same edge again, that style wins
		}
		isLit := edgeStyle == lastEdge
		if isLit && !taken[edge] {
			s.violationf("%s is lit as last, but was not taken:\n%s", graph.EdgeText(edge), capture.text)
		}
		if !isLit && taken[edge] {
			s.violationf("%s was taken, but is not lit as last:\n%s", graph.EdgeText(edge), capture.text)
		}
	}
}

// recordsOfPhase returns the records from the start of the phase to which the step's first effect belongs.
// That is before the step if the controller had paused in the middle of the phase.
func (step takenStep) recordsOfPhase() []*model.Record {
	history := step.history
	firstEffect := step.firstRecord + slices.IndexFunc(recordsFrom(history, step.firstRecord), (*model.Record).IsEffect)

	start := firstEffect
	for start > history.First && !history.Record(start).BeginsPhase {
		start--
	}
	return recordsFrom(history, start)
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
