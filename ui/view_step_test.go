package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests check how the Step view (the key 4) shows topic deletions. Its rows "Last ━" and "Next ═"
// describe the controller's last and next step, and the same lines mark those edges in the state graphs.
//
// D deletes a topic, and the arrows step.

func TestBlockedDeletionIsNarratedForwardsAndBackwards(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "told", deadBrokerScenario)
	o.pauseInStepView()
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
	o.waitForText("Next ═  Handle event")

	// Each of these matches the screen after one step, from top to bottom: the progress, the counts on
	// the graphs' edges and boxes, the replicas by broker, and the two sentences.
	screens := []string{
		`Last ━  Queued orders for deletion.\n Next ═  Take 3 partitions offline.\n Effect +In-memory change only`,
		`━ 3 ►.Offline 3 ●●● .*═ 3 ═.*Took 3 partitions offline.\n Next ═  Remove 3 partitions.`,
		`✓ partitions gone.*Removed 3 partitions.\n Next ═  Mark 3 replicas on broker 3 ineligible`,
		`═ 6 ►.*3 ✗✗✗.*Next ═  Take 6 replicas on brokers 1 and 2 offline.`,
		`━ 6 ►.*═ 6 ═.*▾ stopped +▾ stopped +✗ waiting.*Next ═  Ask brokers 1 and 2 to delete 6 replicas.`,
		`Asked brokers 1 and 2 to delete 6 replicas.\n Next ═  Record that broker \d deleted 3 replicas.`,
		`3 of 9.*Broker \d deleted 3 replicas.\n Next ═  Record that`,
		`6 of 9.*Next ═  Move 3 replicas on broker 3 to Offline for a retry.`,
	}
	for _, pattern := range screens {
		o.pressKeys("right")
		o.waitForMatch(pattern)
	}

	// After one more step, the deletion is blocked, and another arrow only says so.
	o.pressKeys("right")
	o.waitForMatch("6 of 9 +waiting for broker 3 +.*1 retry +fix: start broker 3" +
		`.*Now +orders is waiting for broker 3 \(f to start it\)`)
	o.pressKeys("right")
	o.waitForMatch(`PAUSED  orders is waiting for broker 3 \(f to start it`)

	// The way back shows the same screens.
	for _, pattern := range slices.Backward(screens) {
		o.pressKeys("left")
		o.waitForMatch(pattern + ".* PAST ")
	}
	o.pressKeys("right")
	o.waitForText("Next ═  Remove 3 partitions")

	// u changes the step size: to one transition, and then around to a phase again.
	o.pressKeys("u")
	o.waitForMatch(`Last ━  Took orders-2 offline.\n Next ═  Remove orders-0.*\[transition\]`)
	o.pressKeys("right")
	o.waitForMatch(`Removed orders-0.\n Next ═  Remove orders-1.`)
	o.pressKeys("u", "u", "u")
	o.waitForMatch(`Removed orders-0.\n Next ═  Remove 2 partitions.*step size: phase`)

	// Return to the present, resume the controller, and apply the fix.
	o.pressKeys(".")
	o.waitForText("PAUSED")
	o.pressSpace()
	o.waitForText("RUNNING")
	o.waitForText("f to start it")
	o.pressKeys("f", "y")
	o.waitForMatch("9 of 9 +deleted +2 retries.*orders was deleted")
}

func TestStepViewFollowsChosenTopic(t *testing.T) {
	// Broker 3 blocks the deletions of clicks (4 replicas) and orders (9 replicas).
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(3).frameWhenIdle()
	cluster.deleteTopic("clicks").frameWhenIdle()
	f := cluster.deleteTopic("orders").frameWhenIdle()

	tests := []struct {
		name string
		keys []string // a second 4 moves to the deletion queue, and a third one back
		want []string
	}{
		{
			name: "newest deletion by default",
			keys: []string{"4"},
			want: []string{"► orders", "Replicas in orders", "orders is waiting for broker 3 (f to start it)"},
		},
		{
			name: "select another row of the queue",
			keys: []string{"4", "4", "up"},
			want: []string{
				"► clicks  2 of 4  waiting for broker 3",
				"in topicsToBeDeleted, topicsWithDeletionStarted, topicsIneligibleForDeletion",
				"fix: start broker 3",
			},
		},
		{
			name: "graphs follow the selected row",
			keys: []string{"4", "4", "up", "4"},
			want: []string{"Replicas in clicks", "clicks-0      ✓ deleted          ·                  ✗ waiting"},
		},
		{
			name: "J follows the next deletion",
			keys: []string{"4", "J"},
			want: []string{"Replicas in clicks"},
		},
		{
			name: "esc shows the whole cluster",
			keys: []string{"4", "esc"},
			want: []string{"Replicas   "},
		},
		{
			name: "J in Topics follows the selected topic",
			keys: []string{"2", "J"},
			want: []string{"[4 Step]", "Replicas in audit", "audit-0       ✗ down"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := newScreen(f, 80, 24).pressKeys(tt.keys...).text()

			checkContains(t, "Step", text, tt.want...)
			if got := strings.Count(text, " of 9"); got > 1 {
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
			screens = append(screens, newScreen(cluster.frame(), 120, 36).pressKeys("4").text())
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
	o.pressKeys("D").typeText("clicks").pressKeys("enter", "y")
	o.waitForText("clicks marked")
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
	o.waitForText("orders marked")
	o.waitForText("Next ═  Handle")

	o.pressKeys("right")
	o.waitForText("Next ═  Take 3 partitions offline")
	o.pressKeys("right")
	o.waitForText("Last ━  Took 3 partitions offline")
	o.pressKeys("right", "right", "right", "right")
	o.waitForText("Next ═  Remove 2 replicas in clicks from memory")
}

func TestLongTopicNameLeavesRoomForWhatHappened(t *testing.T) {
	t.Parallel()
	const longName = "payments-very-long-topic-name-for-eu-central-production-v2"
	o, _ := startScenario(t, "long", strings.Replace(deadBrokerScenario, "orders", longName, 1))

	// The log wraps the sentence, and the Step view shortens the name.
	o.pressKeys("5")
	o.waitForMatch(`now leads\s+\S+production-v2-2,\s+3\s+replicas\s+went\s+offline`)
	o.pauseInStepView()
	o.pressKeys("u")
	o.waitForMatch(`Took replica \S*…\S*v2-2 on broker 3 offline`)

	// o still finds the name on the screen.
	o.pressKeys("2", "o")
	o.waitForMatch("Go to a name.*payments")
	o.pressKeys("enter")

	// The title of an explanation (w) keeps the partition's number. The order of the rows depends on
	// whether the findings have arrived, so a filter chooses one.
	o.openPage("Partitions").pressKeys("/").typeText("v2-0").pressKeys("enter", "w")
	o.waitForMatch(`Why[^\n]*v2-0`)
}
