package state

import (
	"cmp"
	"testing"
	"time"
)

// This file runs the tables in the backlog_judge*_test.go files. A backlog lists the controller's pending
// tasks, and withStatuses decides from their ages whether each is in progress or late. For example, this
// case says that an idle controller is stuck if it has not begun a deletion after two minutes:
//
//	statusTest{task: requestedDeletionTask(twoMinutesAgo), want: Stuck}
//
// All points in time are Unix milliseconds.

// Points in time for those tables. A task is late after Timeouts.StuckAfter (90 seconds). Behind
// a busy controller, it may wait for Timeouts.OverdueAfter (10 minutes).
var (
	secondAgo          = ago(time.Second)
	halfMinuteAgo      = ago(30 * time.Second)
	minuteAgo          = ago(time.Minute)
	twoMinutesAgo      = ago(2 * time.Minute)
	nineteenMinutesAgo = ago(19 * time.Minute)
	inAnHour           = ago(-time.Hour)
)

// A statusTest has a backlog with one task, and the status that withStatuses must give it.
type statusTest struct {
	name                  string
	task                  Task
	given                 circumstances
	want                  TaskStatus
	wantControllerInDoubt bool
}

// circumstances are what bears on a task's status besides the task itself. By default, kstate has been
// watching a controller that was elected a day ago and has worked on no other task.
type circumstances struct {
	// The controller.
	electedAt         int64
	lastWriteAt       int64
	takeoverAllowance time.Duration // the extra time that it gets if it is new
	otherTasks        []Task        // pending too, but for another topic

	// What kstate has seen.
	queueAdvancedAt    int64           // when it last saw the controller finish something
	finishedWork       []Served        // when tasks ended, and since when they had been ready
	brokerDeaths       map[int32]int64 // when each broker's registration vanished
	firstRead          bool            // kstate has no earlier read to compare with
	noTimestamps       bool            // the source, such as a file, has none
	kstateIsController bool
}

// justFinishedTaskFrom means that kstate has just seen the controller finish work that was ready at readyAt.
func justFinishedTaskFrom(readyAt int64) circumstances {
	return circumstances{
		queueAdvancedAt: halfMinuteAgo,
		finishedWork:    []Served{{At: halfMinuteAgo, Ready: readyAt}},
	}
}

// backlogWith returns a backlog whose first task is the given one. Progress on any task counts as a write
// by the controller.
func (c circumstances) backlogWith(task Task) Backlog {
	dayAgo := ago(24 * time.Hour)
	backlog := Backlog{
		tasks:             []Task{task},
		electedAt:         cmp.Or(c.electedAt, dayAgo),
		lastWriteAt:       max(dayAgo, c.lastWriteAt, task.advancedAt),
		takeoverAllowance: c.takeoverAllowance,
	}
	for _, other := range c.otherTasks {
		other.Topic = "other"
		backlog.tasks = append(backlog.tasks, other)
		backlog.lastWriteAt = max(backlog.lastWriteAt, other.advancedAt)
	}
	return backlog
}

func (c circumstances) timing() *Timing {
	if c.noTimestamps {
		return &Timing{}
	}
	return &Timing{
		Timeouts:   DefaultTimeouts,
		Now:        testNow,
		Watched:    !c.firstRead,
		Supervised: c.kstateIsController,
		Advanced:   c.queueAdvancedAt,
		Served:     c.finishedWork,
		Departed:   c.brokerDeaths,
	}
}

func runStatusTests(t *testing.T, tests []statusTest) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			backlog := tt.given.backlogWith(tt.task)

			backlog = backlog.withStatuses(tt.given.timing())

			checkEqual(t, "status", backlog.tasks[0].Status, tt.want)
			_, inDoubt := backlog.ControllerInDoubt()
			checkEqual(t, "ControllerInDoubt", inDoubt, tt.wantControllerInDoubt)

			// In every case, the controller counts as stopped exactly if some task is stuck.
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
