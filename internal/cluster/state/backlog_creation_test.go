package state

import (
	"testing"
	"time"

	"kstate/model/znode"
)

// These tests check when a partition without a state znode counts as the controller's pending work.
// They change a testTree (see fixture_test.go), which has the topics t and u on brokers 1 to 3.
// The topic v is new. A test's writes are dated hourAgo, unless it sets writeTime.

var (
	createT = TaskID{Kind: CreateTopic, Topic: "t"}
	createV = TaskID{Kind: CreateTopic, Topic: "v"}
)

// A case without want expects no task. A task's readyAt is the time from which the controller could
// have done it. Two flags say that a delay may not be the controller's fault:
//
//   - momentary: the znodes are normal only for a moment. If they last, somebody has probably removed
//     a znode by hand.
//   - mayBeRecreated: the controller may be ignoring the topic because it remembers an earlier one of
//     the same name.
func TestListBacklogCreation(t *testing.T) {
	// An hour after the creation, the controller elects a leader for another topic.
	controllerMovesOn := func(tree *testTree) {
		tree.writeTime = ago(time.Minute)
		tree.setLeaderAndISR("u", 2, "1,2,3")
	}

	runListingTests(t, []listingTest{
		{
			name:  "new topic",
			setup: func(tree *testTree) { tree.assign("v", `"0":[1,2]`) },
			want:  &Task{TaskID: createV, readyAt: hourAgo},
		},
		{
			name:  "new topic without a live broker",
			setup: func(tree *testTree) { tree.assign("v", `"0":[4]`) },
		},
		{
			// A client writes a topic's config just before the topic.
			name:  "config without a topic",
			setup: func(tree *testTree) { tree.put(znode.TopicConfigPath("v"), `{"version":1,"config":{}}`) },
			want:  &Task{TaskID: createV, readyAt: hourAgo, momentary: true},
		},
		{
			name: "controller has passed over a new topic",
			setup: func(tree *testTree) {
				tree.assign("v", `"0":[1,2]`)
				controllerMovesOn(tree)
			},
			want: &Task{TaskID: createV, readyAt: hourAgo, mayBeRecreated: true},
		},
		{
			name:  "added partition",
			setup: func(tree *testTree) { tree.assign("t", `"0":[1,2,3],"1":[1,2]`) },
			want:  &Task{TaskID: createT, readyAt: hourAgo},
		},
		{
			// The topic is an old one, so it was not recreated.
			name: "controller has passed over an added partition",
			setup: func(tree *testTree) {
				tree.assign("t", `"0":[1,2,3],"1":[1,2]`)
				controllerMovesOn(tree)
			},
			want: &Task{TaskID: createT, readyAt: hourAgo},
		},
		{
			name: "controller may not write the new topic",
			setup: func(tree *testTree) {
				tree.assign("v", `"0":[1,2]`)
				tree.denyWrite(znode.TopicPath("v"))
			},
		},
		{
			// Brokers create a log only after the state is written, so there was one.
			name: "broker already has the log",
			setup: func(tree *testTree) {
				tree.assign("v", `"0":[1,2]`)
				tree.queryBrokers()
				tree.reportLog("v", 1)
			},
			want: &Task{TaskID: createV, readyAt: hourAgo, momentary: true},
		},
		{
			name: "topic has lost a znode, but no broker has the log",
			setup: func(tree *testTree) {
				tree.assign("v", `"0":[1,2]`)
				tree.recordRemovalBelow("v")
				tree.queryBrokers()
			},
			want: &Task{TaskID: createV, readyAt: hourAgo},
		},
		{
			name:  "state is unreadable",
			setup: func(tree *testTree) { tree.denyRead(t0StatePath) },
		},
		{
			name: "state was removed",
			setup: func(tree *testTree) {
				tree.assign("t", `"0":[1,2,3]`)
				tree.Znodes.Remove(t0StatePath)
				tree.recordRemovalBelow("t")
			},
			want: &Task{TaskID: createT, readyAt: hourAgo, momentary: true},
		},
	})
}

// recordRemovalBelow makes the snapshot show that a znode below the topic's was once deleted.
func (tree *testTree) recordRemovalBelow(topic string) { tree.Pruned[topic] = true }

func TestCreationWaitRestartsAtTopicsFirstZnode(t *testing.T) {
	tree := newTestTree()
	tree.writeTime = ago(time.Hour)
	tree.assign("v", `"0":[1,2]`)
	tree.writeTime = ago(time.Minute)
	tree.put(znode.TopicPartitionsPath("v"), "")

	checkEqual(t, "Waited", tree.cluster().Backlog().Task(createV).Waited, time.Minute)
}

func TestCreationWaitIgnoresWritesToOlderPartitions(t *testing.T) {
	tree := newTestTree()
	tree.writeTime = ago(time.Hour)
	tree.assign("t", `"0":[1,2,3],"1":[1,2]`)
	tree.writeTime = ago(10 * time.Minute)
	tree.setLeaderAndISR("t", 1, "1,2")

	checkEqual(t, "Waited", tree.cluster().Backlog().Task(createT).Waited, time.Hour)
}

// A controller that remembers an earlier topic ignores the new one, so it must not be blamed for that.
// The hour-old creation is NotPending while that may be the cause, and otherwise Stuck.
func TestCreationOfRecreatedTopicMayBeIgnored(t *testing.T) {
	tests := []struct {
		name  string
		setup treeChange // runs after t has been recreated
		want  TaskStatus
	}{
		{
			name: "nothing else is known",
			want: NotPending,
		},
		{
			name:  "no broker has an old log",
			setup: func(tree *testTree) { tree.queryBrokers() },
			want:  Stuck,
		},
		{
			name:  "controller has begun the creation",
			setup: func(tree *testTree) { tree.put(znode.TopicPartitionsPath("t"), "") },
			want:  Stuck,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterAfter(func(tree *testTree) { tree.recreateTopic("t") }, tt.setup)

			backlog := backlogKnowingEarlierTopic(s, "t")

			checkEqual(t, "status", backlog.Status(createT), tt.want)
		})
	}
}

// backlogKnowingEarlierTopic tells s that kstate saw an earlier topic of the given name, and works out
// the backlog anew.
func backlogKnowingEarlierTopic(s *Cluster, topic string) Backlog {
	const oldestCzxid = 1
	s.NoteEnded(Incarnation{Topic: topic, Czxid: oldestCzxid})
	return s.listBacklog().withStatuses(&s.timing)
}
