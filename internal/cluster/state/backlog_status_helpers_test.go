package state

import (
	"testing"
	"time"
)

// This file runs the tables in backlog_judge_test.go and backlog_judge_deletion_test.go.

// Points in time for those tables. A task is late after Timeouts.StuckAfter (90 seconds), and
// overdue after Timeouts.OverdueAfter (10 minutes).
var (
	secondAgo     = ago(time.Second)
	halfMinuteAgo = ago(30 * time.Second)
	minuteAgo     = ago(time.Minute)
	twoMinutesAgo = ago(2 * time.Minute)
	longAgo       = ago(19 * time.Minute)
	inAnHour      = ago(-time.Hour)
)

// A statusTest has a backlog with one task, and the status that withStatuses must give it. By default,
// kstate has been watching a controller that was elected a day ago and has worked on no other task.
type statusTest struct {
	name      string
	task      Task
	given     circumstance // changes that default; may be nil
	want      TaskStatus
	wantDoubt bool // whether ControllerInDoubt finds a task
}

func runStatusTests(t *testing.T, tests []statusTest) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			electedAt := ago(24 * time.Hour)
			lastWriteAt := max(electedAt, tt.task.advancedAt)
			backlog := Backlog{tasks: []Task{tt.task}, electedAt: electedAt, lastWriteAt: lastWriteAt}
			timing := Timing{Timeouts: DefaultTimeouts, Now: testNow, Watched: true}
			if tt.given != nil {
				tt.given(&backlog, &timing)
			}

			backlog = backlog.withStatuses(&timing)

			checkEqual(t, "status", backlog.tasks[0].Status, tt.want)
			_, inDoubt := backlog.ControllerInDoubt()
			checkEqual(t, "ControllerInDoubt", inDoubt, tt.wantDoubt)
			hasStuckTask := backlog.Tasks(Stuck) != nil
			checkEqual(t, "ControllerStopped", backlog.ControllerStopped(), hasStuckTask)
		})
	}
}

// requestedDeletionTask returns a deletion that the controller has not begun.
func requestedDeletionTask(requestedAt int64) Task {
	return Task{TaskID: deleteT, readyAt: requestedAt}
}

// begunDeletionTask returns a deletion for which the controller awaits the brokers' responses.
func begunDeletionTask(requestedAt, begunAt int64) Task {
	return Task{TaskID: deleteT, readyAt: requestedAt, advancedAt: begunAt, AwaitsBrokers: true}
}

// A circumstance is something other than the task itself that bears on its status.
type circumstance func(*Backlog, *Timing)

func controllerWroteRecently(b *Backlog, _ *Timing) { b.lastWriteAt = halfMinuteAgo }

func notWatchedYet(_ *Backlog, timing *Timing) { timing.Watched = false }

func kstateIsController(_ *Backlog, timing *Timing) { timing.Supervised = true }

// recentlyFinished means that kstate has just seen the controller finish work that was ready at readyAt.
func recentlyFinished(readyAt int64) circumstance {
	return func(_ *Backlog, timing *Timing) {
		timing.Advanced = halfMinuteAgo
		timing.Served = []Served{{At: halfMinuteAgo, Ready: readyAt}}
	}
}

// alsoPending adds a second task, for another topic.
func alsoPending(other Task) circumstance {
	other.Topic = "other"
	return func(b *Backlog, _ *Timing) {
		b.tasks = append(b.tasks, other)
		b.lastWriteAt = max(b.lastWriteAt, other.advancedAt)
	}
}
