package state

import (
	"testing"
	"time"
)

// A pending task's status depends on its age, and on what else the controller has done meanwhile.
// Unless a case gives other circumstances, kstate has been watching an idle controller (see
// backlog_status_helpers_test.go). A task is late after 90 seconds, and overdue after 10 minutes.

// A late task is stuck if the controller has been idle for as long, and nothing excuses that.
func TestStatusOfLateTask(t *testing.T) {
	late := requestedDeletionTask(twoMinutesAgo)

	runStatusTests(t, []statusTest{
		{
			name: "controller is idle",
			task: late,
			want: Stuck,
		},
		{
			name:  "first read",
			task:  late,
			given: circumstances{firstRead: true},
			want:  AgeUnknown,
		},
		{
			name:  "controller wrote recently",
			task:  late,
			given: circumstances{lastWriteAt: halfMinuteAgo},
			want:  InProgress,
		},
		{
			name:  "controller finished other work",
			task:  late,
			given: justFinishedTaskFrom(minuteAgo),
			want:  InProgress,
		},
		{
			name:  "kstate is the controller",
			task:  late,
			given: circumstances{kstateIsController: true},
			want:  NotPending,
		},
		{
			name:  "controller is new",
			task:  late,
			given: circumstances{electedAt: minuteAgo},
			want:  InProgress,
		},
		{
			name:  "source has no timestamps",
			task:  late,
			given: circumstances{noTimestamps: true},
			want:  AgeUnknown,
		},
	})
}

func TestStatusOfRecentTask(t *testing.T) {
	recent := requestedDeletionTask(minuteAgo)
	stuck := requestedDeletionTask(twoMinutesAgo)

	runStatusTests(t, []statusTest{
		{
			name: "controller is idle",
			task: recent,
			want: InProgress,
		},
		{
			name:  "another task is stuck",
			task:  recent,
			given: circumstances{otherTasks: []Task{stuck}},
			want:  InProgress,
		},
	})
}

// Timestamps in the future show that the clocks disagree, so they prove nothing.
func TestStatusWithFutureTimestamps(t *testing.T) {
	future := requestedDeletionTask(inAnHour)

	runStatusTests(t, []statusTest{
		{
			name: "controller is idle",
			task: future,
			want: AgeUnknown,
		},
		{
			name:  "controller worked earlier",
			task:  future,
			given: justFinishedTaskFrom(twoMinutesAgo),
			want:  AgeUnknown,
		},
		{
			name:  "controller is working right now",
			task:  future,
			given: circumstances{queueAdvancedAt: testNow},
			want:  InProgress,
		},
		{
			name:  "only the controller's last write is in the future",
			task:  requestedDeletionTask(twoMinutesAgo),
			given: circumstances{lastWriteAt: inAnHour},
			want:  AgeUnknown,
		},
	})
}

// A very old task is overdue if the controller works on newer ones. It is merely queued if the
// controller works on others of its age.
func TestStatusOfVeryOldTask(t *testing.T) {
	veryOld := requestedDeletionTask(nineteenMinutesAgo)

	runStatusTests(t, []statusTest{
		{
			name: "controller is idle",
			task: veryOld,
			want: Stuck,
		},
		{
			name:  "controller wrote recently",
			task:  veryOld,
			given: circumstances{lastWriteAt: halfMinuteAgo},
			want:  Overdue,
		},
		{
			name:  "newer work was finished",
			task:  veryOld,
			given: justFinishedTaskFrom(minuteAgo),
			want:  Overdue,
		},
		{
			name:  "work of the same age was finished",
			task:  veryOld,
			given: justFinishedTaskFrom(nineteenMinutesAgo),
			want:  InProgress,
		},
		{
			name:  "newer but also very old work was finished",
			task:  requestedDeletionTask(hourAgo),
			given: justFinishedTaskFrom(nineteenMinutesAgo),
			want:  InProgress,
		},
		{
			name:  "newer work advances",
			task:  veryOld,
			given: circumstances{otherTasks: []Task{begunDeletionTask(halfMinuteAgo, halfMinuteAgo)}},
			want:  Overdue,
		},
		{
			name:  "work of the same age advances",
			task:  veryOld,
			given: circumstances{otherTasks: []Task{begunDeletionTask(nineteenMinutesAgo, halfMinuteAgo)}},
			want:  InProgress,
		},
		{
			name: "work of the same age was finished, but not recently",
			task: veryOld,
			given: circumstances{
				lastWriteAt:  halfMinuteAgo,
				finishedWork: []Served{{At: twoMinutesAgo, Ready: nineteenMinutesAgo}},
			},
			want: Overdue,
		},
		{
			name: "fairly new controller wrote recently",
			task: veryOld,
			given: circumstances{
				electedAt:   twoMinutesAgo,
				lastWriteAt: halfMinuteAgo,
			},
			want: InProgress,
		},
		{
			name: "takeover of a large cluster is still running",
			task: veryOld,
			given: circumstances{
				electedAt:         twoMinutesAgo,
				takeoverAllowance: time.Minute,
			},
			want: InProgress,
		},
	})
}
