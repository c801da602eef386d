package story

import (
	"kstate/model"
	"kstate/model/frame"
)

// This file works out the kind of a new Job, and the brokers that it is about. The event that
// starts the job gives a first guess, which the event's first step then refines.

// newJob returns a job for the given event, without its position in the history. The step is
// the event's first piece of work, or its pending step if it has done none yet.
func newJob(queued *model.QueuedEvent, step model.Step) *Job {
	job := &Job{Cause: queued.Event, QueuedAt: queued.EnqueuedAt, milestones: noMilestones}
	job.classifyByCause()
	job.classifyByStep(step)
	return job
}

// classifyByCause sets the job's kind, and if possible its brokers, from its first event.
func (job *Job) classifyByCause() {
	switch job.Cause.State() {
	case model.StateAutoLeaderBalance, model.StateManualLeaderBalance,
		model.StateUncleanLeaderElectionEnable, model.StateTopicUncleanLeaderElectionEnable:
		job.Kind = Elects
	case model.StateAlterPartitionReassignment:
		job.Kind = Reassigns
	case model.StateControlledShutdown:
		job.Kind = BrokerShutsDown
	case model.StateIsrChange:
		job.Kind = ChangesISRs
	}

	switch event := job.Cause.(type) {
	case *model.BrokerChange:
		// The event doesn't say what has changed. Assume a failure until a step shows otherwise.
		job.Kind = BrokerFails
	case *model.NewTerm:
		if event.Abandons != "" {
			job.Kind = Abandons
		}
	case *model.ControlledShutdownEvent:
		job.Brokers = []int32{event.Request.BrokerID}
	}
}

// classifyByStep refines the job's kind and brokers with what a step of its first event reveals.
func (job *Job) classifyByStep(step model.Step) {
	switch step := step.(type) {
	case *model.Link:
		// The controller opens or closes its channel to a broker.
		job.Brokers = []int32{step.Broker.ID}
		if job.Kind == BrokerFails && step.Up {
			job.Kind = BrokerStarts
		}
	case *model.Call:
		if step.Intent == nil || step.Intent.ISRs == nil {
			return
		}
		change := step.Intent.ISRs[0]
		job.Brokers = []int32{change.Broker}
		job.LeavesISRs = change.Left
		if change.Adding {
			// A replica that a reassignment is adding has caught up.
			job.Kind = Reassigns
		}
	}
}

// classifyByRegistrations sets the kind and brokers of a broker change before the controller has
// read the registrations in ZooKeeper. As in Kafka, brokers that have started come first.
func (job *Job) classifyByRegistrations(f *frame.Frame) {
	var started []int32
	for id, epoch := range f.Pause.Registered {
		if b := f.Cluster().Broker(id); b == nil || b.Epoch != epoch {
			started = withBroker(started, id)
		}
	}
	if started != nil {
		job.Kind = BrokerStarts
		job.Brokers = started
		return
	}

	var gone []int32
	for _, b := range f.Cluster().Brokers() {
		if !f.IsRegistered(b.ID) {
			gone = withBroker(gone, b.ID)
		}
	}
	job.Brokers = gone
}
