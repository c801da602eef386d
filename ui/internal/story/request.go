package story

import "kstate/model"

// A RequestKind classifies the controller's work by its trigger, such as a reassignment request or
// a broker failure.
type RequestKind uint8

const (
	OtherWork       RequestKind = iota // such as a new topic or a failover; for deletions, see Deletion
	Elects                             // a leader election on its own
	MovesLeaders                       // a leader change, such as a drain: reorders replicas, then elects
	Reassigns                          // a partition reassignment
	BrokerKilled                       // a simulated broker was killed, and its session has yet to expire
	BrokerFails                        // a broker's registration has disappeared
	BrokerShutsDown                    // a controlled shutdown
	BrokerStarts                       // a broker has registered
	ChangesISRs                        // leaders report that replicas have joined or left their ISRs
	Abandons                           // the operator has cancelled another request
)

// A Request is a unit of controller work, such as draining a broker or handling its failure. It may
// span several controller events. It is what the dashboard names as the controller's current job,
// and need not be a request in Kafka's protocol.
type Request struct {
	Kind     RequestKind
	First    int   // number of its first record in the history
	At       int64 // when its work started, in Unix milliseconds; 0 until then
	QueuedAt int64 // when its first event was queued, in Unix milliseconds

	Cause model.Event // its first event; nil if it starts with a note in the history instead
	What  string      // describes a leader change, as in "drain broker 1"; empty for other requests

	// Brokers lists the brokers that fail, stop or start, or that join or leave ISRs. It is sorted,
	// and is nil until they are known.
	Brokers    []int32
	LeavesISRs bool // the brokers leave ISRs instead of joining them

	// Partitions lists the first few affected partitions, with those of Kafka's internal topics last.
	// Count is a lower bound on the number of affected partitions.
	Partitions []*Partition
	Count      int

	// These record numbers are model.Now, which is later than any record, until the record exists.
	nextRequestRecord int // the first record of the next request
	closingRecord     int // the note that ends a leader change, or the exit of a broker that shuts down

	lastStepAt           int64 // in Unix milliseconds; ignores the handling of ISR reports
	lastTransitionRecord int   // 0 if there has been no transition
	reassignmentsStarted int

	// A reorder is a write that changes the order of one partition's replicas.
	reorderRecords         []int
	rejectedReorderRecords []int // the reorders that ZooKeeper rejected
	reordersRequested      int   // the total in all batches so far

	overflow Partition // absorbs updates to a partition for which Partitions has no room
}

// Reordered returns the progress of a request that changes leaders by reordering replicas. The
// first result is the number of partitions reordered as of frame f. The second is the number of
// partitions for which a reordering has been requested so far.
func (r *Request) Reordered(f *model.Frame) (done, requested int) {
	return countBefore(r.reorderRecords, f.Moment()), r.reordersRequested
}

// RejectedReorders returns how many of the request's replica reorders ZooKeeper has rejected as of frame f.
func (r *Request) RejectedReorders(f *model.Frame) int {
	return countBefore(r.rejectedReorderRecords, f.Moment())
}

// isLeaderChange reports whether r was announced as a leader change by a note in the history. Its
// kind is then MovesLeaders, or Elects if it turns out to need no reorders.
func (r *Request) isLeaderChange() bool { return r.What != "" }

// isClosed reports whether a leader change has ended, or a broker that shuts down has exited, as of
// frame f.
func (r *Request) isClosed(f *model.Frame) bool { return r.closingRecord < f.Moment() }

// Request returns the request to display for frame f, or nil if the history has none. This is the
// request that the controller is working on, is about to start or has most recently finished.
func (w *Following) Request(f *model.Frame) *Request {
	r := w.requests.pending(f)
	if r == nil {
		r = w.requests.at(f.Moment())
	}
	if f.Past != nil {
		return r
	}

	// Don't show a request from before an observed failover, unless it is a leader change. kstate
	// hasn't inferred the new controller's first steps, and may never do so.
	if r != nil && !r.isLeaderChange() && r.First < w.Cluster.epochStartRecord && f.Mode.Beside() {
		return nil
	}

	// The controller doesn't notice a killed broker until its session expires. Show the kill in the
	// meantime, unless the controller is busy with something other than ISR reports.
	if f.At == nil || isHandlingISRReport(f) {
		if killed := killedBrokersRequest(f, r); killed != nil {
			return killed
		}
	}
	return r
}

// killedBrokersRequest returns a request that stands for the killed brokers in f, or nil if there are
// none. latest is the request that it would replace on the screen, and may be nil.
func killedBrokersRequest(f *model.Frame, latest *Request) *Request {
	var brokers []int32
	for _, b := range f.Brokers {
		if b.State == model.BrokerKilled {
			brokers = append(brokers, b.ID)
		}
	}
	if brokers == nil {
		return nil
	}
	killed := &Request{Kind: BrokerKilled, First: f.Moment(), Brokers: brokers}

	// Leaders may already be dropping the brokers from their ISRs. Show that as part of the kill.
	if latest != nil && latest.Kind == ChangesISRs && (latest.LeavesISRs || latest.Brokers == nil) {
		killed.First = latest.First
		killed.At = latest.At
		killed.Partitions = latest.Partitions
		killed.Count = latest.Count
	}
	return killed
}

// isHandlingISRReport reports whether the event that is running in f, or is about to, is a leader's
// report of ISR changes.
func isHandlingISRReport(f *model.Frame) bool {
	event := eventOfNextStep(f)
	return event != nil && event.Event.State() == model.StateIsrChange
}

// eventOfNextStep returns the event that the next step in f starts or belongs to, or nil.
func eventOfNextStep(f *model.Frame) *model.QueuedEvent {
	if begin, ok := f.At.(*model.Begin); ok {
		return &begin.Event
	}
	return f.Event
}

// newRequest returns a request for the given event, without its position in the history. The step is
// the event's first piece of work, or its pending step if it has done none yet.
func newRequest(queued *model.QueuedEvent, step model.Step) *Request {
	r := &Request{
		Cause:             queued.Event,
		QueuedAt:          queued.EnqueuedAt,
		nextRequestRecord: model.Now,
		closingRecord:     model.Now,
	}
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
