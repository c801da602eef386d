package state

import "testing"

// These tests cover the kinds of task whose status has rules of its own.
// Unless a case gives other circumstances, kstate has been watching an idle controller (see
// backlog_status_helpers_test.go). The statuses are:
//
//   - InProgress: the task is recent, or waits its turn behind other work.
//   - Neglected: a dead leader has not been replaced for 10 seconds.
//   - Stuck: the controller has done nothing for 90 seconds.
//   - AgeUnknown: there is no timestamp to go by.
//   - NotPending: the controller is not to blame, however old the task is.
//
// The controller is in doubt if the task is a reason to suspect that it has stopped.

// A momentary task stands for znodes that are normal only for a moment, such as a config without its
// topic. After 3 seconds they count as damage, which is not the controller's work.
func TestStatusOfMomentaryTask(t *testing.T) {
	momentary := func(readyAt int64) Task { return Task{TaskID: deleteT, readyAt: readyAt, momentary: true} }

	runStatusTests(t, []statusTest{
		{name: "new", task: momentary(secondAgo), want: InProgress},
		{name: "lasting", task: momentary(halfMinuteAgo), want: NotPending},
		{name: "dated in the future", task: momentary(inAnHour), want: NotPending},
	})
}

// A working controller may ignore a recreated topic for good. So such a task is never Stuck.
func TestStatusOfTaskWithAnotherPossibleCause(t *testing.T) {
	recreated := Task{TaskID: deleteT, readyAt: twoMinutesAgo, mayBeRecreated: true}

	runStatusTests(t, []statusTest{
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

// A busy controller is blamed for other tasks that it passes over for 10 minutes, but not for a
// creation. That has other possible causes, which kstate reports separately.
func TestStatusOfCreation(t *testing.T) {
	creation := func(readyAt int64) Task { return Task{TaskID: TaskID{Kind: CreateTopic}, readyAt: readyAt} }

	runStatusTests(t, []statusTest{
		{
			name: "controller is idle",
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
			// One read is too little to doubt the controller.
			name:  "first read",
			task:  replaceBroker,
			given: circumstances{firstRead: true},
			want:  AgeUnknown,
		},
		{
			// The dead broker is still the leader a few seconds later.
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

func TestMissingElectionCastsDoubtOnceItsTimeIsUp(t *testing.T) {
	electionReadyAt := func(readyAt int64) Task {
		return Task{TaskID: TaskID{Kind: ElectLeader, Topic: "t"}, readyAt: readyAt, momentary: true}
	}

	runStatusTests(t, []statusTest{
		{
			name: "the broker has just returned",
			task: electionReadyAt(secondAgo),
			want: InProgress,
		},
		{
			name:                  "it returned half a minute ago",
			task:                  electionReadyAt(halfMinuteAgo),
			want:                  Unexplained,
			wantControllerInDoubt: true,
		},
		{
			name:                  "the source has no timestamps",
			task:                  electionReadyAt(0),
			given:                 circumstances{noTimestamps: true},
			want:                  Unexplained,
			wantControllerInDoubt: true,
		},
		{
			name:  "kstate is the controller",
			task:  electionReadyAt(halfMinuteAgo),
			given: circumstances{kstateIsController: true},
			want:  NotPending,
		},
	})
}
