package state

import (
	"slices"
	"time"
)

// A controller can stop working while it still holds /controller, and ZooKeeper doesn't record that.
// kstate detects it from the work that is left waiting, such as a deletion request or a dead leader.
// Cluster.listBacklog finds those tasks in the znodes. Backlog.withStatuses then gives each one a status,
// based on how long it has waited and whether the controller has done anything else meanwhile.

// A Backlog is an immutable list of the controller's pending tasks. All decisions about a task's
// status are made by this type.
type Backlog struct {
	tasks []Task
	index map[TaskID]int // positions in tasks; see wasListed

	// These times are Unix milliseconds by ZooKeeper's clock.
	lastWriteAt   int64 // the controller's last write
	electedAt     int64 // the controller's election
	roleWrittenAt int64 // the last write to /controller

	// Other evidence that listBacklog found in the znodes.
	controllerID      int32
	controllerCzxid   int64         // identifies the controller's term
	takeoverAllowance time.Duration // extra time that a new controller gets because of the cluster's size
	lacksController   bool          // brokers are up, but there is no controller
	piledUp           bool          // more work is waiting than a working controller would leave
	deadFollower      bool          // a dead broker is still in the ISR of a partition that has a leader
	inheritedFailure  bool          // a dead broker in an ISR may have died before the controller's election
	live              []int32       // the live brokers
	suspectedEdit     RoleEdit      // the result of Cluster.detectRoleEdit

	// The conclusions that withStatuses draws.
	confirmedEdit RoleEdit       // see ControllerEdited
	patience      Patience       // see Patience
	stopped       bool           // see ControllerStopped
	doubtfulTask  TaskID         // see ControllerInDoubt
	loop          ControllerLoop // see ControllerLoop
	term          term           // Cluster.Tick carries it over to the next backlog
}

// wasListed reports whether listBacklog looked for tasks at all. It doesn't when no controller can
// be expected to work on them.
func (b *Backlog) wasListed() bool { return b.index != nil }

// Backlog returns the controller's pending work as of the snapshot or the last Tick.
func (s *Cluster) Backlog() *Backlog { return new(s.backlog) }

// Task returns the task with the given ID. If there is none, the result has the status NotPending.
func (b *Backlog) Task(id TaskID) Task {
	if i, found := b.index[id]; found {
		return b.tasks[i]
	}
	return Task{TaskID: id}
}

// Status returns the status of the task with the given ID.
func (b *Backlog) Status(id TaskID) TaskStatus { return b.Task(id).Status }

// Tasks returns the tasks that have any of the given statuses.
func (b *Backlog) Tasks(status ...TaskStatus) (list []Task) {
	for _, task := range b.tasks {
		if slices.Contains(status, task.Status) {
			list = append(list, task)
		}
	}
	return list
}

// ControllerStopped reports whether the controller has stopped working, which is the case if any
// task is Stuck. Without timestamps, a task's age is unknown. The controller then counts as stopped
// if an abnormal amount of work has piled up.
func (b *Backlog) ControllerStopped() bool { return b.stopped }

// ControllerEdited returns a verdict on whether someone other than the controller wrote
// /controller. It ignores a write that is less than Timeouts.RecheckAfter old.
func (b *Backlog) ControllerEdited() RoleEdit { return b.confirmedEdit }

// ControllerInDoubt returns a task that suggests, but doesn't prove, that the controller has
// stopped working. It returns false if there is no such task.
func (b *Backlog) ControllerInDoubt() (id TaskID, found bool) {
	return b.doubtfulTask, b.doubtfulTask.Kind != 0
}

// Idle returns how long the controller has had pending work without making any progress. Tasks that
// are waiting for brokers don't count.
func (b *Backlog) Idle() (idle time.Duration) {
	for i := range b.tasks {
		if task := &b.tasks[i]; !task.AwaitsBrokers && !task.obsolete {
			idle = max(idle, task.Idle)
		}
	}
	return idle
}

// Agrees reports whether b and other have the same tasks and statuses and reach the same conclusions.
func (b *Backlog) Agrees(other *Backlog) bool {
	if b.confirmedEdit != other.confirmedEdit || b.patience != other.patience || b.loop != other.loop {
		return false
	}
	return slices.EqualFunc(b.tasks, other.tasks, func(x, y Task) bool {
		return x.TaskID == y.TaskID && x.Status == y.Status
	})
}

// NeedsRecheck reports whether rereading the znodes after a few seconds would help to distinguish
// work in progress from a real problem.
func (b *Backlog) NeedsRecheck() bool {
	if b.lacksController || b.suspectedEdit != RoleUnedited || b.HasNewSuspicion() {
		return true
	}
	return slices.ContainsFunc(b.tasks, func(t Task) bool {
		return t.Status == AgeUnknown || (t.Status == InProgress && t.momentary)
	})
}

// HasNewSuspicion reports whether a suspicious event is still too recent to judge. The event is either a
// broker restart that the controller may have missed or a possible manual edit of /controller.
func (b *Backlog) HasNewSuspicion() bool {
	hasRecentEdit := b.suspectedEdit != b.confirmedEdit
	return hasRecentEdit || b.hasTask(HandleReturn, InProgress)
}
