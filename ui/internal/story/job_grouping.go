package story

import (
	"slices"

	"kstate/model"
	"kstate/model/command"
)

// This file decides whether a controller event starts a new Job or continues the newest one.
// These events continue it:
//   - the reassignments, elections and ISR changes during a leader change, such as a drain
//   - the reports that a reassignment's new replicas have caught up
//   - a stopping broker's repeated shutdown requests, and then its exit
//   - ISR changes that follow others in the same direction, or followers that catch up soon after a job

// jobStartedBy returns the job that an event starts, or nil if the event continues the
// newest job. The step is the event's first work, or its pending step if it has done none yet.
func (l *jobLog) jobStartedBy(queued *model.QueuedEvent, step model.Step) *Job {
	job := newJob(queued, step)
	previous := l.newest()
	if previous == nil {
		return job
	}

	continues := false
	switch job.Kind {
	case Elects, Reassigns:
		if l.leaderChange != nil && !l.inLeaderChange() {
			return resumeLeaderChange(l.leaderChange, queued)
		}
		continues = l.inLeaderChange() || (job.Kind == previous.Kind && reportsCatchUp(queued.Event))
	case BrokerFails, BrokerShutsDown:
		continues = continuesShutdown(previous, job)
	case ChangesISRs:
		continues = l.inLeaderChange() || isrChangeContinues(previous, job)
	}

	if continues {
		return nil
	}
	return job
}

// resumeLeaderChange returns a job for the remainder of an interrupted leader change, starting
// with the given event.
func resumeLeaderChange(interrupted *Job, queued *model.QueuedEvent) *Job {
	remainder := *interrupted
	remainder.Cause = queued.Event
	remainder.QueuedAt = queued.EnqueuedAt
	remainder.At = 0
	remainder.milestones.nextJobRecord = command.Now
	remainder.Partitions = slices.Clone(interrupted.Partitions)
	return &remainder
}

// reportsCatchUp reports whether an event is one of those that tell the controller that a
// reassignment's new replicas have joined the ISR.
func reportsCatchUp(event model.Event) bool {
	_, ok := event.(*model.PartitionReassignmentIsrChange)
	return ok || event.State() == model.StateIsrChange
}

// continuesShutdown reports whether job is part of an unfinished controlled shutdown in previous. A
// broker repeats its shutdown request until it may stop, and its exit then looks like a failure.
func continuesShutdown(previous, job *Job) bool {
	isShuttingDown := previous.Kind == BrokerShutsDown && previous.isOpen()
	return isShuttingDown && (job.Brokers == nil || slices.Equal(job.Brokers, previous.Brokers))
}

// catchUpMillis is how long after a job's last step a follower that joins an ISR is attributed to
// that job, for example to its broker's restart.
const catchUpMillis = 30_000

// isrChangeContinues reports whether job, an ISR change, is part of the previous job.
func isrChangeContinues(previous, job *Job) bool {
	// Until the event's write is known, it isn't clear whether replicas are joining or leaving.
	directionUnknown := job.Brokers == nil
	switch {
	case previous.Kind == ChangesISRs:
		return directionUnknown || job.LeavesISRs == previous.LeavesISRs
	case previous.Kind == Reassigns && directionUnknown:
		return true
	case previous.Kind == OtherWork:
		return false
	}
	return !job.LeavesISRs && job.QueuedAt-previous.milestones.lastStepAt < catchUpMillis
}
