package state

import (
	"testing"
	"time"
)

// These tests cover the status of a deletion that has begun or has outlived its topic.
// Unless a case gives other circumstances, kstate has been watching an idle controller (see
// backlog_status_helpers_test.go).
//
// A deletion is InProgress until it has stood still for 90 seconds. Then it is late, and its status
// says who is at fault:
//
//   - Stuck: the controller, which has stopped.
//   - Blocked: the brokers that still have logs.
//   - Overdue: either of them.
//   - LeftOver: nobody; the request concerns a topic that is gone.
//
// The controller is in doubt if it may have stopped, because it has done nothing else since.

// deletionBegunAt returns a deletion that the controller began as soon as it was requested.
func deletionBegunAt(at int64) Task { return begunDeletionTask(at, at) }

// oldRequestJustBegun is a deletion that was requested long ago, but has only just had its turn.
var oldRequestJustBegun = Task{TaskID: deleteT, readyAt: nineteenMinutesAgo, advancedAt: halfMinuteAgo, AwaitsBrokers: true}

// Without the brokers' responses, either they or the controller may be at fault for a delay.
func TestStatusOfBegunDeletion(t *testing.T) {
	late := deletionBegunAt(twoMinutesAgo)
	nextRequestAt := late.readyAt + time.Second.Milliseconds()

	runStatusTests(t, []statusTest{
		{
			name: "requested recently",
			task: deletionBegunAt(minuteAgo),
			want: InProgress,
		},
		{
			name: "requested long ago, begun recently",
			task: oldRequestJustBegun,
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
			given: justFinishedTaskFrom(nextRequestAt),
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

// The logs that the brokers still list show who is holding up a deletion. Undeleted lists the
// brokers that have a log, and partlyDeleted means that some broker has deleted its own.
func TestStatusOfDeletionDependsOnRemainingLogs(t *testing.T) {
	oneLogLeft := func(task Task) Task {
		task.Undeleted = []int32{2}
		task.partlyDeleted = true
		return task
	}
	allLogsLeft := deletionBegunAt(twoMinutesAgo)
	allLogsLeft.Undeleted = []int32{1, 2}
	noLogLeft := requestedDeletionTask(twoMinutesAgo)
	noLogLeft.partlyDeleted = true

	// Half a minute ago, a task as old as the deletion ended, but without a write by the controller.
	otherTaskEnded := circumstances{finishedWork: []Served{{At: halfMinuteAgo, Ready: twoMinutesAgo}}}

	runStatusTests(t, []statusTest{
		{
			name: "one log left, requested recently",
			task: oneLogLeft(deletionBegunAt(minuteAgo)),
			want: InProgress,
		},
		{
			name: "one log left, late",
			task: oneLogLeft(deletionBegunAt(twoMinutesAgo)),
			want: Blocked,
		},
		{
			name: "one log left, begun recently",
			task: oneLogLeft(oldRequestJustBegun),
			want: InProgress,
		},
		{
			name: "no log left",
			task: noLogLeft,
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
			given:                 otherTaskEnded,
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
			name:  "late, a request of the same age was finished",
			task:  late,
			given: justFinishedTaskFrom(twoMinutesAgo),
			want:  InProgress,
		},
		{
			// kstate saw the topic being removed by hand, which strands its marker.
			name:                  "stranded marker is left over at any age",
			task:                  Task{TaskID: deleteT, readyAt: secondAgo, stranded: true},
			want:                  LeftOver,
			wantControllerInDoubt: true,
		},
		{
			// DropMoves is the task of removing the reassignments of partitions that are gone.
			name: "reassignment request casts no doubt",
			task: Task{TaskID: TaskID{Kind: DropMoves}, readyAt: twoMinutesAgo, obsolete: true},
			want: LeftOver,
		},
	})
}
