package state

import (
	"testing"
	"time"

	"kstate/model/znode"
)

// These tests check when a topic deletion counts as the controller's pending work. Each case changes
// a testTree (see fixture_test.go), which has the topics t and u on brokers 1 to 3. A case without
// want expects no task, because a known problem explains the delay.

var deleteT = TaskID{Kind: DeleteTopic, Topic: "t"}

func TestListBacklogRequestedDeletion(t *testing.T) {
	pending := &Task{TaskID: deleteT, readyAt: hourAgo, znodesLeft: 1}

	runListingTests(t, []listingTest{
		{
			name:  "nothing is in the way",
			setup: func(tree *testTree) { tree.markForDeletion("t") },
			want:  pending,
		},
		{
			name:  "topic is gone",
			setup: func(tree *testTree) { tree.markForDeletion("gone") },
			want:  &Task{TaskID: TaskID{Kind: DeleteTopic, Topic: "gone"}, readyAt: hourAgo, obsolete: true},
		},
		{
			name: "topic is gone just after a broker has returned",
			setup: func(tree *testTree) {
				tree.markForDeletion("gone")
				tree.writeTime = ago(time.Second)
				tree.registerBroker(3)
			},
			want: &Task{TaskID: TaskID{Kind: DeleteTopic, Topic: "gone"}, readyAt: ago(time.Second), obsolete: true},
		},
		{
			name: "broker returned after the request",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.writeTime = ago(time.Minute)
				tree.registerBroker(3)
			},
			want: &Task{TaskID: deleteT, readyAt: ago(time.Minute), znodesLeft: 1},
		},
		{
			name: "broker is down",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.killBroker(3)
			},
		},
		{
			name: "deletion is disabled",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.disableTopicDeletion()
			},
		},
		{
			name: "marker has children",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.put(znode.DeleteTopicPath("t")+"/x", "")
			},
		},
		{
			name: "another broker advertises localhost",
			setup: func(tree *testTree) {
				tree.registerBrokerOnHost(3, "localhost")
				tree.markForDeletion("t")
			},
		},
		{
			name: "controller's own broker advertises localhost",
			setup: func(tree *testTree) {
				tree.registerBrokerOnHost(1, "localhost")
				tree.setLeaderAndISR("t", 1, "1,2,3")
				tree.markForDeletion("t")
			},
			want: pending,
		},
		{
			name: "controller may not remove the marker",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.denyWrite(znode.DeleteTopicsPath)
			},
		},
		{
			name: "assignment is unparsable",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.put(znode.TopicPath("t"), "{")
			},
		},
		{
			name: "broker is shutting down",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.queryBrokers()
				tree.answer(2).Offline = map[string][]int32{"u": {0}}
			},
		},
		{
			name: "log directory has failed",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.queryBrokers()
				tree.answer(2).Dirs[0].Failed = true
			},
		},
		{
			name: "silent broker does not keep the controller from beginning",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.queryBrokers()
				tree.answer(2).Contact = Silent
			},
			want: pending,
		},
	})
}

// Once the controller has begun a deletion, the task records which brokers still have their logs.
func TestListBacklogBegunDeletion(t *testing.T) {
	// begun completes a task with the fields that all cases share.
	begun := func(task Task) *Task {
		task.TaskID = deleteT
		task.readyAt = hourAgo
		task.advancedAt = hourAgo
		task.znodesLeft = 1
		return &task
	}

	runListingTests(t, []listingTest{
		{
			name:  "brokers were not queried",
			setup: func(tree *testTree) { tree.beginDeletion("t") },
			want:  begun(Task{AwaitsBrokers: true}),
		},
		{
			name: "broker is silent",
			setup: func(tree *testTree) {
				tree.beginDeletion("t")
				tree.queryBrokers()
				tree.answer(2).Contact = Silent
			},
		},
		{
			name: "one log is left",
			setup: func(tree *testTree) {
				tree.beginDeletion("t")
				tree.queryBrokers()
				tree.reportLog("t", 2)
			},
			want: begun(Task{AwaitsBrokers: true, partlyDeleted: true, Undeleted: []int32{2}}),
		},
		{
			name: "all logs are left",
			setup: func(tree *testTree) {
				tree.beginDeletion("t")
				tree.queryBrokers()
				tree.reportLog("t", 1, 2, 3)
			},
			want: begun(Task{AwaitsBrokers: true, Undeleted: []int32{1, 2, 3}}),
		},
		{
			name: "no log is left",
			setup: func(tree *testTree) {
				tree.beginDeletion("t")
				tree.queryBrokers()
			},
			want: begun(Task{partlyDeleted: true}),
		},
		{
			name: "broker has not listed its logs",
			setup: func(tree *testTree) {
				tree.beginDeletion("t")
				tree.queryBrokers()
				tree.answer(2).Gaps = []Gap{{About: AboutLogs, Why: "not authorized"}}
			},
			want: begun(Task{AwaitsBrokers: true, partlyDeleted: true}),
		},
		{
			name: "broker has restarted since it listed its log",
			setup: func(tree *testTree) {
				tree.beginDeletion("t")
				tree.queryBrokers()
				tree.reportLog("t", 2)
				tree.registerBroker(2)
			},
			want: begun(Task{AwaitsBrokers: true, partlyDeleted: true}),
		},
		{
			name: "responses predate the deletion",
			setup: func(tree *testTree) {
				tree.beginDeletion("t")
				tree.queryBrokers()
				tree.reportLog("t", 2)
				tree.Brokers.At = ago(2 * time.Hour)
			},
			want: begun(Task{AwaitsBrokers: true}),
		},
	})
}

func TestDeletionWaitsForBrokerThatKeepsItsLog(t *testing.T) {
	tree := newTestTree()
	tree.beginDeletion("t")
	tree.queryBrokers()
	tree.reportLog("t", 2)

	checkEqual(t, "DeletionWaitsFor", tree.cluster().DeletionWaitsFor("t"), []int32{2})
}

func TestDeletionWaitsForBrokerWithFailedLogDirectory(t *testing.T) {
	tree := newTestTree()
	tree.markForDeletion("t")
	tree.queryBrokers()
	tree.answer(3).Dirs[0].Failed = true

	checkEqual(t, "DeletionWaitsFor", tree.cluster().DeletionWaitsFor("t"), []int32{3})
}
