package state

import (
	"testing"
	"time"
)

// These tests cover the status of a deletion that has begun or has outlived its topic.
// Unless a case gives other circumstances, kstate has been watching an idle controller (see
// backlog_status_helpers_test.go). A task is late after 90 seconds, and overdue after 10 minutes.

// Without the brokers' responses, either they or the controller may be at fault for a delay.
func TestStatusOfBegunDeletion(t *testing.T) {
	late := begunDeletionTask(twoMinutesAgo, twoMinutesAgo)

	runStatusTests(t, []statusTest{
		{
			name: "requested recently",
			task: begunDeletionTask(minuteAgo, minuteAgo),
			want: InProgress,
		},
		{
			name: "requested long ago, begun recently",
			task: begunDeletionTask(nineteenMinutesAgo, halfMinuteAgo),
			want: InProgress,
		},
		{
			name:                  "late, controller is idle",
			task:                  late,
			want:                  Overdue,
			wantControllerInDoubt: true,
		},
		{
			name:  "late, controller wrote recently",
			task:  late,
			given: circumstances{lastWriteAt: halfMinuteAgo},
			want:  Overdue,
		},
		{
			name:  "late, the next request in the queue was finished",
			task:  late,
			given: justFinishedTaskFrom(ago(2*time.Minute - time.Second)),
			want:  InProgress,
		},
		{
			name:  "late, another task is stuck",
			task:  late,
			given: circumstances{otherTasks: []Task{requestedDeletionTask(twoMinutesAgo)}},
			want:  Stuck,
		},
	})
}

// The logs that the brokers still list show who is holding up a deletion.
func TestStatusOfDeletionDependsOnRemainingLogs(t *testing.T) {
	oneLogLeft := func(task Task) Task {
		task.Undeleted = []int32{2}
		task.partlyDeleted = true
		return task
	}
	allLogsLeft := begunDeletionTask(twoMinutesAgo, twoMinutesAgo)
	allLogsLeft.Undeleted = []int32{1, 2}

	runStatusTests(t, []statusTest{
		{
			name: "one log left, requested recently",
			task: oneLogLeft(begunDeletionTask(minuteAgo, minuteAgo)),
			want: InProgress,
		},
		{
			name: "one log left, late",
			task: oneLogLeft(begunDeletionTask(twoMinutesAgo, twoMinutesAgo)),
			want: Blocked,
		},
		{
			name: "one log left, begun recently",
			task: oneLogLeft(begunDeletionTask(nineteenMinutesAgo, halfMinuteAgo)),
			want: InProgress,
		},
		{
			name: "no log left",
			task: Task{TaskID: deleteT, readyAt: twoMinutesAgo, partlyDeleted: true},
			want: Stuck,
		},
		{
			name:                  "all logs left, controller is idle",
			task:                  allLogsLeft,
			want:                  Overdue,
			wantControllerInDoubt: true,
		},
		{
			name:                  "all logs left, controller is idle although the queue has advanced",
			task:                  allLogsLeft,
			given:                 circumstances{finishedWork: []Served{{At: halfMinuteAgo, Ready: twoMinutesAgo}}},
			want:                  Overdue,
			wantControllerInDoubt: true,
		},
		{
			name:  "all logs left, controller wrote recently",
			task:  allLogsLeft,
			given: circumstances{lastWriteAt: halfMinuteAgo},
			want:  Blocked,
		},
	})
}

// A request is obsolete if its topic is gone. The marker is the last znode of a deletion to be
// removed, so a leftover one may also mean that the controller stopped just before that.
func TestStatusOfObsoleteRequest(t *testing.T) {
	late := Task{TaskID: deleteT, readyAt: twoMinutesAgo, obsolete: true}

	runStatusTests(t, []statusTest{
		{
			name: "recent",
			task: Task{TaskID: deleteT, readyAt: minuteAgo, obsolete: true},
			want: InProgress,
		},
		{
			name:                  "late, controller is idle",
			task:                  late,
			want:                  LeftOver,
			wantControllerInDoubt: true,
		},
		{
			name:  "late, controller wrote recently",
			task:  late,
			given: circumstances{lastWriteAt: halfMinuteAgo},
			want:  LeftOver,
		},
		{
			name:  "late, the queue advances",
			task:  late,
			given: justFinishedTaskFrom(twoMinutesAgo),
			want:  InProgress,
		},
		{
			name:                  "stranded marker is left over at any age",
			task:                  Task{TaskID: deleteT, readyAt: secondAgo, stranded: true},
			want:                  LeftOver,
			wantControllerInDoubt: true,
		},
		{
			name: "reassignment request casts no doubt",
			task: Task{TaskID: TaskID{Kind: DropMoves}, readyAt: twoMinutesAgo, obsolete: true},
			want: LeftOver,
		},
	})
}
