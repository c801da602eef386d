package state

import "time"

// taskTimes holds the measurements by which a task is judged.
type taskTimes struct {
	readyAt int64 // when the task became possible, by kstate's clock; 0 if unknown

	age    time.Duration // the time since readyAt
	waited time.Duration // the part of that time since the task last made progress or a controller was elected
	idle   time.Duration // the part of the wait since the controller made progress on anything

	ageKnown  bool
	idleKnown bool
}

// measureTask works out how long a task has been waiting as of t.Now.
func (b *Backlog) measureTask(task *Task, t *Timing) taskTimes {
	// A broker that goes down leaves no timestamp, so use the time at which kstate saw it go.
	times := taskTimes{readyAt: t.toLocalTime(task.readyAt)}
	if task.Kind == ReplaceBroker {
		times.readyAt = t.Departed[task.Broker]
	}
	times.age, times.ageKnown = t.ageOf(times.readyAt)

	// The election of a new controller restarts the wait.
	waitingSince := max(times.readyAt, t.toLocalTime(task.advancedAt), t.toLocalTime(b.electedAt))
	times.waited, _ = t.ageOf(waitingSince)
	times.idle, times.idleKnown = t.ageOf(max(waitingSince, t.toLocalTime(b.lastWriteAt), t.Advanced))
	return times
}
