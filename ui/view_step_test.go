package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/frame"
)

// These tests check how the Step view shows topic deletions. Its rows "Last ━" and "Next ═" describe the
// controller's last and next step. view_step_blocked_test.go follows one deletion step by step.

// frameWithTwoBlockedDeletions shows broker 3 blocking the deletions of clicks (4 replicas) and orders (9 replicas).
// The topic audit is offline, which puts it first in Topics.
func frameWithTwoBlockedDeletions(t *testing.T) *frame.Frame {
	cluster := newSimCluster()
	t.Cleanup(func() { cluster.engine.Close() })
	cluster.killBroker(3).frameWhenIdle()
	cluster.deleteTopic("clicks").frameWhenIdle()
	return cluster.deleteTopic("orders").frameWhenIdle()
}

// Rows of the Step view's grid, which has a column for each broker. A dot means that the broker has no replica.
const (
	gridRowOfClicks0 = "clicks-0      ✓ deleted          ·                  ✗ waiting"
	gridRowOfAudit0  = "audit-0       ✗ down"
)

// wholeClusterGraphTitle is followed by spaces, where the graph of one topic says "Replicas in orders".
const wholeClusterGraphTitle = "Replicas   "

// topicChoiceCases are ways to choose a topic in frameWithTwoBlockedDeletions, and what the screen then shows.
var topicChoiceCases = []struct {
	name string
	keys keystrokes
	want []string
}{
	{
		name: "newest deletion by default",
		keys: keystrokes{toPage("Step")},
		want: []string{"► orders", "Replicas in orders", "orders is waiting for broker 3 (f to start it)"},
	},
	{
		name: "select another row of the queue",
		keys: keystrokes{toPage("Queue"), "up"},
		want: []string{
			"► clicks  ▰▰▰▰▰▱▱▱▱▱ 2 of 4",
			"in topicsToBeDeleted, topicsWithDeletionStarted, topicsIneligibleForDeletion",
			"fix: start broker 3",
		},
	},
	{
		name: "graphs follow the selected row",
		keys: keystrokes{toPage("Queue"), "up", toPage("Step")},
		want: []string{"Replicas in clicks", gridRowOfClicks0},
	},
	{
		name: "J follows the next deletion",
		keys: keystrokes{toPage("Step"), keyFollowTopic},
		want: []string{"Replicas in clicks"},
	},
	{
		name: "esc shows the whole cluster",
		keys: keystrokes{toPage("Step"), "esc"},
		want: []string{wholeClusterGraphTitle},
	},
	{
		name: "J in Topics follows the selected topic",
		keys: keystrokes{toPage("Topics"), keyFollowTopic},
		want: []string{"[4 Step]", "Replicas in audit", gridRowOfAudit0},
	},
}

func TestStepViewFollowsChosenTopic(t *testing.T) {
	f := frameWithTwoBlockedDeletions(t)
	for _, tt := range topicChoiceCases {
		t.Run(tt.name, func(t *testing.T) {
			text := newScreen(f, 80, 36).perform(tt.keys...).text()

			checkContains(t, "Step", text, tt.want...)
		})
	}
}

// Both the heading and the queue can show a deletion's progress, such as "6 of 9".
func TestProgressOfDeletionIsNotShownTwice(t *testing.T) {
	f := frameWithTwoBlockedDeletions(t)
	for _, tt := range topicChoiceCases {
		t.Run(tt.name, func(t *testing.T) {
			text := newScreen(f, 80, 24).perform(tt.keys...).text()

			const progressOfOrders = " of 9"
			if got := strings.Count(text, progressOfOrders); got > 1 {
				t.Errorf("got %d rows with the progress of orders, want at most 1:\n%s", got, text)
			}
		})
	}
}

// A forecast keeps only its first transitions, but the sentence must count all of them.
func TestNextStepCountsAllReplicasOfLargeBatch(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.createTopic("logs", slices.Repeat([][]int32{{1, 2, 3}}, 600)...)
	cluster.frameWhenIdle()

	// The replicas go offline broker by broker. Look at the screen before each broker's first one.
	var screens []string
	cluster.deleteTopic("logs").forEachTransition(func() {
		move, ok := cluster.engine.At().(*model.MoveReplica)
		if ok && move.To == model.OfflineReplica && move.Partition == 0 {
			screens = append(screens, newStepViewScreen(cluster.frame(), 120, 36).text())
		}
	})

	want := []string{
		"Next ═  Take 1800 replicas on brokers 1, 2 and 3 offline (already written to ZooKeeper",
		"Next ═  Take 1200 replicas on brokers 2 and 3 offline (already written to ZooKeeper",
		"Next ═  Take 600 replicas on broker 3 offline (already written to ZooKeeper",
	}
	if len(screens) != len(want) {
		t.Fatalf("got %d screens, want one for each of %d brokers", len(screens), len(want))
	}
	for i := range want {
		checkContains(t, "the next step", screens[i], want[i])
	}
}

// When the controller deletes two topics at once, a sentence counts only the replicas of the topic
// that the view follows. A step for the other topic names it.
func TestNarrationKeepsTwoDeletionsApart(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "two", "brokers 1\ntopic clicks 2x1\ntopic orders 3x1\nstart:\n wait idle\n")
	o.pauseInStepView()
	o.deleteTopicInLab("clicks")
	o.waitForText("clicks marked")
	o.deleteTopicInLab("orders")
	o.waitForText("orders marked")
	o.waitForText("Next ═  Handle")

	o.pressKeys(keyStep)
	o.waitForText("Next ═  Take 3 partitions offline")
	o.pressKeys(keyStep)
	o.waitForText("Last ━  Took 3 partitions offline")

	o.pressKeys(keyStep)
	o.waitForText("Next ═  Take 3 replicas on broker 1 offline")
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Ask broker 1 to delete 3 replicas")
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Record that broker 1 deleted 3 replicas")

	// Then the controller does something for clicks alone, while the view still follows orders.
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Remove 2 replicas in clicks from memory")
}
