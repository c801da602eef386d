package story

import "kstate/model"

// This file chooses the Request that the dashboard names as the controller's current job. Usually
// that is one from the requestLog. For the present, it may also be one that the log doesn't have yet:
// the work that an event is about to start, or the failure of a broker that has just been killed.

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
	if r != nil && !r.IsLeaderChange && r.First < w.Cluster.epochStartRecord && f.Mode.Beside() {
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
		killed.PartitionList = latest.PartitionList
	}
	return killed
}

// pending returns the request that the current event is about to start, if f shows the present and
// that event has done no work yet. Otherwise it returns nil. The request isn't added to the log.
func (l *requestLog) pending(f *model.Frame) *Request {
	event := eventOfNextStep(f)
	if f.Past != nil || f.At == nil || event == nil || event.Seq == l.lastAddedEvent {
		return nil
	}
	if !isWork(f.At) && !isLikelyToWork(f, event.Event) {
		return nil
	}
	r := l.requestStartedBy(event, f.At)
	if r == nil {
		return nil
	}

	r.First = f.History.End()
	if r.Kind == BrokerFails && r.Brokers == nil {
		r.classifyByRegistrations(f)
	}
	r.readEvent(event.Event, r.First)
	r.readStep(f.At, r.First)
	return r
}

// isLikelyToWork reports whether an event can be expected to do some work. It is false for those that
// usually change nothing, such as broker responses and timers.
func isLikelyToWork(f *model.Frame, event model.Event) bool {
	switch event.(type) {
	case *model.ZkPartitionReassignment, *model.ReplicaLeaderElection, *model.TopicDeletion:
		// These watches also fire when the controller itself removes a request from ZooKeeper.
		return f.Request != nil
	case *model.BrokerChange, *model.ControlledShutdownEvent, *model.OperatorElection,
		*model.ApiPartitionReassignment, *model.AlterPartitionReceived, *model.TopicChange,
		*model.LogDirEventNotification:
		return true
	}
	return event.State() == model.StateControllerChange
}

// isRunning reports whether the controller is in the middle of one of r's events, or is about to
// begin the first. Frame f must show the present, and r must be the request displayed for it.
func (l *requestLog) isRunning(f *model.Frame, r *Request) bool {
	// Unless r is the newest request, it isn't in the log (see pending and killedBrokersRequest).
	if r != l.newest() {
		return true
	}

	// An ISR report counts as work only for a reassignment.
	isInEvent := f.At != nil && f.Event != nil && f.Event.Seq == l.lastAddedEvent
	return isInEvent && (r.Kind == Reassigns || !isHandlingISRReport(f))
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
