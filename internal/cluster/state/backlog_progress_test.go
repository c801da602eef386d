package state

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
)

// These tests check what counts as evidence that the controller is working or has stopped. Most use
// a testTree (see fixture_test.go), whose writes are an hour old unless the test sets writeTime.

func TestServedSinceReturnsOldestKnownReadyTime(t *testing.T) {
	const unknown = 0
	earlier := &Backlog{tasks: []Task{{readyAt: 30}, {readyAt: 10}, {readyAt: 20}, {readyAt: unknown}}}
	var later Backlog

	got, _ := later.servedSince(earlier)

	checkEqual(t, "oldest ready time", got, 10)
}

// A client can end a momentary task, for example by removing the topic config that it has written.
// So the end of such a task doesn't show that the controller works.
func TestServedSinceIgnoresMomentaryTasks(t *testing.T) {
	var later Backlog

	_, served := later.servedSince(&Backlog{tasks: []Task{{momentary: false}}})
	checkEqual(t, "served after an ordinary task has ended", served, true)

	_, served = later.servedSince(&Backlog{tasks: []Task{{momentary: true}}})
	checkEqual(t, "served after a momentary task has ended", served, false)
}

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
					tree.put(fmt.Sprintf("%s/isr_change_%010d", model.IsrChangeNotificationPath, n), "")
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
				tree.put(model.PreferredReplicaElectionPath, "{")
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
// advance. Between them, u is deleted while t has waited for an hour.
func TestFinishedDeletionShowsThatQueueAdvances(t *testing.T) {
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
			second.Znodes.Remove(model.TopicPath("u"))
			second.Znodes.Remove(model.DeleteTopicPath("u"))

			// A command reads the cluster twice and compares the backlogs.
			reread := ClusterOf(second)
			reread.CompareWith(ClusterOf(first).Backlog())
			checkEqual(t, "status after CompareWith", reread.Backlog().Status(deleteT), tt.want)

			// The dashboard keeps one cluster up to date.
			const supervised = false
			watched := ClusterOf(first)
			watched.Tick(ago(time.Minute), DefaultTimeouts, supervised)
			watched.MoveTo(&first.Znodes, second)
			watched.Tick(testNow, DefaultTimeouts, supervised)
			checkEqual(t, "status after Tick", watched.Backlog().Status(deleteT), tt.want)
		})
	}
}
