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
	"kstate/model/znode"
)

// These tests operate kstate lab by its keys, in a tmux pane, and check that the screen agrees with the lab's
// ZooKeeper. The lab starts with brokers 1 to 3, and with 6 partitions and 15 replicas:
//
//	orders  3 partitions of 3 replicas
//	clicks  2 partitions of 2 replicas
//	visits  1 partition of 2 replicas; it allows unclean elections
//
// online(6, 15) is the condition that this many partitions and replicas are online. press(pane, keys...)
// types keys, and its waitFor waits for texts on the screen.

// Each action builds on the earlier ones. After it, checkAfter waits until ZooKeeper meets a condition and
// the graphs agree with ZooKeeper.
func TestLabGraphsMatchZooKeeperAfterEachAction(t *testing.T) {
	t.Parallel()
	for _, size := range testSizes() {
		t.Run(size.String(), func(t *testing.T) {
			pane, addr := openLab(t, size)
			checkAfter := func(action string, isDone clusterCondition) {
				t.Helper()
				waitForGraphsToMatch(pane, addr, action, isDone)
				checkScreenIsIntact(pane, size)
			}
			checkAfter("start", online(6, 15))

			killBroker(pane, "3")
			checkAfter("kill broker 3", online(6, 11)) // it has 4 replicas

			startBroker(pane, "3")
			checkAfter("start broker 3", allOf(online(6, 15), isrSize(model.TP("orders", 2), 3)))

			const partitions, replicationFactor = 4, 2
			createTopicInLab(pane, "fresh", partitions, replicationFactor)
			checkAfter("create 4 partitions of 2 replicas", online(10, 23))

			growTopic(pane, "fresh", 6)
			checkAfter("grow from 4 to 6 partitions", online(12, 27))

			press(pane, "V").waitFor("Elect leaders", "preferred]", "will change")
			press(pane, "y").waitFor("1 leader changed: broker 3 now leads orders-2")
			pane.LeaveDialogs()
			checkAfter("elect preferred leaders", online(12, 27))

			reassignPartition(pane, "visits-0", "1,2,3")
			checkAfter("add a replica to visits-0", allOf(online(12, 28), isrSize(model.TP("visits", 0), 3)))

			shutDownBroker(pane, "2")
			checkAfter("shut down broker 2", allOf(isrSize(model.TP("visits", 0), 2), onlineDespiteOfflineReplicas(12)))

			resetLab(pane)
			checkAfter("reset the lab", allOf(online(6, 15), brokerCount(3)))
		})
	}
}

func allOf(conditions ...clusterCondition) clusterCondition {
	return func(state *clitest.ClusterState) bool {
		for _, holds := range conditions {
			if !holds(state) {
				return false
			}
		}
		return true
	}
}

func isrSize(tp model.TopicPartition, want int) clusterCondition {
	return func(state *clitest.ClusterState) bool { return len(isrOf(state, tp.Topic, tp.Partition)) == want }
}

func brokerCount(want int) clusterCondition {
	return func(state *clitest.ClusterState) bool { return len(state.Brokers) == want }
}

func onlineDespiteOfflineReplicas(partitions int) clusterCondition {
	return func(state *clitest.ClusterState) bool {
		counts := countsOf(state)
		return counts["OnlinePartition"] == partitions && counts["OfflineReplica"] > 0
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
			deleteTopic(pane, "orders")
			pane.Keys(homeView)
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

			// The deletion queue says why it is stuck.
			openDeletionQueue(pane)
			waitForText(pane, "6 of 9", "waiting for broker 3", "topicsIneligibleForDeletion")

			inspectDeletedPartition(pane)

			// The deletion finishes when the broker returns.
			pane.Keys(homeView)
			startBroker(pane, "3")
			waitForGraphsToMatch(pane, addr, "delete orders", ordersDeleted)
		})
	}
}

// inspectDeletedPartition opens orders-0 in the inspector, which puts a ≠ next to an in-memory state that a
// znode contradicts. None does here.
func inspectDeletedPartition(pane *clitest.Pane) {
	press(pane, topicsView).waitFor("TOPIC")
	press(pane, "Home", "Down", "Right").waitFor("orders-0") // expand the second topic, orders
	pane.Keys("Enter")                                       // inspect orders-0

	showsPartition := clitest.ContainsAll("[6 Inspect]", "Partition orders-0", "NonExistent", "ZooKeeper")
	waitForScreen(pane, "orders-0 without a ≠", func(screen string) bool {
		return showsPartition(screen) && !strings.Contains(screen, "≠")
	})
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

// The first screen offers an election, which the leader balancer must not run before the operator does.
func TestDefaultLabDisablesLeaderBalancer(t *testing.T) {
	t.Parallel()
	pane, _ := openLab(t, terminalSize{width: 120, height: 36})
	waitForText(pane, "► Step through a deletion")

	const inspectController, search = "8", "/"
	pane.Keys(inspectController, search, "auto.leader", "Enter")

	waitForText(pane, "auto.leader.rebalance.enable  false")
}

// The preview of an unclean election must say what it costs, and the result must match the preview.
func TestLabRunsUncleanElection(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, smallTerminal)

	// Take clicks-0 offline: broker 1 dies as the last member of its ISR, and broker 2 returns out of sync.
	killBroker(pane, "2")
	waitForOnlineReplicas(pane, addr, 9) // those of brokers 1 and 3
	killBroker(pane, "1")
	waitForOnlineReplicas(pane, addr, 4) // those of broker 3
	startBroker(pane, "2")
	waitForCounts(pane, stateCounts{"OfflinePartition": 2, "OnlineReplica": 10})

	// Select clicks-0, and elect its leader.
	const uncleanTab = "3"
	openPartitionList(pane)
	waitForText(pane, "clicks-0")
	pane.Keys("Home") // the first row
	press(pane, "V").waitFor("Elect leaders")
	press(pane, uncleanTab).waitFor("[3 unclean]", "none → 2", "clicks-0 will lose records")
	press(pane, "y").waitFor("Are you sure?")
	pane.Keys("y")

	clitest.AwaitState(t, addr, "that broker 2 leads clicks-0", broker2AloneLeadsClicks0)
	pane.Keys(homeView)
	waitForCounts(pane, stateCounts{"OfflinePartition": 1})
}

// broker2AloneLeadsClicks0 reports whether broker 2 is the leader of clicks-0, and its only ISR member.
func broker2AloneLeadsClicks0(state *clitest.ClusterState) bool {
	for i := range state.Partitions {
		p := &state.Partitions[i]
		if p.Topic == "clicks" && p.Partition == 0 {
			ledByBroker2 := p.Leader != nil && *p.Leader == 2
			return ledByBroker2 && slices.Equal(p.ISR, []int32{2})
		}
	}
	return false
}

// waitForOnlineReplicas waits until ZooKeeper, and then the screen, show this many online replicas.
func waitForOnlineReplicas(pane *clitest.Pane, addr string, want int) {
	pane.T.Helper()
	clitest.AwaitState(pane.T, addr, fmt.Sprint(want, " online replicas"), func(state *clitest.ClusterState) bool {
		return state.Counts.Replicas["OnlineReplica"] == want
	})
	waitForCounts(pane, stateCounts{"OnlineReplica": want})
}

func TestLabShowsWritesOfAnotherClient(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, largeTerminal)
	client := labtest.Client(t, addr)
	withoutOrders := stateCounts{"OnlinePartition": 3, "OnlineReplica": 6}

	// Request a deletion.
	labtest.CreateMarker(t, client, "orders")
	waitForCounts(pane, withoutOrders, "9/9  deleted")

	// Force a failover.
	if err := client.Delete(znode.ControllerPath, model.AnyVersion); err != nil {
		t.Fatal(err)
	}
	waitForCounts(pane, withoutOrders, "epoch 2")

	// The log lists the failover's steps.
	const showAllLogEntries = "v"
	pane.Keys(showAllLogEntries)
	scrollUpTo(pane, "begin Reelect")
}
