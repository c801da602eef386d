package app

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/journal"
	"kstate/internal/lab/script"
	"kstate/model"
)

// This file plays the incidents of fork_incidents_test.go, for the tests in fork_test.go.

// A playedIncident is a lab in which an incident has run to its end.
type playedIncident struct {
	lab         *Lab        // the caller must close it
	finalFrame  model.Frame // includes the whole history
	firstRecord int         // where the first event after the action begins
}

// play runs the incident in a new lab, which writes a journal unless journalPath is empty.
func (in incident) play(t *testing.T, journalPath string) playedIncident {
	scenario := in.scenario(t)
	l, err := startLab(t.Context(), LabOptions{
		Scenario: scenario,
		Time:     TimeOptions{HistoryBytes: 64 << 20},
		Journal:  journal.Options{Path: journalPath},
	}, nil)
	must(t, err)

	beforeAction := playLines(t, l, scenario.Start)

	last := len(scenario.Solution) - 1
	action := scenario.Solution[:last]
	awaitOutcome := eventually(scenario.Reached)
	awaitIdle := scenario.Solution[last:]
	final := playLines(t, l, slices.Concat(action, awaitOutcome, awaitIdle))

	first := beforeAction.History.End()
	for beginAt(final.History, first) == nil {
		first++
	}
	return playedIncident{lab: l, finalFrame: final, firstRecord: first}
}

// scenario returns a scenario that starts with the incident's set-up. Its goal is the outcome, and
// its solution is the action followed by "wait idle".
func (in incident) scenario(t *testing.T) *script.Scenario {
	lines := []string{
		"goal x",
		"brokers 4",
		cmp.Or(in.header, "lag 25s"),
		"topic orders assignment 1,2,3;2,3,1",

		"start:",
		"wait idle",
		in.setUp,
		"wait idle",
	}

	lines = append(lines, "reached:")
	for condition := range strings.SplitSeq(strings.TrimSpace(in.outcome), "\n") {
		lines = append(lines, "expect "+condition)
	}
	lines = append(lines, "solution:", in.action, "wait idle")

	scenario, err := script.Parse(in.name, strings.Join(lines, "\n")+"\n")
	must(t, err)
	return scenario
}

// playLines runs scenario lines in a lab, and returns the frame after the last one.
func playLines(t *testing.T, l *Lab, lines []script.Line) model.Frame {
	runner := l.scenario.Load()
	failed, err := runner.play(t.Context(), lines)
	must(t, err)
	if failed > 0 {
		t.Fatalf("expectations failed: %v", runner.progress.Failed)
	}
	return currentFrame(t, l)
}

func currentFrame(t *testing.T, l *Lab) model.Frame {
	frame, err := l.Session().Frame(t.Context())
	must(t, err)
	return frame
}

// beginAt returns the step of record n if it begins a controller event, or nil.
func beginAt(history model.HistoryView, n int) *model.Begin {
	begin, _ := history.Record(n).Step.(*model.Begin)
	return begin
}
