package state

import (
	"slices"
	"time"
)

// This file decides whether the controller's pending tasks are merely waiting their turn or show
// that it has stopped. Age alone can't tell, because a busy controller may take minutes to reach a
// task. So each task gets two measurements: Waited, the time since the task itself made progress,
// and Idle, the time since the controller made progress on anything.
//
// A task is InProgress until it has waited for Timeouts.StuckAfter. After that, it is typically
// Stuck if the controller has been idle for as long, and Overdue if the controller keeps doing
// other work but never gets to it.

// withStatuses returns a copy of the backlog with every task's status filled in. The copy also
// holds the conclusions about the controller's health.
func (b Backlog) withStatuses(t *Timing) Backlog {
	b.tasks = slices.Clone(b.tasks)
	b.doubtfulTask = TaskID{}

	// Without timestamps, the amount of waiting work is the only evidence.
	b.stopped = b.piledUp && t.Now == 0

	// Just after a write to /controller, the broker registration that it was compared with may
	// still be an earlier one.
	b.confirmedEdit = b.suspectedEdit
	if t.isYoungerThan(t.toLocalTime(b.roleWrittenAt), t.RecheckAfter) {
		b.confirmedEdit = RoleUnedited
	}

	// Judge each task on its own.
	queueFront := b.queueFront(t)
	for i := range b.tasks {
		task := &b.tasks[i]
		task.Status = b.judgeTask(task, t, queueFront)
		if task.Status == InProgress && b.isNeglected(task, t) {
			task.Status = Neglected
		}
		if task.Status == Stuck {
			b.stopped = true
		}
	}

	// If one task proves that the controller has stopped, that also explains the other late tasks.
	for i := range b.tasks {
		task := &b.tasks[i]
		if b.stopped && (task.Status == Overdue || task.Status == Neglected) {
			task.Status = Stuck
		}
		if _, inDoubt := b.ControllerInDoubt(); !inDoubt && castsDoubt(task, t) {
			b.doubtfulTask = task.TaskID
		}
	}

	b.patience = b.judgePatience(t)
	return b
}

// judgeTask returns a task's status and sets its Waited and Idle fields. The last argument must be
// the result of Backlog.queueFront.
func (b *Backlog) judgeTask(task *Task, t *Timing, queueFront int64) TaskStatus {
	task.Waited = 0
	task.Idle = 0
	times := b.measureTask(task, t)

	// Handle the tasks that are not judged by these measurements.
	switch {
	case t.Supervised:
		return NotPending // kstate itself is the controller, and is idle or paused
	case task.Kind == ElectLeader:
		return b.judgeElection(task, t)
	case task.momentary && (!times.ageKnown || times.age >= t.RecheckAfter):
		return NotPending // a state that should be brief counts as damage unless it is known to be recent
	case task.momentary:
		return InProgress
	case task.stranded:
		return LeftOver
	}
	if !times.ageKnown || !times.idleKnown {
		if t.Advanced != 0 && t.Advanced == t.Now {
			return InProgress // the controller has just been seen working
		}
		return AgeUnknown
	}

	task.Waited = times.waited
	task.Idle = times.idle
	controllerAge, _ := t.ageOf(t.toLocalTime(b.electedAt))
	if times.waited < t.StuckAfter || controllerAge < t.StuckAfter+b.takeoverAllowance {
		return InProgress
	}

	status := judgeDelayedTask(task, t, t.queueAdvancesToward(times.readyAt, queueFront))
	switch {
	case status == InProgress:
		return InProgress
	case task.mayBeRecreated, task.Kind == CreateTopic && status == Overdue:
		// Clients notice an unfinished topic, and the diagnostic rules report its possible causes.
		return NotPending
	case !t.Watched:
		// Don't blame the controller before kstate has had a chance to see it working.
		return AgeUnknown
	}
	return status
}

// judgeDelayedTask returns the status of a task that has made no progress for at least StuckAfter.
func judgeDelayedTask(task *Task, t *Timing, queueAdvances bool) TaskStatus {
	controllerWorks := task.Idle < t.StuckAfter
	brokersKeepLogs := len(task.Undeleted) > 0

	switch {
	case brokersKeepLogs && task.partlyDeleted:
		return Blocked // other brokers have deleted their logs, so the controller did its part
	case queueAdvances && controllerWorks:
		return InProgress
	case brokersKeepLogs && controllerWorks:
		return Blocked
	case task.obsolete:
		return LeftOver
	case task.AwaitsBrokers:
		return Overdue // either a broker or the controller may be at fault
	case !controllerWorks:
		return Stuck
	case task.Waited < t.overdueAfter():
		return InProgress
	}
	return Overdue
}

// failoverTime is how long a working controller may take to begin replacing a dead leader.
const failoverTime = 10 * time.Second

// isNeglected reports whether task is a broker failure or restart that the controller should have
// handled by now. These tasks affect clients, so they are flagged before they would count as Stuck.
func (b *Backlog) isNeglected(task *Task, t *Timing) bool {
	switch task.Kind {
	case ReplaceBroker:
		return t.Watched && task.Idle >= failoverTime+b.takeoverAllowance && !b.isTakingOver(t)
	case HandleReturn:
		return t.Watched && task.Idle >= t.RecheckAfter
	}
	return false
}

// castsDoubt reports whether task gives enough reason to suspect that the controller has stopped.
// The task's status must already be set.
func castsDoubt(task *Task, t *Timing) bool {
	switch task.Kind {
	case ReplaceBroker, HandleReturn:
		return t.Watched && task.Status != NotPending
	case DeleteTopic:
		// The controller has done nothing since it began the deletion. Allow a moment for the other
		// writes of the same batch.
		idleEverSince := task.Waited-task.Idle <= t.RecheckAfter

		// A leftover request counts too. It is the last znode of a deletion to be removed, so the
		// controller may have stopped just before that.
		return idleEverSince && (task.Status == Overdue || task.Status == LeftOver)
	}
	return false
}
