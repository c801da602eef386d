package app

import (
	"cmp"
	"strings"
	"testing"

	"kstate/internal/debug/journal"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file plays incidents in a lab, a simulated cluster, to give the fork tests a controller history.
// An incident (fork_incidents_test.go) has a set-up, an action such as "kill broker 1" and an outcome such
// as "broker 1 down", all in the language of docs/scenarios.md.

// A playedIncident is a lab in which an incident has run to its end.
type playedIncident struct {
	lab         *Lab        // the caller must close it
	finalFrame  frame.Frame // includes the whole history
	firstRecord int         // the history record at which the first event after the action begins
}

// play runs the incident in a new lab, which records the given journal.
func (in incident) play(t *testing.T, recording journal.Options) playedIncident {
	scenario, err := script.Parse(in.name, in.scenarioText())
	must(t, err)
	options := LabOptions{Scenario: scenario, Time: TimeOptions{HistoryBytes: wholeHistoryBytes}, Journal: recording}
	var noReport ScenarioReport
	l, err := startLab(t.Context(), options, noReport)
	must(t, err)

	beforeAction := playLines(t, l, scenario.Start)
	final := playLines(t, l, scenario.Solution)

	firstRecord := firstEventFrom(t, final.History, beforeAction.History.End())
	return playedIncident{lab: l, finalFrame: final, firstRecord: firstRecord}
}

// wholeHistoryBytes is enough memory for a history to keep all records of an incident.
const wholeHistoryBytes = 64 << 20

// scenarioText returns the incident as a scenario file. Its "start" section is the set-up. Its "solution"
// section performs the action and waits for the outcome.
func (in incident) scenarioText() string {
	const defaultHeader = "lag 25s" // how long a follower may lag before it leaves the ISR
	var expectOutcome, awaitOutcome string
	for condition := range strings.SplitSeq(strings.TrimSpace(in.outcome), "\n") {
		expectOutcome += "expect " + condition + "\n"
		awaitOutcome += "expect eventually " + condition + "\n"
	}

	return strings.Join([]string{
		"goal reach the outcome",
		"brokers 4",
		cmp.Or(in.header, defaultHeader),
		"topic orders assignment 1,2,3;2,3,1",

		"start:",
		"wait idle",
		in.setUp,
		"wait idle",

		"reached:",
		expectOutcome,

		"solution:",
		in.action,
		awaitOutcome,
		"wait idle\n",
	}, "\n")
}

// playLines runs scenario lines in a lab, and returns the frame after the last one.
func playLines(t *testing.T, l *Lab, lines []script.Line) frame.Frame {
	runner := l.scenario.Load()
	failed, err := runner.play(t.Context(), lines)
	must(t, err)
	if failed > 0 {
		t.Fatalf("expectations failed: %v", runner.progress.Failed)
	}
	return currentFrame(t, l)
}

func currentFrame(t *testing.T, l *Lab) frame.Frame {
	f, err := l.Session().Frame(t.Context())
	must(t, err)
	return f
}

// firstEventFrom returns the first record, from start on, at which a controller event begins.
func firstEventFrom(t *testing.T, records history.View, start int) int {
	for n := start; n < records.End(); n++ {
		if _, beginsEvent := records.Record(n).Step.(*model.Begin); beginsEvent {
			return n
		}
	}
	t.Fatalf("no event begins at or after record %d", start)
	return 0
}
