//go:build unix

package terminal_test

import "testing"

// The first screen of kstate lab offers to step through the deletion of the topic orders. After Enter and s,
// the right arrow alone must take its 3 partitions and 9 replicas through every state, as counted in the
// state graphs on the screen.
func TestLabStepsThroughDeletion(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, smallTerminal, "--no-motion") // so that the graphs show each step's counts at once
	waitForText(pane, "► Step through a deletion")
	press(pane, "Enter").waitFor("s step  y delete")
	press(pane, "s").waitFor("[4 Step]", "0 of 9")

	// Each pause is awaited by name, because the screen also changes while the controller stays at one.
	pauses := []struct {
		nextStep string
		counts   stateCounts
	}{
		{"Take 3 partitions offline", stateCounts{"OnlinePartition": 3, "OnlineReplica": 9}},
		{"Remove 3 partitions", stateCounts{"OfflinePartition": 3, "OnlineReplica": 9}},
		{"Take 9 replicas", stateCounts{"NonExistentPartition": 3, "OnlineReplica": 9}},
		{"Ask brokers 1, 2 and 3 to delete", stateCounts{"OfflineReplica": 9}},
		{"Record that broker", stateCounts{"ReplicaDeletionStarted": 9}},
		{"Record that broker", stateCounts{"ReplicaDeletionStarted": 6, "ReplicaDeletionSuccessful": 3}},
		{"Record that broker", stateCounts{"ReplicaDeletionStarted": 3, "ReplicaDeletionSuccessful": 6}},
		{"Remove 9 replicas from memory", stateCounts{"ReplicaDeletionSuccessful": 9}},
		{"Remove znodes for orders", stateCounts{"ReplicaDeletionSuccessful": 0, "ReplicaDeletionIneligible": 0}},
	}
	for _, pause := range pauses {
		waitForCounts(pane, pause.counts, "Next ═  "+pause.nextStep, "PAUSED")
		pane.Keys("Right")
	}
	waitForText(pane, "orders was deleted")

	pane.Keys(homeView)
	waitForGraphsToMatch(pane, addr, "delete orders", ordersDeleted)
}
