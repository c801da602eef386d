package ui

import (
	"strings"
	"testing"
)

// The oracles of TestStepDoesOnlyWhatWasAnnounced compare the screen with what a step has done. Its random
// operations seldom reach the failures below. These tests reach them on purpose. They check that the oracles
// accept the real screen, and report one that has been falsified.
//
// After an election in which ZooKeeper has rejected one write, the screen has these rows:
//
//	─ By broker ── broker 1 ────── broker 2 ──                    the grid
//	 orders-0      ● new leader    ◇ former leader
//	 orders-1      ! not elected   ● leader
//	 ...
//	 orders-1: not written: ZooKeeper returned NOAUTH
//	 ...
//	 PAUSED  the election failed for orders-1; 2 leaders changed   the status row

func TestRejectedElectionIsReportedEverywhere(t *testing.T) {
	t.Parallel()
	_, step := takeRejectedElectionStep(t)

	checkContains(t, "after the write", step.elections.screen,
		"! not elected", "● new leader", "ZooKeeper returned NOAUTH", "the election failed for orders-1; 2 leaders changed")
}

func TestElectionOracleNoticesFalsifiedScreen(t *testing.T) {
	t.Parallel()
	s, step := takeRejectedElectionStep(t)

	tests := []struct{ real, falsified, wantViolation string }{
		{real: "! not elected", falsified: "► next leader", wantViolation: "the grid hides the rejection"},
		{real: "By broker ── broker 1", falsified: "By broker ── broker 7", wantViolation: "the grid has broker 7"},
		{real: "failed for", falsified: "ended for", wantViolation: "the status row hides the rejection"},
	}
	for _, tt := range tests {
		shown := step.elections
		shown.screen = strings.Replace(shown.screen, tt.real, tt.falsified, 1)

		got := s.lastViolationIn(func() { s.checkElections(shown, step.after) })

		if !strings.HasPrefix(got, tt.wantViolation) {
			t.Errorf("with %q on the screen: got violation %.80q, want %q", tt.falsified, got, tt.wantViolation)
		}
	}
}

// lastViolationIn runs an oracle without letting it fail the test. It returns its last message, or "" if it has none.
func (s *randomStepper) lastViolationIn(oracle func()) (message string) {
	s.onViolation = func(m string) { message = m }
	oracle()
	s.onViolation = nil
	return message
}

// takeRejectedElectionStep steps through the preferred election of three partitions, while ZooKeeper rejects the
// write for one of them. It runs all oracles on that step, and returns what they saw.
func takeRejectedElectionStep(t *testing.T) (*randomStepper, takenStep) {
	t.Helper()
	const seed = 1 // chooses the partition
	s := startStepper(t, "rejected", threeLeadersToRestoreScenario, stepperRandom(seed))
	stepIntoPreferredElection(s.operator)
	s.resetBoxPositions()      // the oracle for the graphs' positions needs this at the start of an operation
	s.alwaysRejectWrite = true // instead of only now and then

	var step takenStep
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
	o.waitForText("✗6") // on the graph's edge: six transitions have failed

	s := &randomStepper{operator: o} // this oracle needs only the operator
	captures := s.captureGraphsAtEachSize()
	s.checkFailures(captures) // fails the test if it finds a violation

	captures[0].text = strings.Replace(captures[0].text, "✗6", "✗3", 1)
	violation := s.lastViolationIn(func() { s.checkFailures(captures) })
	if violation == "" {
		t.Error("checkFailures accepted ✗3 for 6 failed transitions, want a violation")
	}
}
