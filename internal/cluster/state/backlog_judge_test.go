package state

import (
	"testing"
	"time"
)

// A pending task's status depends on its age, and on what else the controller has done meanwhile.
// Each case has one task and, under given, any such circumstance. By default, kstate has been watching
// an idle controller. A task is late after 90 seconds and overdue after 10 minutes; longAgo is 19
// minutes. See backlog_status_helpers_test.go for the details.

// A late task is stuck if the controller has been idle for as long, and nothing excuses that.
func TestStatusOfLateTask(t *testing.T) {
	late := requestedDeletionTask(twoMinutesAgo)

	runStatusTests(t, []statusTest{
		{name: "controller is idle", task: late, want: Stuck},
		{name: "first read", task: late, given: notWatchedYet, want: AgeUnknown},
		{name: "controller wrote recently", task: late, given: controllerWroteRecently, want: InProgress},
		{name: "controller finished other work", task: late, given: recentlyFinished(minuteAgo), want: InProgress},
		{name: "kstate is the controller", task: late, given: kstateIsController, want: NotPending},
		{
			name:  "controller is new",
			task:  late,
			given: func(b *Backlog, _ *Timing) { b.electedAt = minuteAgo },
			want:  InProgress,
		},
		{
			name:  "source has no timestamps",
			task:  late,
			given: func(_ *Backlog, timing *Timing) { *timing = Timing{} },
			want:  AgeUnknown,
		},
	})
}

func TestStatusOfRecentTask(t *testing.T) {
	recent := requestedDeletionTask(minuteAgo)
	stuck := requestedDeletionTask(twoMinutesAgo)

	runStatusTests(t, []statusTest{
		{name: "controller is idle", task: recent, want: InProgress},
		{name: "another task is stuck", task: recent, given: alsoPending(stuck), want: InProgress},
	})
}

// Timestamps in the future show that the clocks disagree, so they prove nothing.
func TestStatusWithFutureTimestamps(t *testing.T) {
	future := requestedDeletionTask(inAnHour)

	runStatusTests(t, []statusTest{
		{name: "controller is idle", task: future, want: AgeUnknown},
		{name: "controller worked earlier", task: future, given: recentlyFinished(twoMinutesAgo), want: AgeUnknown},
		{
			name:  "controller is working right now",
			task:  future,
			given: func(_ *Backlog, timing *Timing) { timing.Advanced = timing.Now },
			want:  InProgress,
		},
		{
			name:  "only the controller's last write is in the future",
			task:  requestedDeletionTask(twoMinutesAgo),
			given: func(b *Backlog, _ *Timing) { b.lastWriteAt = inAnHour },
			want:  AgeUnknown,
		},
	})
}

// A very old task is overdue if the controller works on newer ones. It is merely queued if the
// controller works on others of its age.
func TestStatusOfVeryOldTask(t *testing.T) {
	veryOld := requestedDeletionTask(longAgo)

	runStatusTests(t, []statusTest{
		{name: "controller is idle", task: veryOld, want: Stuck},
		{name: "controller wrote recently", task: veryOld, given: controllerWroteRecently, want: Overdue},
		{name: "newer work was finished", task: veryOld, given: recentlyFinished(minuteAgo), want: Overdue},
		{name: "work of the same age was finished", task: veryOld, given: recentlyFinished(longAgo), want: InProgress},
		{
			name:  "newer but also very old work was finished",
			task:  requestedDeletionTask(hourAgo),
			given: recentlyFinished(longAgo),
			want:  InProgress,
		},
		{
			name:  "newer work advances",
			task:  veryOld,
			given: alsoPending(begunDeletionTask(halfMinuteAgo, halfMinuteAgo)),
			want:  Overdue,
		},
		{
			name:  "work of the same age advances",
			task:  veryOld,
			given: alsoPending(begunDeletionTask(longAgo, halfMinuteAgo)),
			want:  InProgress,
		},
		{
			name: "work of the same age was finished, but not recently",
			task: veryOld,
			given: func(b *Backlog, timing *Timing) {
				b.lastWriteAt = halfMinuteAgo
				timing.Served = []Served{{At: twoMinutesAgo, Ready: longAgo}}
			},
			want: Overdue,
		},
		{
			name: "fairly new controller wrote recently",
			task: veryOld,
			given: func(b *Backlog, _ *Timing) {
				b.electedAt = twoMinutesAgo
				b.lastWriteAt = halfMinuteAgo
			},
			want: InProgress,
		},
		{
			name: "takeover of a large cluster is still running",
			task: veryOld,
			given: func(b *Backlog, _ *Timing) {
				b.electedAt = twoMinutesAgo
				b.takeoverAllowance = time.Minute
			},
			want: InProgress,
		},
	})
}

// A momentary task means damage if it lasts, and the controller may ignore a recreated topic for
// good. Neither is the controller's fault.
func TestStatusOfTaskWithAnotherPossibleCause(t *testing.T) {
	momentary := func(readyAt int64) Task { return Task{TaskID: deleteT, readyAt: readyAt, momentary: true} }
	recreated := Task{TaskID: deleteT, readyAt: twoMinutesAgo, mayBeRecreated: true}

	runStatusTests(t, []statusTest{
		{name: "momentary and new", task: momentary(secondAgo), want: InProgress},
		{name: "momentary but lasting", task: momentary(halfMinuteAgo), want: NotPending},
		{name: "momentary and in the future", task: momentary(inAnHour), want: NotPending},
		{name: "recreated, controller is busy", task: recreated, given: controllerWroteRecently, want: InProgress},
		{name: "recreated, controller is idle", task: recreated, want: NotPending},
	})
}

// A creation is never overdue, because the diagnostic rules report its possible causes.
func TestStatusOfCreation(t *testing.T) {
	creation := func(readyAt int64) Task { return Task{TaskID: TaskID{Kind: CreateTopic}, readyAt: readyAt} }

	runStatusTests(t, []statusTest{
		{name: "late, controller is idle", task: creation(twoMinutesAgo), want: Stuck},
		{name: "very old, controller is busy", task: creation(longAgo), given: controllerWroteRecently, want: NotPending},
	})
}

// A broker's death leaves no timestamp, so the task has an age only if kstate saw the broker go.
func TestStatusOfDeadLeader(t *testing.T) {
	replaceBroker := Task{TaskID: TaskID{Kind: ReplaceBroker, Broker: 3}}
	seenToGo := func(at int64) circumstance {
		return func(_ *Backlog, timing *Timing) { timing.Departed = map[int32]int64{3: at} }
	}

	runStatusTests(t, []statusTest{
		{name: "first read", task: replaceBroker, given: notWatchedYet, want: AgeUnknown},
		{name: "second read", task: replaceBroker, want: AgeUnknown, wantDoubt: true},
		{name: "kstate is the controller", task: replaceBroker, given: kstateIsController, want: NotPending},
		{name: "died recently", task: replaceBroker, given: seenToGo(halfMinuteAgo), want: Neglected, wantDoubt: true},
		{name: "died minutes ago", task: replaceBroker, given: seenToGo(twoMinutesAgo), want: Stuck, wantDoubt: true},
		{
			name: "died recently, and another task is stuck",
			task: replaceBroker,
			given: func(b *Backlog, timing *Timing) {
				timing.Departed = map[int32]int64{3: halfMinuteAgo}
				b.tasks = append(b.tasks, requestedDeletionTask(twoMinutesAgo))
			},
			want:      Stuck,
			wantDoubt: true,
		},
	})
}
