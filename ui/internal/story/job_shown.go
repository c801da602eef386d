package story

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file chooses the Job that the dashboard shows as the controller's current work. Usually
// that is one from the jobLog. For the present, it may also be one that the log doesn't have yet:
// the work that an event is about to start, or the failure of a broker that has just been killed.

// Job returns the job to display for frame f, or nil if the history has none. This is the
// job that the controller is working on, is about to start or has most recently finished.
func (ix *Index) Job(f *frame.Frame) *Job {
	job := ix.jobs.pending(f)
	if job == nil {
		job = ix.jobs.at(f.NextRecord())
	}
	if f.Past != nil {
		return job
	}

	// Don't show a job from before an observed failover, unless it is a leader change. kstate
	// hasn't inferred the new controller's first steps, and may never do so.
	if job != nil && !job.IsLeaderChange && job.First < ix.Cluster.epochStartRecord && f.Mode.Observes() {
		return nil
	}

	// The controller doesn't notice a killed broker until its session expires. Show the kill in the
	// meantime, unless the controller is busy with something other than ISR reports.
	if f.PendingStep == nil || isHandlingISRReport(f) {
		if killed := killedBrokersJob(f, job); killed != nil {
			return killed
		}
	}
	return job
}

// killedBrokersJob returns a job that stands for the killed brokers in f, or nil if there are
// none. latest is the job that it would replace on the screen, and may be nil.
func killedBrokersJob(f *frame.Frame, latest *Job) *Job {
	var brokers []int32
	for _, b := range f.Brokers {
		if b.State == history.BrokerKilled {
			brokers = append(brokers, b.ID)
		}
	}
	if brokers == nil {
		return nil
	}
	killed := &Job{Kind: BrokerKilled, First: f.NextRecord(), Brokers: brokers}

	// Leaders may already be dropping the brokers from their ISRs. Show that as part of the kill.
	if latest != nil && latest.Kind == ChangesISRs && (latest.LeavesISRs || latest.Brokers == nil) {
		killed.First = latest.First
		killed.At = latest.At
		killed.PartitionList = latest.PartitionList
	}
	return killed
}

// pending returns the job that the current event is about to start, if f shows the present and
// that event has done no work yet. Otherwise it returns nil. The job isn't added to the log.
func (l *jobLog) pending(f *frame.Frame) *Job {
	event := eventOfNextStep(f)
	if f.Past != nil || f.PendingStep == nil || event == nil || event.Seq == l.lastAddedEvent {
		return nil
	}
	if !isWork(f.PendingStep) && !isLikelyToWork(f, event.Event) {
		return nil
	}
	job := l.jobStartedBy(event, f.PendingStep)
	if job == nil {
		return nil
	}

	job.First = f.History.End()
	if job.Kind == BrokerFails && job.Brokers == nil {
		job.classifyByRegistrations(f)
	}
	job.readEvent(event.Event, job.First)
	job.readStep(f.PendingStep, job.First)
	return job
}

// isLikelyToWork reports whether an event can be expected to do some work. It is false for those that
// usually change nothing, such as broker responses and timers.
func isLikelyToWork(f *frame.Frame, event model.Event) bool {
	switch event.(type) {
	case *model.ZkPartitionReassignment, *model.ReplicaLeaderElection, *model.TopicDeletion:
		// These watches also fire when the controller itself removes a request from ZooKeeper.
		return f.Pause.Request != nil
	case *model.BrokerChange, *model.ControlledShutdownEvent, *model.OperatorElection,
		*model.ApiPartitionReassignment, *model.AlterPartitionReceived, *model.TopicChange,
		*model.LogDirEventNotification:
		return true
	}
	return event.State() == model.StateControllerChange
}

// isRunning reports whether the controller is in the middle of one of the job's events, or is about to
// begin the first. Frame f must show the present, and job must be the one displayed for it.
func (l *jobLog) isRunning(f *frame.Frame, job *Job) bool {
	// Unless the job is the newest one, it isn't in the log (see pending and killedBrokersJob).
	if job != l.newest() {
		return true
	}

	// An ISR report counts as work only for a reassignment.
	isInEvent := f.PendingStep != nil && f.Event != nil && f.Event.Seq == l.lastAddedEvent
	return isInEvent && (job.Kind == Reassigns || !isHandlingISRReport(f))
}

// isHandlingISRReport reports whether the event that is running in f, or is about to, is a leader's
// report of ISR changes.
func isHandlingISRReport(f *frame.Frame) bool {
	event := eventOfNextStep(f)
	return event != nil && event.Event.State() == model.StateIsrChange
}

// eventOfNextStep returns the event that the next step in f starts or belongs to, or nil.
func eventOfNextStep(f *frame.Frame) *model.QueuedEvent {
	if begin, ok := f.PendingStep.(*model.Begin); ok {
		return &begin.Event
	}
	return f.Event
}
