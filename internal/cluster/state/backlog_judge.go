package state

import (
	"math"
	"slices"
	"time"
)

// judged returns a copy of the backlog with every task's status filled in. The copy also holds the
// conclusions about the controller's health.
func (b Backlog) judged(t *Timing) Backlog {
	b.tasks = slices.Clone(b.tasks)
	b.stopped = b.piledUp && t.Now == 0
	b.doubt = TaskID{}
	b.confirmedEdit = b.suspectedEdit
	if age, known := t.since(t.local(b.roleWrittenAt)); known && age < t.RecheckAfter { // the registration may be from before
		b.confirmedEdit = RoleUnedited
	}
	front := b.queueFront(t)
	for i := range b.tasks {
		task := &b.tasks[i]
		task.Status = b.judgeTask(task, t, front)
		if task.Status == InProgress && b.isNeglected(task, t) {
			task.Status = Neglected
		}
		b.stopped = b.stopped || task.Status == Stuck
	}
	for i := range b.tasks {
		task := &b.tasks[i]
		if b.stopped && (task.Status == Overdue || task.Status == Neglected) { // other work has proven which of its causes it is
			task.Status = Stuck
		}
		if b.doubt.Kind == 0 && castsDoubt(task, t) {
			b.doubt = task.TaskID
		}
	}
	b.patience = b.judgePatience(t)
	return b
}

// judgeTask returns a task's status and sets its Waited and Idle fields. The last argument must be the
// result of queueFront.
func (b *Backlog) judgeTask(task *Task, t *Timing, front int64) TaskStatus {
	task.Waited = 0
	task.Idle = 0
	ready := t.local(task.ready)
	if task.Kind == ReplaceBroker { // a broker that goes leaves no time
		ready = t.Departed[task.Broker]
	}
	age, ageKnown := t.since(ready)
	stoodSince := max(ready, t.local(task.advanced), t.local(b.elected)) // a new controller begins anew
	waited, _ := t.since(stoodSince)
	idle, idleKnown := t.since(max(stoodSince, t.local(b.wrote), t.Advanced))
	switch {
	case t.Supervised:
		return NotPending
	case task.Kind == ElectLeader:
		return b.judgeElection(task, t)
	case task.momentary && (!ageKnown || age >= t.RecheckAfter):
		return NotPending
	case task.momentary:
		return InProgress
	case task.stranded:
		return LeftOver
	case ageKnown && idleKnown:
	case t.Advanced != 0 && t.Advanced == t.Now:
		return InProgress
	default:
		return AgeUnknown
	}
	task.Waited = waited
	task.Idle = idle
	if term, _ := t.since(t.local(b.elected)); waited < t.StuckAfter || term < t.StuckAfter+b.takeover {
		return InProgress
	}
	// The controller takes what was requested at about the same time in any order, and so all that is very old.
	queueAdvances := front <= max(ready+t.StuckAfter.Milliseconds(), t.Now-t.overdueAfter().Milliseconds())
	status := judgeDelayedTask(task, t, queueAdvances)
	switch {
	case status == InProgress:
	case task.mayBeRecreated, task.Kind == CreateTopic && status == Overdue: // clients meet that, and the rules know its causes
		return NotPending
	case !t.Watched:
		return AgeUnknown
	}
	return status
}

// judgeDelayedTask returns the status of a task that has made no progress for at least StuckAfter.
func judgeDelayedTask(task *Task, t *Timing, queueAdvances bool) TaskStatus {
	controllerWorks := task.Idle < t.StuckAfter
	switch {
	case len(task.Undeleted) > 0 && task.partlyDeleted:
		return Blocked
	case queueAdvances && controllerWorks:
		return InProgress
	case len(task.Undeleted) > 0 && controllerWorks:
		return Blocked
	case task.obsolete:
		return LeftOver
	case task.AwaitsBrokers:
		return Overdue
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
		return t.Watched && task.Idle >= failoverTime+b.takeover && !b.isTakingOver(t)
	case HandleReturn:
		return t.Watched && task.Idle >= t.RecheckAfter
	}
	return false
}

// castsDoubt reports whether task gives enough reason to suspect that the controller has stopped.
// The task's status must already be set.
func castsDoubt(task *Task, t *Timing) bool {
	// The writes with which the controller began the task may go on for a moment after the task's own.
	nothingSince := task.Waited-task.Idle <= t.RecheckAfter
	switch {
	case task.Kind == ReplaceBroker, task.Kind == HandleReturn:
		return t.Watched && task.Status != NotPending
	case task.Kind == DeleteTopic:
		// The request is the last znode of a deletion to go, so a controller may have stopped just before that.
		return nothingSince && (task.Status == Overdue || task.Status == LeftOver)
	}
	return false
}

// queueFront estimates how far the controller has advanced through its queue. It finds the oldest
// task that made progress within the last StuckAfter. The result is the time at which that task
// became ready, by kstate's clock, or math.MaxInt64 if no task qualifies.
func (b *Backlog) queueFront(t *Timing) int64 {
	front := int64(math.MaxInt64)
	recent := func(at int64) bool {
		age, known := t.since(at)
		return known && age < t.StuckAfter
	}
	for _, seen := range t.Served {
		if recent(seen.At) {
			front = min(front, t.local(seen.Ready))
		}
	}
	for i := range b.tasks {
		if task := &b.tasks[i]; recent(t.local(task.advanced)) {
			front = min(front, t.local(task.ready))
		}
	}
	return front
}

// servedSince reports whether any task in the earlier backlog has since finished or made progress. It also
// returns the time at which the oldest such task became ready, or 0 if no such time is known.
func (b *Backlog) servedSince(earlier *Backlog) (ready int64, served bool) {
	for i := range earlier.tasks {
		was := &earlier.tasks[i]
		j, still := b.index[was.TaskID]
		if was.momentary || still && b.tasks[j].ready == was.ready && b.tasks[j].znodesLeft >= was.znodesLeft {
			continue
		}
		served = true
		if ready == 0 || was.ready != 0 && was.ready < ready {
			ready = was.ready
		}
	}
	return ready, served
}

// noteServed records that the controller has just made progress on a task that became ready at the
// given time. It also discards the entries in t.Served that can no longer affect queueFront.
func (t *Timing) noteServed(ready int64) {
	if ready == 0 {
		return
	}
	kept := slices.DeleteFunc(slices.Clone(t.Served), func(seen Served) bool {
		return seen.Ready >= ready || time.Duration(t.Now-seen.At)*time.Millisecond >= t.StuckAfter
	})
	t.Served = append(kept, Served{At: t.Now, Ready: ready})
}
