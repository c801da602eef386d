package ui

import (
	"strings"
	"testing"
)

// The oracles of TestStepDoesOnlyWhatWasAnnounced compare the screen with what a step has done. Its random
// operations seldom reach the failures below. These tests reach them on purpose. They check that the oracles
// accept the real screen, and report one that has been falsified.

func TestRejectedElectionIsReportedEverywhere(t *testing.T) {
	t.Parallel()
	_, step := takeRejectedElectionStep(t)

	checkContains(t, "after the write", step.elections.screen,
		"! not elected", "● new leader", "returned NOAUTH", "; 2 leaders changed")
}

func TestElectionOracleNoticesFalsifiedScreen(t *testing.T) {
	t.Parallel()
	s, step := takeRejectedElectionStep(t)

	tests := []struct{ real, falsified, wantViolation string }{
		{real: "! not elected", falsified: "► next leader", wantViolation: "the grid hides"},
		{real: "By broker ── broker 1", falsified: "By broker ── broker 7", wantViolation: "the grid has broker"},
		{real: "failed for", falsified: "ended for", wantViolation: "the status row hides"},
	}
	for _, tt := range tests {
		shown := step.elections
		shown.screen = strings.Replace(shown.screen, tt.real, tt.falsified, 1)
		got := ""
		s.onViolation = func(message string) { got = message }

		s.checkElections(shown, step.after)

		if !strings.HasPrefix(got, tt.wantViolation) {
			t.Errorf("with %q on the screen: got violation %.80q, want %q", tt.falsified, got, tt.wantViolation)
		}
	}
}

// takeRejectedElectionStep steps through the preferred election of three partitions, while ZooKeeper rejects the
// write for one of them. It runs all oracles on that step, and returns what they saw.
func takeRejectedElectionStep(t *testing.T) (*randomStepper, takenStep) {
	t.Helper()
	const seed = 1 // chooses the partition
	s := startStepper(t, "rejected", threeLeadersToRestoreScenario, stepperRandom(seed))
	stepIntoPreferredElection(s.operator)
	s.resetBoxPositions() // tells the oracles that an operation begins

	var step takenStep
	s.alwaysRejectWrite = true
	s.onStep = func(taken takenStep) { step = taken }
	s.stepAndCheck()
	return s, step
}

func TestFailureOracleNoticesWrongCount(t *testing.T) {
	t.Parallel()
	o := expireSessionDuringDeletion(t)
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Fail to move 6 replicas to Offline")
	o.pressKeys(keyStep)
	o.waitForText("Last ━  Could not move 6 replicas to Offline")
	o.waitForText("✗6")

	s := &randomStepper{operator: o}
	captures := s.captureGraphsAtEachSize()
	s.checkFailures(captures) // fails the test if it finds a violation

	noticed := false
	s.onViolation = func(string) { noticed = true }
	captures[0].text = strings.Replace(captures[0].text, "✗6", "✗3", 1)
	s.checkFailures(captures)
	if !noticed {
		t.Error("checkFailures accepted ✗3 for 6 failed transitions, want a violation")
	}
}
