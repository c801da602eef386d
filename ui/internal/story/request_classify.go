package story

import "kstate/model"

// This file works out the kind of a new Request, and the brokers that it is about. The event that
// starts the request gives a first guess, which the event's first step then refines.

// newRequest returns a request for the given event, without its position in the history. The step is
// the event's first piece of work, or its pending step if it has done none yet.
func newRequest(queued *model.QueuedEvent, step model.Step) *Request {
	r := &Request{Cause: queued.Event, QueuedAt: queued.EnqueuedAt, milestones: noMilestones}
	r.classifyByCause()
	r.classifyByStep(step)
	return r
}

// classifyByCause sets r's kind, and if possible its brokers, from its first event.
func (r *Request) classifyByCause() {
	switch r.Cause.State() {
	case model.StateAutoLeaderBalance, model.StateManualLeaderBalance,
		model.StateUncleanLeaderElectionEnable, model.StateTopicUncleanLeaderElectionEnable:
		r.Kind = Elects
	case model.StateAlterPartitionReassignment:
		r.Kind = Reassigns
	case model.StateControlledShutdown:
		r.Kind = BrokerShutsDown
	case model.StateIsrChange:
		r.Kind = ChangesISRs
	}

	switch event := r.Cause.(type) {
	case *model.BrokerChange:
		// The event doesn't say what has changed. Assume a failure until a step shows otherwise.
		r.Kind = BrokerFails
	case *model.NewTerm:
		if event.Abandons != "" {
			r.Kind = Abandons
		}
	case *model.ControlledShutdownEvent:
		r.Brokers = []int32{event.Request.BrokerID}
	}
}

// classifyByStep refines r's kind and brokers with what a step of its first event reveals.
func (r *Request) classifyByStep(step model.Step) {
	switch step := step.(type) {
	case *model.Link:
		// The controller opens or closes its channel to a broker.
		r.Brokers = []int32{step.Broker.ID}
		if r.Kind == BrokerFails && step.Up {
			r.Kind = BrokerStarts
		}
	case *model.Call:
		if step.Intent == nil || step.Intent.ISRs == nil {
			return
		}
		change := step.Intent.ISRs[0]
		r.Brokers = []int32{change.Broker}
		r.LeavesISRs = change.Left
		if change.Adding {
			// A replica that a reassignment is adding has caught up.
			r.Kind = Reassigns
		}
	}
}

// classifyByRegistrations sets the kind and brokers of a broker change before the controller has
// read the registrations in ZooKeeper. As in Kafka, brokers that have started come first.
func (r *Request) classifyByRegistrations(f *model.Frame) {
	var started []int32
	for id, epoch := range f.Registered {
		if b := f.Cluster().Broker(id); b == nil || b.Epoch != epoch {
			started = withBroker(started, id)
		}
	}
	if started != nil {
		r.Kind = BrokerStarts
		r.Brokers = started
		return
	}

	var gone []int32
	for _, b := range f.Cluster().Brokers() {
		if !f.IsRegistered(b.ID) {
			gone = withBroker(gone, b.ID)
		}
	}
	r.Brokers = gone
}
