package state

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// These tests check when a request for an election or a reassignment counts as the controller's
// pending work. Each case changes a testTree (see fixture_test.go), which has the topics t and u on
// brokers 1 to 3. A case without want expects no task, because the next step is not the controller's.

func TestListBacklogPreferredElection(t *testing.T) {
	runListingTests(t, []listingTest{
		{
			name:  "valid request",
			setup: func(tree *testTree) { tree.requestElection("t") },
			want:  &Task{TaskID: TaskID{Kind: HandleElection}, readyAt: hourAgo},
		},
		{
			name:  "unparsable request",
			setup: func(tree *testTree) { tree.put(znode.PreferredReplicaElectionPath, "{") },
		},
		{
			name: "entry without a topic",
			setup: func(tree *testTree) {
				tree.put(znode.PreferredReplicaElectionPath, `{"version":1,"partitions":[{"partition":0}]}`)
			},
		},
		{
			name: "partition never had a leader",
			setup: func(tree *testTree) {
				tree.assign("v", `"0":[4]`)
				tree.requestElection("v")
			},
		},
	})
}

func TestListBacklogReassignment(t *testing.T) {
	startReassignment := &Task{TaskID: TaskID{Kind: HandleMoves}, readyAt: hourAgo}

	runListingTests(t, []listingTest{
		{
			name:  "valid request",
			setup: func(tree *testTree) { tree.requestReassignment("t", "3,2,1") },
			want:  startReassignment,
		},
		{
			name:  "request repeats a broker",
			setup: func(tree *testTree) { tree.requestReassignment("t", "1,1") },
		},
		{
			name: "topic is gone",
			setup: func(tree *testTree) {
				tree.requestReassignment("gone", "1")

				// The controller rewrites the request when another entry is done. That doesn't make the task younger.
				tree.writeTime = ago(time.Second)
				tree.requestReassignment("gone", "1")
			},
			want: &Task{TaskID: TaskID{Kind: DropMoves, Topic: "gone"}, readyAt: hourAgo, obsolete: true},
		},
		{
			name: "request is for an earlier topic of the same name",
			setup: func(tree *testTree) {
				tree.requestReassignment("v", "3")
				tree.assign("v", `"0":[1]`)
				tree.setLeaderAndISR("v", 1, "1")
			},
			want: &Task{TaskID: TaskID{Kind: DropMoves, Topic: "v"}, readyAt: hourAgo, obsolete: true},
		},
		{
			name: "request is older than its topic, but is running",
			setup: func(tree *testTree) {
				tree.requestReassignment("v", "2")
				tree.put(znode.TopicPath("v"),
					`{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{"0":[2]},"removing_replicas":{"0":[1]}}`)
				tree.setLeaderAndISR("v", 1, "1")
			},
		},
		{
			name: "topic is unreadable",
			setup: func(tree *testTree) {
				tree.requestReassignment("t", "3,2,1")
				tree.denyRead(znode.TopicPath("t"))
			},
		},
		{
			name: "partition is offline",
			setup: func(tree *testTree) {
				tree.assign("t", `"0":[4]`)
				tree.setLeaderAndISR("t", model.NoLeader, "4")
				tree.requestReassignment("t", "1")
			},
		},
		{
			name: "target replica is out of sync",
			setup: func(tree *testTree) {
				tree.setLeaderAndISR("t", 1, "1,2")
				tree.requestReassignment("t", "3")
			},
			want: startReassignment,
		},
		{
			name:  "request changes nothing",
			setup: func(tree *testTree) { tree.requestReassignment("t", "1,2,3") },
			want:  startReassignment,
		},
		{
			name: "request changes nothing, and a replica is out of sync",
			setup: func(tree *testTree) {
				tree.setLeaderAndISR("t", 1, "1,2")
				tree.requestReassignment("t", "1,2,3")
			},
		},
		{
			name: "new replica is still catching up",
			setup: func(tree *testTree) {
				tree.beginAddingReplica3()
				tree.setLeaderAndISR("t", 1, "1,2")
				tree.requestReassignment("t", "1,2,3")
			},
		},
		{
			name:  "new replica has caught up",
			setup: func(tree *testTree) { tree.beginAddingReplica3() },
			want:  &Task{TaskID: TaskID{Kind: FinishMove, Topic: "t"}, readyAt: hourAgo},
		},
	})
}
