package state

import (
	"fmt"
	"testing"
	"time"

	"kstate/model/znode"
)

// These tests check what counts as evidence that the controller is working or has stopped. Most use
// a testTree (see fixture_test.go), whose writes are an hour old unless the test sets writeTime.

// servedSince compares a backlog with an earlier one. It reports whether the controller has served any
// task in between, and since when the oldest such task had been ready.
func TestServedSinceReturnsOldestKnownReadyTime(t *testing.T) {
	const unknown = 0
	earlier := &Backlog{tasks: []Task{{readyAt: 30}, {readyAt: 10}, {readyAt: 20}, {readyAt: unknown}}}
	var allDone Backlog

	oldestReady, _ := allDone.servedSince(earlier)

	checkEqual(t, "oldest ready time", oldestReady, 10)
}

// A momentary task stands for znodes that are normal only for a moment, such as a config without its
// topic. A client can end it by removing them, so its end doesn't show that the controller works.
func TestServedSinceIgnoresMomentaryTasks(t *testing.T) {
	withOrdinaryTask := &Backlog{tasks: []Task{{momentary: false}}}
	withMomentaryTask := &Backlog{tasks: []Task{{momentary: true}}}
	var allDone Backlog

	_, served := allDone.servedSince(withOrdinaryTask)
	checkEqual(t, "served after an ordinary task has ended", served, true)

	_, served = allDone.servedSince(withMomentaryTask)
	checkEqual(t, "served after a momentary task has ended", served, false)
}

// A deletion has waited for an hour. The only recent write is a leader's, as its notification shows.
func TestLeadersISRWriteIsNotControllerProgress(t *testing.T) {
	tree := newTestTree()
	tree.markForDeletion("t")

	tree.writeTime = ago(time.Second)
	tree.setLeaderAndISR("u", 1, "1,2")
	tree.notifyISRChange("u")

	checkEqual(t, "ControllerStopped", tree.cluster().Backlog().ControllerStopped(), true)
}

// Without timestamps, the amount of waiting work is the only sign of a stopped controller. With
// them, recent work must not count against it, however much there is.
func TestPiledUpWorkBlamesControllerOnlyWithoutTimestamps(t *testing.T) {
	tests := []struct {
		name        string
		setup       treeChange
		wantStopped bool // without timestamps
	}{
		{
			name: "many notifications",
			setup: func(tree *testTree) {
				for n := range ManyNotifications {
					tree.put(fmt.Sprintf("%s/isr_change_%010d", znode.IsrChangeNotificationPath, n), "")
				}
			},
			wantStopped: true,
		},
		{
			name:  "deletion",
			setup: func(tree *testTree) { tree.markForDeletion("t") },
		},
		{
			name: "deletion and election",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.requestElection("u")
			},
			wantStopped: true,
		},
		{
			name: "deletion and unparsable election",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.put(znode.PreferredReplicaElectionPath, "{")
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.writeTime = ago(time.Second)
			tt.setup(tree)
			checkEqual(t, "stopped, with timestamps", tree.cluster().Backlog().ControllerStopped(), false)

			tree.Timing = Timing{}
			checkEqual(t, "stopped, without timestamps", tree.cluster().Backlog().ControllerStopped(), tt.wantStopped)
		})
	}
}

// A finished deletion leaves no timestamp, so it takes two snapshots to see the queue of deletions
// advance. Between them, u is deleted while t has waited for an hour. If u's request was much newer,
// the controller has passed over t.
func TestFinishedDeletionShowsThatQueueAdvances(t *testing.T) {
	deletionOfT := TaskID{Kind: DeleteTopic, Topic: "t"}

	tests := []struct {
		name         string
		uRequestedAt int64
		want         TaskStatus // of t's deletion
	}{
		{name: "request of the same age is done", uRequestedAt: ago(time.Hour), want: InProgress},
		{name: "much newer request is done", uRequestedAt: ago(2 * time.Minute), want: Overdue},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.markForDeletion("t")
			tree.writeTime = tt.uRequestedAt
			tree.markForDeletion("u")

			first := tree.Snapshot
			second := first.Fork()
			second.Znodes.Remove(znode.TopicPath("u"))
			second.Znodes.Remove(znode.DeleteTopicPath("u"))

			checkEqual(t, "status after two reads", backlogAfterTwoReads(first, second).Status(deletionOfT), tt.want)
			checkEqual(t, "status after watching", backlogAfterWatching(first, second).Status(deletionOfT), tt.want)
		})
	}
}

// backlogAfterTwoReads returns the backlog as a command sees it, which compares two separate reads.
func backlogAfterTwoReads(first, second *Snapshot) *Backlog {
	s := ClusterOf(second)
	s.CompareWith(ClusterOf(first).Backlog())
	return s.Backlog()
}

// backlogAfterWatching returns the backlog as the dashboard sees it, which keeps one cluster up to
// date. The znodes change from first to second within the last minute.
func backlogAfterWatching(first, second *Snapshot) *Backlog {
	s := ClusterOf(first)
	tickAt(s, ago(time.Minute))
	s.MoveTo(&first.Znodes, second)
	tickAt(s, testNow)
	return s.Backlog()
}
