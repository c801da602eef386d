//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// The first screen of kstate lab offers to step through the deletion of the topic orders. After Enter and s,
// the right arrow alone must take its 3 partitions and 9 replicas through every state, as counted in the
// state graphs on the screen.
func TestLabStepsThroughDeletion(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, smallTerminal, "--no-motion") // so that the graphs show each step's counts at once
	waitForText(pane, "► Step through a deletion")
	press(pane, "Enter").waitFor("s step  y delete")
	press(pane, "s").waitFor("[4 Step]", "0 of 9", "Next ═  Take 3 partitions", "PAUSED")

	peaks := stateCounts{} // the highest count that each state had at a pause
	screen := waitForCompleteScreen(pane, "the first pause", func(screen string) bool { return stepsOn(screen) != "" })
	for !isDeletionOver(screen) {
		for state, count := range clitest.GraphCounts(screen) {
			peaks[state] = max(peaks[state], count)
		}
		pane.Keys("Right")
		screen = waitForNextPauseOrEnd(pane, stepsOn(screen))
	}

	wantPeaks := stateCounts{
		"NonExistentPartition":      3,
		"OfflineReplica":            9,
		"ReplicaDeletionStarted":    9,
		"ReplicaDeletionSuccessful": 9,
		"ReplicaDeletionIneligible": 0,
	}
	for state, want := range wantPeaks {
		if got := peaks[state]; got != want {
			t.Errorf("the highest count of %s was %d, want %d", state, got, want)
		}
	}
	pane.Keys(homeView)
	waitForGraphsToMatch(pane, addr, "delete orders", ordersDeleted)
}

func isDeletionOver(screen string) bool { return strings.Contains(screen, "orders was deleted") }

// stepsOn returns the descriptions of the last step and the next one, from a screen such as:
//
//	Last ━  (the last step)
//	Next ═  Take 3 partitions ...
//	Then    (the steps after that)
func stepsOn(screen string) string {
	_, fromLast, _ := strings.Cut(screen, "Last ━")
	lastAndNext, _, _ := strings.Cut(fromLast, "Then")
	return lastAndNext
}

// waitForNextPauseOrEnd waits until the controller has moved on from previousSteps and is paused before
// another step, or until the deletion is over. It returns the screen.
func waitForNextPauseOrEnd(pane *clitest.Pane, previousSteps string) string {
	pane.T.Helper()
	return waitForCompleteScreen(pane, "the next pause or the end of the deletion", func(screen string) bool {
		steps := stepsOn(screen)
		pausedBeforeStep := strings.Contains(screen, "PAUSED") && !strings.Contains(steps, "idle")
		return isDeletionOver(screen) || (pausedBeforeStep && steps != previousSteps)
	})
}

// waitForCompleteScreen returns the first screen that meets a condition, and on which kstate has finished
// calculating the steps to come.
func waitForCompleteScreen(pane *clitest.Pane, what string, condition func(screen string) bool) (screen string) {
	pane.T.Helper()
	waitForScreen(pane, what, func(current string) bool {
		screen = current
		return !clitest.AwaitsForecast(screen) && condition(screen)
	})
	return screen
}
