package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests check when an offline partition counts as the controller's pending work. They change
// a testTree (see fixture_test.go), which has the topics t and u on brokers 1 to 3. Its killLeader
// leaves t-0 with the dead broker 3 as leader. A case without want expects no task.

func TestListBacklogOfflinePartition(t *testing.T) {
	runListingTests(t, []listingTest{
		{
			name:  "leader is dead",
			setup: func(tree *testTree) { tree.killLeader() },
			want:  &Task{TaskID: TaskID{Kind: ReplaceBroker, Broker: 3}},
		},
		{
			name: "topic may be marked for deletion",
			setup: func(tree *testTree) {
				tree.killLeader()
				tree.denyRead(znode.DeleteTopicsPath)
			},
		},
		{
			name: "controller may not write the state",
			setup: func(tree *testTree) {
				tree.killLeader()
				tree.denyWrite(t0StatePath)
			},
		},
		{
			name: "state has a newer controller epoch",
			setup: func(tree *testTree) {
				tree.killLeader()
				tree.put(t0StatePath, `{"controller_epoch":9,"leader":3,"version":1,"leader_epoch":0,"isr":[3,1]}`)
			},
		},
		{
			name: "dead leader is alone in the ISR",
			setup: func(tree *testTree) {
				tree.killLeader()
				tree.setLeaderAndISR("t", 3, "3")
			},
		},
		{
			name: "invalid config of another topic fails all elections",
			setup: func(tree *testTree) {
				tree.killLeader()
				tree.setLeaderAndISR("u", 3, "3")
				tree.put(znode.TopicConfigPath("u"),
					`{"version":1,"config":{"unclean.leader.election.enable":"perhaps"}}`)
			},
		},
		{
			name: "last in-sync replica has returned",
			setup: func(tree *testTree) {
				tree.setLeaderAndISR("t", model.NoLeader, "3")
				tree.registerBroker(3)
			},
			want: &Task{
				TaskID:     TaskID{Kind: ElectLeader, Topic: "t"},
				Leaderless: []model.TopicPartition{t0},
				readyAt:    hourAgo,
				momentary:  true,
				inherited:  true,
			},
		},
	})
}

func TestDeadLeaderOfSeveralTopicsIsOneTask(t *testing.T) {
	tree := newTestTree()
	tree.setLeaderAndISR("t", 3, "3,1")
	tree.setLeaderAndISR("u", 3, "3,1")
	tree.killBroker(3)

	checkEqual(t, "number of tasks", len(tree.cluster().Backlog().tasks), 1)
}
