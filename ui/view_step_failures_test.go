package ui

import (
	"strings"
	"testing"
)

// These tests make one of the controller's writes fail, and check that the Step view shows it: in the
// rows Next and Last, as "✗N" on the graph's edge, and as "! failed" in the grid of replicas.
//
// The key "right" takes a step.

// stepIntoDeletionOfOrders opens the dialog that deletes the only topic, and chooses to step.
func stepIntoDeletionOfOrders(o *operator) {
	o.t.Helper()
	o.waitUntilIdle()
	o.pressKeys("2", "D", "s")
}

// stepIntoPreferredElection opens the preferred election in the election dialog, and chooses to step.
func stepIntoPreferredElection(o *operator) {
	o.t.Helper()
	o.waitUntilIdle()
	o.pressKeys("V", "1")
	o.waitForText("3 leaders will change")
	o.pressKeys("s")
	o.waitForText("Next ═  Elect leaders")
}

// injectNoAuth uses the fault dialog to make the next write fail with NOAUTH.
func injectNoAuth(o *operator) {
	o.t.Helper()
	o.pressKeys("F")
	o.waitForText("fails with NOAUTH")
	o.pressKeys("down", "down", "y")
	o.waitForText("faults: 1")
}

// injectBadVersion uses the fault dialog to make the next write fail with BADVERSION.
func injectBadVersion(o *operator) {
	o.t.Helper()
	o.pressKeys("F")
	o.waitForText("fails with BADVERSION")
	o.pressKeys("y")
	o.waitForText("faults: 1")
}

// The random operations of TestStepDoesOnlyWhatWasAnnounced seldom reject a part of an election that the
// operator has asked for. So this test does, and also checks that checkElections can fail.
func TestRejectedElectionIsReportedEverywhere(t *testing.T) {
	t.Parallel()
	s := startStepper(t, "rejected", threeLeadersToRestoreScenario, stepperRandom(1))
	stepIntoPreferredElection(s.operator)
	s.resetBoxPositions()
	s.alwaysRejectWrite = true
	var step takenStep
	s.onStep = func(taken takenStep) { step = taken }

	s.stepAndCheck()

	screen := step.elections.screen
	checkContains(t, "after the write", screen, "! not elected", "● new leader", "returned NOAUTH", "; 2 leaders changed")

	falsifications := []struct{ from, to, wantViolation string }{
		{from: "! not elected", to: "► next leader", wantViolation: "the grid hides"},
		{from: "By broker ── broker 1", to: "By broker ── broker 7", wantViolation: "the grid has broker"},
		{from: "failed for", to: "ended for", wantViolation: "the status row hides"},
	}
	for _, tt := range falsifications {
		falsified := step.elections
		falsified.screen = strings.Replace(screen, tt.from, tt.to, 1)
		got := ""
		s.onViolation = func(message string) { got = message }

		s.checkElections(falsified, step.after)

		if !strings.HasPrefix(got, tt.wantViolation) {
			t.Errorf("with %q on the screen: got violation %.80q, want %q", tt.to, got, tt.wantViolation)
		}
	}
}

func TestRejectedWriteOfDeletionShowsItsCause(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	stepIntoDeletionOfOrders(o)
	o.waitForText("Next ═  Take orders-0 offline")
	o.pressKeys("right", "right")
	o.waitForText("Next ═  Take 2 replicas")

	injectNoAuth(o)

	o.pressKeys("right")
	o.waitForMatch(`Next ═  Fail to move .*: ZooKeeper answered NOAUTH\.`)
	o.pressKeys("right")
	o.waitForMatch(`Last ━  Could not move .*: ZooKeeper answered NOAUTH\.`)
}

func TestFailedTransitionsAreMarkedOnGraphAndInGrid(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 3\ntopic orders assignment 1,2,3;2,3,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	stepIntoDeletionOfOrders(o)
	o.waitForText("Next ═  Take 2 partitions offline")
	o.pressKeys("right", "right")
	o.waitForText("Next ═  Take 6 replicas")

	// An expired session fails the whole batch, whereas a rejected write would fail only the replicas of one broker.
	o.pressKeys("Z", "right")
	o.waitForText("expire the controller's session")
	o.pressKeys("y")
	o.waitForText("expired")

	// The Why view must not blame the operator's own pause.
	o.pressKeys("w")
	o.waitForText("Topic orders")
	checkOmits(t, "Why", o.text(), "Cause: the controller is paused")

	o.pressKeys("esc", "right")
	o.waitForText("Next ═  Fail to move 6 replicas to Offline")
	o.waitForText("✗6")
	o.waitForMatch("orders-0 +! failed +! failed +! failed")
	o.pressKeys("right")
	o.waitForText("Last ━  Could not move 6 replicas to Offline")
	o.waitForText("✗6")
	o.waitForMatch("orders-1 +! failed +! failed +! failed")

	// The oracle checkFailures must accept this screen, and notice a wrong count on it.
	s := &randomStepper{operator: o}
	captures := s.captureGraphsAtEachSize()
	s.checkFailures(captures)

	noticed := false
	s.onViolation = func(string) { noticed = true }
	captures[0].text = strings.Replace(captures[0].text, "✗6", "✗3", 1)
	s.checkFailures(captures)
	if !noticed {
		t.Error("checkFailures accepted ✗3 for 6 failed transitions, want a violation")
	}
}

func TestRejectedReorderIsNotCalledDone(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	o.resize(120, 36)
	// Step through a change of the replica order, from the election dialog.
	o.waitUntilIdle()
	o.pressKeys("V", "7")
	o.waitForText("1 leader will change")
	o.pressKeys("s")
	o.waitForText("Next ═  Put broker 2 first")

	injectNoAuth(o)

	o.pressKeys("right")
	o.waitForMatch("✗ 1 not reordered.*orders-0 +● leader +! not elected")
}

func TestRetriedWriteOfDeletionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", "brokers 2\ntopic orders assignment 1,2;2,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	stepIntoDeletionOfOrders(o)
	o.waitForText("Next ═  Take 2 partitions offline")
	o.pressKeys("right", "right")
	o.waitForText("Next ═  Take 4 replicas")

	injectBadVersion(o)
	o.pressKeys("right")
	o.waitForMatch(`Last ━  Tried to write .*: BADVERSION for 1\.`)
	o.waitForMatch("Next ═  Take 4 replicas .*, retrying the write")
	o.waitForText("✗1")
	o.waitForMatch("orders-0 +! failed +▾ online")
	o.waitForMatch("orders-1 +▾ online +▾ online")

	o.pressKeys("right")
	o.waitForText("Last ━  Took 4 replicas")
	checkOmits(t, "after the successful retry", o.text(), "✗1")
}

func TestRetriedWriteOfElectionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", threeLeadersToRestoreScenario)
	o.resize(120, 36)
	stepIntoPreferredElection(o)

	injectBadVersion(o)
	o.pressKeys("right")
	o.waitForText("Last ━  Elected leaders for 2 partitions; 1 not written: BADVERSION")
	o.waitForText("✗1")
	o.waitForMatch("orders-0 +! failed +● leader")
	o.waitForMatch("orders-1 +● new leader +◇ former leader")

	o.pressKeys("right")
	o.waitForMatch("Last ━  Elected broker 1 for orders-0 .*on retry")
	o.waitForMatch("orders-0 +● new leader")
}

func TestFailedElectionIsMarkedAtFullSpeed(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "rejected", threeLeadersToRestoreScenario)
	o.resize(160, 48)
	o.waitUntilIdle()
	s := &randomStepper{operator: o, lab: l}
	s.rejectNextWrite("/brokers/topics/orders/partitions/0/state")

	o.pressKeys("V", "1")
	o.waitForText("3 leaders will change")
	o.pressKeys("y")
	o.waitForText("2 leaders changed")
	o.waitUntilIdle()

	o.pressKeys("4") // Step
	o.waitForText("✗1")
	o.pressKeys("1") // Home
	o.waitForText("✗1")
}
