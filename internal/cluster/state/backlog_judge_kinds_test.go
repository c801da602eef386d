package state

import "testing"

// These tests cover the kinds of task whose status has rules of its own.
// Unless a case gives other circumstances, kstate has been watching an idle controller (see
// backlog_status_helpers_test.go). A task is late after 90 seconds, and overdue after 10 minutes.

// Some delays are not the controller's fault, so the task is not counted as pending. A state that should
// be momentary means damage if it lasts. And the controller may ignore a recreated topic for good.
func TestStatusOfTaskWithAnotherPossibleCause(t *testing.T) {
	momentary := func(readyAt int64) Task { return Task{TaskID: deleteT, readyAt: readyAt, momentary: true} }
	recreated := Task{TaskID: deleteT, readyAt: twoMinutesAgo, mayBeRecreated: true}

	runStatusTests(t, []statusTest{
		{
			name: "momentary and new",
			task: momentary(secondAgo),
			want: InProgress,
		},
		{
			name: "momentary but lasting",
			task: momentary(halfMinuteAgo),
			want: NotPending,
		},
		{
			name: "momentary and in the future",
			task: momentary(inAnHour),
			want: NotPending,
		},
		{
			name:  "recreated, controller is busy",
			task:  recreated,
			given: circumstances{lastWriteAt: halfMinuteAgo},
			want:  InProgress,
		},
		{
			name: "recreated, controller is idle",
			task: recreated,
			want: NotPending,
		},
	})
}

// A creation is never overdue, because the diagnostic rules report its possible causes.
func TestStatusOfCreation(t *testing.T) {
	creation := func(readyAt int64) Task { return Task{TaskID: TaskID{Kind: CreateTopic}, readyAt: readyAt} }

	runStatusTests(t, []statusTest{
		{
			name: "late, controller is idle",
			task: creation(twoMinutesAgo),
			want: Stuck,
		},
		{
			name:  "very old, controller is busy",
			task:  creation(nineteenMinutesAgo),
			given: circumstances{lastWriteAt: halfMinuteAgo},
			want:  NotPending,
		},
	})
}

// A broker's death leaves no timestamp, so the task has an age only if kstate saw the broker go.
func TestStatusOfDeadLeader(t *testing.T) {
	replaceBroker := Task{TaskID: TaskID{Kind: ReplaceBroker, Broker: 3}}

	runStatusTests(t, []statusTest{
		{
			name:  "first read",
			task:  replaceBroker,
			given: circumstances{firstRead: true},
			want:  AgeUnknown,
		},
		{
			name:                  "second read",
			task:                  replaceBroker,
			want:                  AgeUnknown,
			wantControllerInDoubt: true,
		},
		{
			name:  "kstate is the controller",
			task:  replaceBroker,
			given: circumstances{kstateIsController: true},
			want:  NotPending,
		},
		{
			name:                  "died recently",
			task:                  replaceBroker,
			given:                 circumstances{brokerDeaths: map[int32]int64{3: halfMinuteAgo}},
			want:                  Neglected,
			wantControllerInDoubt: true,
		},
		{
			name:                  "died minutes ago",
			task:                  replaceBroker,
			given:                 circumstances{brokerDeaths: map[int32]int64{3: twoMinutesAgo}},
			want:                  Stuck,
			wantControllerInDoubt: true,
		},
		{
			name: "died recently, and another task is stuck",
			task: replaceBroker,
			given: circumstances{
				brokerDeaths: map[int32]int64{3: halfMinuteAgo},
				otherTasks:   []Task{requestedDeletionTask(twoMinutesAgo)},
			},
			want:                  Stuck,
			wantControllerInDoubt: true,
		},
	})
}
