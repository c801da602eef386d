//go:build unix

package terminal_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// These tests operate kstate lab by its keys, and check that the screen agrees with the lab's ZooKeeper.
// The lab starts with 6 partitions and 15 replicas, and online(6, 15) is the condition that this many
// are online (see lab_helpers_test.go). For AnswerDialog and PressAndAwait, see helpers_test.go.

func TestLabGraphsMatchZooKeeperAfterEachAction(t *testing.T) {
	t.Parallel()
	for _, size := range testSizes() {
		t.Run(size.String(), func(t *testing.T) {
			const erase = clitest.ClearLine // empties a field of a dialog
			pane, addr := openLab(t, size)
			checkAfter := func(action string, isDone clusterCondition) {
				t.Helper()
				waitForGraphsToMatch(pane, addr, action, isDone)
				checkScreenIsIntact(pane, size)
			}
			checkAfter("start", online(6, 15))

			killBroker(pane, "3")
			checkAfter("kill broker 3", online(6, 11))

			startBroker(pane, "3")
			checkAfter("start broker 3", func(state *clitest.ClusterState) bool {
				return clitest.HasOnline(state, 6, 15) && len(isrOf(state, "orders", 2)) == 3
			})

			pane.AnswerDialog("C", "Create a topic", "fresh", "Tab", erase, "4", "Tab", erase, "2", "Enter", "y")
			checkAfter("create 4 partitions of 2 replicas", online(10, 23))

			pane.AnswerDialog("A", "Add partitions", erase, "fresh", "Tab", erase, "6", "Enter", "y")
			checkAfter("add 2 partitions", online(12, 27))

			pane.AnswerDialog("V", "Elect leaders")
			waitForText(pane, "preferred]", "will change")
			pane.Keys("y")
			waitForText(pane, "1 leader changed: broker 3 now leads orders-2")
			pane.LeaveDialogs()
			checkAfter("elect preferred leaders", online(12, 27))

			pane.AnswerDialog("R", "Reassign a partition", erase, "visits-0", "Tab", erase, "1,2,3", "Enter", "y")
			checkAfter("add a replica to visits-0", func(state *clitest.ClusterState) bool {
				return clitest.HasOnline(state, 12, 28) && len(isrOf(state, "visits", 0)) == 3
			})

			pane.AnswerDialog("d", "Shut down a broker", erase, "2", "y")
			checkAfter("shut down broker 2", func(state *clitest.ClusterState) bool {
				counts := countsOf(state)
				return len(isrOf(state, "visits", 0)) == 2 && counts["OnlinePartition"] == 12 && counts["OfflineReplica"] > 0
			})

			pane.AnswerDialog("X", "Reset the lab", "y")
			checkAfter("reset the lab", func(state *clitest.ClusterState) bool {
				return clitest.HasOnline(state, 6, 15) && len(state.Brokers) == 3
			})
		})
	}
}

// While a deletion is stuck, the controller's in-memory state differs from what ZooKeeper suggests. The
// graphs must show the in-memory state.
func TestLabShowsInMemoryStateOfStuckDeletion(t *testing.T) {
	t.Parallel()
	for _, size := range testSizes() {
		t.Run(size.String(), func(t *testing.T) {
			pane, addr := openLab(t, size)
			killBroker(pane, "3")
			waitForGraphsToMatch(pane, addr, "kill broker 3", online(6, 11))
			pane.AnswerDialog("D", "Delete a topic", "orders", "Enter", "y", "1")
			clitest.AwaitState(t, addr, "orders is queued", func(state *clitest.ClusterState) bool {
				return slices.Equal(state.Deletion.Queued, []string{"orders"})
			})

			// In memory, the three partitions of orders no longer exist. Two brokers have deleted their
			// replicas, and the third is dead.
			want := countsWithoutTopic(mustReadState(t, addr), "orders")
			want["NonExistentPartition"] += 3
			want["ReplicaDeletionSuccessful"] += 6
			want["OfflineReplica"] += 3
			waitForScreen(pane, fmt.Sprint(want), func(screen string) bool { return maps.Equal(clitest.GraphCounts(screen), want) })
			checkScreenIsIntact(pane, size)

			// The deletion's view says why it is stuck.
			pane.Keys("4", "4")
			waitForText(pane, "6 of 9", "waiting for broker 3", "topicsIneligibleForDeletion")

			// No znode contradicts the state of orders-0, so the inspector must not mark it with ≠.
			pane.Keys("2")
			waitForText(pane, "TOPIC")
			pane.Keys("Home", "Down", "Right") // open the partitions of orders
			waitForText(pane, "orders-0")
			pane.Keys("Enter")
			showsPartition := clitest.ContainsAll("[6 Inspect]", "Partition orders-0", "NonExistent", "ZooKeeper")
			waitForScreen(pane, "orders-0 without a ≠", func(screen string) bool {
				return showsPartition(screen) && !strings.Contains(screen, "≠")
			})

			// The deletion finishes when the broker returns.
			pane.Keys("1")
			startBroker(pane, "3")
			waitForGraphsToMatch(pane, addr, "delete orders", ordersDeleted)
		})
	}
}

// countsWithoutTopic is like countsOf, but leaves out the partitions and replicas of one topic.
func countsWithoutTopic(state *clitest.ClusterState, topic string) stateCounts {
	counts := stateCounts{}
	for name := range countsOf(state) {
		counts[name] = 0
	}
	for _, partition := range state.Partitions {
		if partition.Topic != topic {
			counts[partition.State]++
		}
	}
	for _, replica := range state.Replicas {
		if replica.Topic != topic {
			counts[replica.State]++
		}
	}
	return counts
}

// The first screen offers to step through the deletion of orders. After Enter and s, the right arrow
// alone must take its 3 partitions and 9 replicas through every state.
func TestLabStepsThroughDeletion(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, smallTerminal, "--no-motion") // so that the graphs show each step's counts at once
	waitForText(pane, "► Step through a deletion")
	pane.PressAndAwait([][]string{
		{"Enter", "s step  y delete"},
		{"s", "[4 Step]", "0 of 9", "Next ═  Take 3 partitions", "PAUSED"},
	})

	peaks := stepUntil(pane, "orders was deleted")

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
	pane.Keys("1")
	waitForGraphsToMatch(pane, addr, "delete orders", ordersDeleted)
}

// stepUntil presses the right arrow at each pause, until the screen contains end. It returns the highest
// count that each state had at a pause.
func stepUntil(pane *clitest.Pane, end string) (peaks stateCounts) {
	pane.T.Helper()
	peaks = stateCounts{}
	previousSteps := ""
	waitForScreen(pane, end, func(screen string) bool {
		if clitest.AwaitsForecast(screen) {
			return false
		}

		// This part of the screen describes the last step and the next one.
		_, steps, _ := strings.Cut(screen, "Last ━")
		steps, _, _ = strings.Cut(steps, "Then")

		isFirstPause := previousSteps == ""
		hasNextStep := strings.Contains(screen, "PAUSED") && !strings.Contains(steps, "idle")
		if steps != previousSteps && (isFirstPause || hasNextStep) {
			for state, count := range clitest.GraphCounts(screen) {
				peaks[state] = max(peaks[state], count)
			}
			previousSteps = steps
			pane.Keys("Right")
		}
		return strings.Contains(screen, end)
	})
	return peaks
}

// The first screen offers an election, which the leader balancer must not run before the operator does.
func TestDefaultLabDisablesLeaderBalancer(t *testing.T) {
	t.Parallel()
	pane, _ := openLab(t, terminalSize{120, 36})
	waitForText(pane, "► Step through a deletion")

	pane.Keys("8", "/", "auto.leader", "Enter") // search the controller's settings

	waitForText(pane, "auto.leader.rebalance.enable  false")
}

// The preview of an unclean election must say what it costs, and the result must match the preview.
func TestLabRunsUncleanElection(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, smallTerminal)
	killAndWait := func(broker string, wantOnlineReplicas int) {
		killBroker(pane, broker)
		clitest.AwaitState(t, addr, "broker "+broker+" is gone", func(state *clitest.ClusterState) bool {
			return state.Counts.Replicas["OnlineReplica"] == wantOnlineReplicas
		})
		waitForCounts(pane, stateCounts{"OnlineReplica": wantOnlineReplicas})
	}

	// Take clicks-0 offline: broker 1 dies as the last member of its ISR, and broker 2 returns out of sync.
	killAndWait("2", 9)
	killAndWait("1", 4)
	startBroker(pane, "2")
	waitForCounts(pane, stateCounts{"OfflinePartition": 2, "OnlineReplica": 10})

	// Select clicks-0, and elect its leader.
	pane.Keys("2", "2")
	waitForText(pane, "clicks-0")
	pane.Keys("Home")
	pane.AnswerDialog("V", "Elect leaders", "3")
	waitForText(pane, "[3 unclean]", "none → 2", "clicks-0 will lose records")
	pane.Keys("y")

	clitest.AwaitState(t, addr, "that broker 2 leads clicks-0", func(state *clitest.ClusterState) bool {
		for i := range state.Partitions {
			if p := &state.Partitions[i]; p.Topic == "clicks" && p.Partition == 0 {
				return p.Leader != nil && *p.Leader == 2 && slices.Equal(p.ISR, []int32{2})
			}
		}
		return false
	})
	pane.Keys("1")
	waitForCounts(pane, stateCounts{"OfflinePartition": 1})
}

func TestLabShowsWritesOfAnotherClient(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, largeTerminal)
	client := labtest.Client(t, addr)
	withoutOrders := stateCounts{"OnlinePartition": 3, "OnlineReplica": 6}

	// Request a deletion.
	labtest.CreateMarker(t, client, "orders")
	waitForCounts(pane, withoutOrders, "9 of 9  deleted")

	// Force a failover.
	if err := client.Delete(model.ControllerPath, model.AnyVersion); err != nil {
		t.Fatal(err)
	}
	waitForCounts(pane, withoutOrders, "epoch 2")

	// The log lists the failover's steps. Scroll up slowly, so that no row is missed.
	pane.Keys("v")
	waitForScreen(pane, "the steps of the failover", func(screen string) bool {
		if strings.Contains(screen, "begin Reelect") {
			return true
		}
		pane.Keys("Up", "Up", "Up")
		return false
	})
}
