package ui

import (
	"strings"
	"testing"

	"kstate/ui/internal/canvas"
)

// These tests cover how the election dialog warns of data loss, and steers the operator away from it. Those
// that need the lengths of logs run a lab. The others use the frames in dialog_election_fixtures_test.go, or
// needsUncleanElectionFrame, in which the only live replica of the offline orders-0 is out of sync.

// Broker 3 was the last in-sync replica, and is down. Kafka would elect broker 1, but broker 2 has more records.
func TestUncleanTabLeadsToReplicaThatLosesLeast(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "unclean-choice")

	o.pressKeys(keyElect)
	o.waitForInOrder("[2 offline]", "To avoid data loss, start broker 3", "Only an unclean", "(press 3)")

	o.pressKeys(uncleanTab)
	o.waitForInOrder("Elect the longest live logs", "To avoid data loss, start broker 3", "goes to broker 2",
		"b Kafka's choice")

	o.pressKeys("b")
	o.waitForInOrder("Another replica would lose less", "goes to broker 1", "b best replica")

	o.pressKeys("b")
	o.waitForInOrder("goes to broker 2", "b Kafka's choice")
}

// A partition is offline, and its last in-sync replica is on broker 1. The scenario's goal is to restart that.
func TestElectionOffersLosslessFixFirst(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "offline-restart")

	o.pressKeys(keyElect)
	o.waitForInOrder(
		"To avoid data loss, start broker 1 if it still has its data",
		"will stay offline",
		"f fix without data loss")

	o.pressKeys(keyFix, "y")
	o.waitForText("Goal reached")
}

func TestElectionVerdictIsGreenOnlyWithoutWarning(t *testing.T) {
	// Broker 3 is back in sync, and can lead orders-0 again.
	cluster := newOrdersCluster([]int32{3, 1, 2}, []int32{4})
	defer cluster.engine.Close()
	cluster.killBroker(3).runUntilIdle()
	cluster.startBroker(3).runUntilIdle()
	allUp := cluster.expandISRs().frameWhenIdle()

	s := previewElectionTab(allUp, preferredTab)
	if got := styleOfPhrase(t, s, "No data loss"); got != good {
		t.Errorf("without a warning, got the style %v, want %v (green):\n%s", got, good, s.text())
	}

	// Broker 4 has the only replica of orders-1, so its failure adds a warning.
	oneOffline := cluster.killBroker(4).frameWhenIdle()

	s = previewElectionTab(oneOffline, preferredTab)
	checkContains(t, "the warning", s.text(), "1 partition will stay offline")
	if styleOfPhrase(t, s, "No data loss") == good {
		t.Errorf("got a green verdict above a warning, want another style:\n%s", s.text())
	}
}

// styleOfPhrase returns the style of the cell at which phrase first appears on the screen.
func styleOfPhrase(t *testing.T, s *screen, phrase string) style {
	t.Helper()
	for y, row := range strings.Split(s.text(), "\n") {
		if before, _, found := strings.Cut(row, phrase); found {
			return s.canvas.All().At(canvas.Width(before), y).Style
		}
	}
	t.Fatalf("want %q in:\n%s", phrase, s.text())
	return plain
}
