package triage

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file writes the first line of a summary, as in "Summary of 2026-12-17 14:00:00 to 14:30:00:
// 2 problems to act on; 1 unfinished deletion."

// verdict returns the first line of the summary. It says "nothing to act on" only if each warning is
// known to be harmless or over, no broker has failed, and no work is unfinished.
func (s *summary) verdict() frame.SummaryEntry {
	var clauses []string
	if concern := s.mainConcern(); concern != "" {
		clauses = append(clauses, concern)
	}
	if work := s.unfinishedCounts(); work != "" {
		clauses = append(clauses, work)
	}
	if len(clauses) == 0 {
		clauses = append(clauses, "nothing to act on"+s.deathCaveat())
	}

	from := time.UnixMilli(s.From).Format(time.DateTime)
	sentence := fmt.Sprintf("Summary of %s to %s: %s.", from, s.Clock(s.To), strings.Join(clauses, "; "))
	return frame.SummaryEntry{Text: sentence}
}

// mainConcern describes the most serious conclusion, or returns "" if there is no cause for concern.
func (s *summary) mainConcern() string {
	brokerLost := slices.ContainsFunc(s.brokerStates, func(e brokerState) bool { return e.lost })
	toActOn := len(s.problems[needsAction])

	switch {
	case brokerLost && toActOn > 0:
		return "the controller has lost a broker, and " + text.Plural(toActOn, "problem") + " to act on"
	case toActOn > 0:
		return text.Plural(toActOn, "problem") + " to act on"
	case brokerLost:
		return "the controller has lost a broker"
	case len(s.brokerStates) > 0 && s.brokerStates[0].Severity != finding.SeverityInfo:
		return "a broker is not serving when its log ends"
	case len(s.problems[maybeOver]) > 0:
		return text.Plural(len(s.problems[maybeOver]), "problem") + " not known to be over"
	case s.unexplained.lines() > 0:
		return "no known problem, but kstate cannot explain " + text.Plural(s.unexplained.lines(), "line")
	case s.Damaged:
		return "no known problem, but a part could not be read"
	case s.unexplainedEarlier.lines() > 0:
		lines := text.Plural(s.unexplainedEarlier.lines(), "line")
		return "no known problem" + s.deathCaveat() + ", but kstate cannot explain " + lines + " before the last start"
	}
	return ""
}

// deathCaveat returns a suffix for a reassuring verdict if a broker's log ends without a shutdown.
func (s *summary) deathCaveat() string {
	if slices.ContainsFunc(s.brokerStates, func(e brokerState) bool { return e.mayHaveDied }) {
		return ", unless a broker has died since"
	}
	return ""
}

// unfinishedCounts counts the deletions and reassignments that are unfinished but need no action.
// It returns "" if there are none.
func (s *summary) unfinishedCounts() string {
	var deletions, moves int
	for _, p := range s.problems[unfinished] {
		deletions += len(p.topics)
		moves += len(p.partitions)
	}

	var counts []string
	if deletions > 0 {
		counts = append(counts, text.Plural(deletions, "unfinished deletion"))
	}
	if moves > 0 {
		counts = append(counts, text.Plural(moves, "unfinished reassignment"))
	}
	return strings.Join(counts, " and ")
}
