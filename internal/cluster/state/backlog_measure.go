package state

import "time"

// taskTimes holds the measurements from which a task's status is derived. A task's wait restarts
// when it makes progress, and its idle time when the controller makes progress on anything:
//
//	readyAt      the task advances      the controller does other work      now
//	             |------------------------ waited --------------------------|
//	                                    |-------------- idle ---------------|
type taskTimes struct {
	readyAt int64 // when the task became possible, by kstate's clock; 0 if unknown

	waited time.Duration
	idle   time.Duration
	known  bool // false if a timestamp is missing or in the future; waited and idle then mean nothing
}

// measureTask works out how long a task has been waiting as of t.Now.
func (b *Backlog) measureTask(task *Task, t *Timing) taskTimes {
	readyAt := t.toLocalTime(task.readyAt)
	if task.Kind == ReplaceBroker {
		// A broker that goes down leaves no timestamp, so use the time at which kstate saw it go.
		readyAt = t.Departed[task.Broker]
	}

	// The election of a new controller also restarts the wait.
	waitingSince := max(readyAt, t.toLocalTime(task.advancedAt), t.toLocalTime(b.electedAt))
	idleSince := max(waitingSince, t.toLocalTime(b.lastWriteAt), t.Advanced)

	_, ageKnown := t.ageOf(readyAt)
	waited, _ := t.ageOf(waitingSince)
	idle, idleKnown := t.ageOf(idleSince)
	return taskTimes{readyAt: readyAt, waited: waited, idle: idle, known: ageKnown && idleKnown}
}
