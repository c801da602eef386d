package ui

import (
	"strings"
	"testing"
)

// These tests make one of the controller's writes fail, and check that the Step view shows it: in the
// rows Next and Last, as "✗N" on the graph's edge, and as "! failed" in the grid of replicas.
//
// In a script for operator.play, "|" separates the steps, "~" starts a regular expression to wait for on
// the screen, and most other steps are keys. The key "right" takes a step.

// Parts of scripts.
const (
	// Open the dialog that deletes the only topic, and step through the deletion.
	stepIntoDeletionOfOrders = "idle|2|D|s"
	// Open the election dialog on its preferred election, and step through that.
	stepIntoPreferredElection = "idle|V|1|~3 leaders will change|s|~Next ═  Elect leaders"

	// Use the fault dialog to make the next write fail.
	injectNoAuth     = "F|~fails with NOAUTH|down|down|y|~faults: 1"
	injectBadVersion = "F|~fails with BADVERSION|y|~faults: 1"
)

// The random operations of TestStepDoesOnlyWhatWasAnnounced seldom reject a part of an election that the
// operator has asked for. So this test does, and also checks that checkElections can fail.
func TestRejectedElectionIsReportedEverywhere(t *testing.T) {
	t.Parallel()
	s := startStepper(t, "rejected", threeLeadersToRestoreScenario, stepperRandom(1))
	s.play(stepIntoPreferredElection)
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
	o.play(stepIntoDeletionOfOrders)
	o.play("~Next ═  Take orders-0 offline|right|right|~Next ═  Take 2 replicas")

	o.play(injectNoAuth)

	o.play(`right|~Next ═  Fail to move .*: ZooKeeper answered NOAUTH\.`)
	o.play(`right|~Last ━  Could not move .*: ZooKeeper answered NOAUTH\.`)
}

func TestFailedTransitionsAreMarkedOnGraphAndInGrid(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 3\ntopic orders assignment 1,2,3;2,3,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.play(stepIntoDeletionOfOrders)
	o.play("~Next ═  Take 2 partitions offline|right|right|~Next ═  Take 6 replicas")

	// An expired session fails the whole batch, whereas a rejected write would fail only the replicas of one broker.
	o.play("Z|right|~expire the controller's session|y|~expired")

	// The Why view must not blame the operator's own pause.
	o.play("w|~Topic orders")
	checkOmits(t, "Why", o.text(), "Cause: the controller is paused")

	o.play("esc|right")
	o.play("~Next ═  Fail to move 6 replicas to Offline|~✗6|~orders-0 +! failed +! failed +! failed")
	o.play("right|~Last ━  Could not move 6 replicas to Offline|~✗6|~orders-1 +! failed +! failed +! failed")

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
	o.play("idle|V|7|~1 leader will change|s|~Next ═  Put broker 2 first")

	o.play(injectNoAuth)

	o.play("right|~✗ 1 not reordered.*orders-0 +● leader +! not elected")
}

func TestRetriedWriteOfDeletionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", "brokers 2\ntopic orders assignment 1,2;2,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.play(stepIntoDeletionOfOrders)
	o.play("~Next ═  Take 2 partitions offline|right|right|~Next ═  Take 4 replicas")

	o.play(injectBadVersion)
	o.play(`right|~Last ━  Tried to write .*: BADVERSION for 1\.`)
	o.play("~Next ═  Take 4 replicas .*, retrying the write|~✗1")
	o.play("~orders-0 +! failed +▾ online|~orders-1 +▾ online +▾ online")

	o.play("right|~Last ━  Took 4 replicas")
	checkOmits(t, "after the successful retry", o.text(), "✗1")
}

func TestRetriedWriteOfElectionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", threeLeadersToRestoreScenario)
	o.resize(120, 36)
	o.play(stepIntoPreferredElection)

	o.play(injectBadVersion)
	o.play("right|~Last ━  Elected leaders for 2 partitions; 1 not written: BADVERSION")
	o.play("~✗1|~orders-0 +! failed +● leader|~orders-1 +● new leader +◇ former leader")

	o.play("right|~Last ━  Elected broker 1 for orders-0 .*on retry|~orders-0 +● new leader")
}

func TestFailedElectionIsMarkedAtFullSpeed(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "rejected", threeLeadersToRestoreScenario)
	o.resize(160, 48)
	o.play("idle")
	s := &randomStepper{operator: o, lab: l}
	s.rejectNextWrite("/brokers/topics/orders/partitions/0/state")

	o.play("V|1|~3 leaders will change|y|~2 leaders changed|idle")

	o.play("4|~✗1") // Step
	o.play("1|~✗1") // Home
}
