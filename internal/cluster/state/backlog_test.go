package state

import (
	"reflect"
	"testing"
	"time"

	"kstate/model/znode"
)

// listBacklog finds the work that is waiting for the controller. It must leave out any work that a
// healthy controller couldn't do either, so that the controller isn't blamed for it. The other
// backlog_*_test.go files cover deletions, creations, partitions and requests in the same way.

// A listingTest changes a testTree (see fixture_test.go) and says which task must then be listed.
type listingTest struct {
	name  string
	setup treeChange
	want  *Task // the only task; nil if there must be none
}

// hourAgo is the time of a test's writes to a testTree, and so the time at which most tasks are ready.
var hourAgo = ago(time.Hour)

func runListingTests(t *testing.T, tests []listingTest) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var want []Task
			if tt.want != nil {
				want = []Task{*tt.want}
			}

			if got := clusterAfter(tt.setup).listBacklog().tasks; !reflect.DeepEqual(got, want) {
				t.Errorf("tasks:\n got %#v\nwant %#v", got, want)
			}
		})
	}
}

func TestListBacklogFindsNoTasks(t *testing.T) {
	runListingTests(t, []listingTest{
		{
			name: "healthy cluster",
		},
		{
			name: "no controller",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.Znodes.Remove(znode.ControllerPath)
			},
		},
		{
			name: "cluster from pasted tool output",
			setup: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.Config.Paste = Paste{Tool: "kafka-topics --describe"}
			},
		},
		{
			name: "controller has lost its watch on the deletion markers",
			setup: func(tree *testTree) {
				tree.Znodes.Remove(znode.DeleteTopicsPath)
				tree.put(znode.DeleteTopicsPath, "")
				tree.markForDeletion("t")
			},
		},
	})
}

func TestListBacklogNotifications(t *testing.T) {
	runListingTests(t, []listingTest{
		{
			name:  "ISR change",
			setup: func(tree *testTree) { tree.put(znode.IsrChangeNotificationPath+"/isr_change_0000000001", "") },
			want:  &Task{TaskID: TaskID{Kind: ReadISRChanges}, readyAt: hourAgo},
		},
		{
			name:  "log directory failure",
			setup: func(tree *testTree) { tree.put(znode.LogDirEventNotificationPath+"/log_dir_event_0000000001", "") },
			want:  &Task{TaskID: TaskID{Kind: ReadLogDirEvents}, readyAt: hourAgo},
		},
	})
}

func TestBacklogIdleCountsOnlyControllersOwnWork(t *testing.T) {
	backlog := Backlog{tasks: []Task{
		{Idle: time.Minute},
		{Idle: time.Hour, AwaitsBrokers: true},
		{Idle: time.Hour, obsolete: true},
	}}

	checkEqual(t, "Idle", backlog.Idle(), time.Minute)
}

func TestBacklogAgreesOnlyWithSameConclusions(t *testing.T) {
	tests := []struct {
		name  string
		other Backlog // compared with an empty one
		want  bool
	}{
		{"only the times differ", Backlog{lastWriteAt: testNow}, true},
		{"controller znode was edited", Backlog{confirmedEdit: RoleEdited}, false},
		{"takeover has begun", Backlog{patience: ForTakeover}, false},
		{"task is pending", Backlog{tasks: []Task{{Status: InProgress}}}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var empty Backlog
			checkEqual(t, "Agrees", empty.Agrees(&tt.other), tt.want)
		})
	}
}

func TestBacklogNeedsRecheck(t *testing.T) {
	tests := []struct {
		name    string
		backlog Backlog
		want    bool
	}{
		{"no controller", Backlog{lacksController: true}, true},
		{"controller znode was edited", Backlog{suspectedEdit: RoleEdited, confirmedEdit: RoleEdited}, true},
		{"task of unknown age", Backlog{tasks: []Task{{Status: AgeUnknown}}}, true},
		{"task that means damage if it lasts", Backlog{tasks: []Task{{Status: InProgress, momentary: true}}}, true},
		{"ordinary task in progress", Backlog{tasks: []Task{{Status: InProgress}}}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "NeedsRecheck", tt.backlog.NeedsRecheck(), tt.want)
		})
	}
}
