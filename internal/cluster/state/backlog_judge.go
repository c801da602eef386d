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
	// Classify each task on its own.
	queueFront := b.queueFront(t)
	b.tasks = slices.Clone(b.tasks)
	for i, task := range b.tasks {
		b.tasks[i] = b.withStatus(task, t, queueFront)
	}

	// Without timestamps, the amount of waiting work is the only evidence that the controller has stopped.
	hasStuckTask := slices.ContainsFunc(b.tasks, func(task Task) bool { return task.Status == Stuck })
	b.stopped = hasStuckTask || (b.piledUp && t.Now == 0)

	// A stopped controller also explains the other late tasks.
	for i := range b.tasks {
		task := &b.tasks[i]
		isLate := task.Status == Overdue || task.Status == Neglected
		if b.stopped && isLate {
			task.Status = Stuck
		}
	}

	// Just after a write to /controller, the broker registration that it was compared with may
	// still be an earlier one.
	b.confirmedEdit = b.suspectedEdit
	if t.isYoungerThan(t.toLocalTime(b.roleWrittenAt), t.RecheckAfter) {
		b.confirmedEdit = RoleUnedited
	}

	b.doubtfulTask = b.firstDoubtfulTask(t)
	b.patience = b.choosePatience(t)

	b.followTerm(t)
	if _, isLooping := b.ControllerLoop(); isLooping {
		b.patience = NoPatience
	}
	return b
}

// withStatus returns a copy of task with its Status, Waited and Idle fields filled in. The last
// argument must be the result of Backlog.queueFront.
func (b *Backlog) withStatus(task Task, t *Timing, queueFront int64) Task {
	times := b.measureTask(&task, t)

	// Only the last case uses the two measurements. The others leave them at 0.
	task.Waited = 0
	task.Idle = 0
	switch {
	case t.Supervised:
		task.Status = NotPending // kstate itself is the controller, and is idle or paused
	case task.Kind == ElectLeader:
		task.Status = b.electionStatus(&task, t)
	case task.momentary && t.isYoungerThan(times.readyAt, t.RecheckAfter):
		task.Status = InProgress
	case task.momentary:
		task.Status = NotPending // a state that should be brief counts as damage unless it is known to be recent
	case task.stranded:
		task.Status = LeftOver
	case !times.known && t.sawProgressJustNow():
		task.Status = InProgress
	case !times.known:
		task.Status = AgeUnknown
	default:
		task.Waited = times.waited
		task.Idle = times.idle
		task.Status = b.measuredStatus(&task, t, t.queueAdvancesToward(times.readyAt, queueFront))
	}

	if task.Status == InProgress && b.isNeglected(&task, t) {
		task.Status = Neglected
	}
	return task
}

// sawProgressJustNow reports whether the latest read of the cluster showed the controller working.
func (t *Timing) sawProgressJustNow() bool { return t.Advanced != 0 && t.Advanced == t.Now }

// measuredStatus returns the status of a task whose Waited and Idle fields are set. queueAdvances is
// the result of Timing.queueAdvancesToward for the task.
func (b *Backlog) measuredStatus(task *Task, t *Timing, queueAdvances bool) TaskStatus {
	controllerAge, _ := t.ageOf(t.toLocalTime(b.electedAt))
	controllerIsNew := controllerAge < t.StuckAfter+b.takeoverAllowance
	if task.Waited < t.StuckAfter || controllerIsNew {
		return InProgress
	}

	status := delayedStatus(task, t, queueAdvances)
	isOverdueCreation := task.Kind == CreateTopic && status == Overdue
	switch {
	case status == InProgress:
		return InProgress
	case task.mayBeRecreated || isOverdueCreation:
		// Clients notice an unfinished topic, and the diagnostic rules report its possible causes.
		return NotPending
	case !t.Watched:
		// Don't blame the controller before kstate has had a chance to see it working.
		return AgeUnknown
	}
	return status
}

// delayedStatus returns the status of a task that has made no progress for at least StuckAfter.
func delayedStatus(task *Task, t *Timing, queueAdvances bool) TaskStatus {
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

// firstDoubtfulTask returns the ID of the first task that casts doubt on the controller, or the zero TaskID.
func (b *Backlog) firstDoubtfulTask(t *Timing) TaskID {
	for i := range b.tasks {
		if task := &b.tasks[i]; castsDoubt(task, t) {
			return task.TaskID
		}
	}
	return TaskID{}
}

// castsDoubt reports whether task gives enough reason to suspect that the controller has stopped.
// The task's status must already be set.
func castsDoubt(task *Task, t *Timing) bool {
	switch task.Kind {
	case ReplaceBroker, HandleReturn:
		return t.Watched && task.Status != NotPending
	case ElectLeader:
		return task.Status == Unexplained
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
