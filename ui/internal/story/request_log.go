package story

import (
	"slices"
	"sort"

	"kstate/model"
)

// A requestLog groups the history's controller events into Requests. A Request is all the work that
// results from one trigger, such as a broker's failure.
//
// An event is added to a request only after the event has done some work: made a decision or had an
// effect. Many events change nothing, and this rule keeps them out of the display. At that point,
// the event either joins the newest request or starts a new one (see requestStartedBy).
//
// A leader change, such as draining a broker, is special. It consists of reassignments that reorder
// replicas, followed by elections, and nothing in those events shows that they belong together. So
// the history has a note (model.Remarked) where it begins and another where it ends. If other work
// interrupts a leader change, its remainder becomes a separate Request.
type requestLog struct {
	nextRecord int        // the first record that hasn't been read
	requests   []*Request // oldest first

	event            model.QueuedEvent // the event that began most recently
	eventFirstRecord int
	lastAddedEvent   uint64 // sequence number of the last event that was added to a request

	leaderChange *Request // the latest part of the leader change in progress; nil if there is none
	runLength    int      // number of consecutive transitions or decisions up to the last record
}

// maxRunRecords is how many records are examined in a run of transitions or election decisions. The
// rest can be skipped, because a run is sorted by partition and a request lists only the first few.
const maxRunRecords = 1000

// update reads the new records in h, and forgets old requests whose records h has dropped.
func (l *requestLog) update(h model.HistoryView) {
	for n := max(l.nextRecord, h.First); n < h.End(); n++ {
		if l.leaderChange != nil {
			l.leaderChange.checkLastReorder(h)
		}

		rec := h.Record(n)
		l.measureRun(rec)
		switch {
		case l.runLength > maxRunRecords:
			// The record is too far into a run to matter.
		case rec.Step == nil:
			l.readInput(rec, n)
		default:
			l.readStep(rec, n)
		}
	}
	l.nextRecord = max(l.nextRecord, h.End())

	for len(l.requests) > 1 && l.requests[1].First <= h.First {
		l.requests[0] = nil // let it be garbage collected
		l.requests = l.requests[1:]
	}
}

// measureRun updates l.runLength for the next record. When a long run ends, its length serves as the
// number of partitions in the request, which has too many to list.
func (l *requestLog) measureRun(rec *model.Record) {
	switch rec.Step.(type) {
	case *model.MovePartition, *model.MoveReplica, *model.RefusePartition, *model.Elect:
		if !rec.BeginsPhase {
			l.runLength++
			return
		}
	}

	// The run has ended, and rec may start the next one.
	if l.runLength > maxListedPartitions && l.newest() != nil {
		l.newest().raiseCount(l.runLength)
	}
	l.runLength = 0
	if rec.IsTransition() {
		l.runLength = 1
	}
}

// at returns the last request that started at or before record n, or nil.
func (l *requestLog) at(n int) *Request {
	started := sort.Search(len(l.requests), func(i int) bool { return l.requests[i].First > n })
	if started == 0 {
		return nil
	}
	return l.requests[started-1]
}

// newest returns the latest request, or nil if there is none.
func (l *requestLog) newest() *Request {
	if len(l.requests) == 0 {
		return nil
	}
	return l.requests[len(l.requests)-1]
}

// inLeaderChange reports whether a leader change is in progress and is also the newest request.
func (l *requestLog) inLeaderChange() bool {
	return l.leaderChange != nil && l.newest() == l.leaderChange
}

// add makes r the newest request.
func (l *requestLog) add(r *Request) {
	if previous := l.newest(); previous != nil {
		previous.nextRequestRecord = r.First
	}
	if r.isLeaderChange() {
		l.leaderChange = r
	}
	l.requests = append(l.requests, r)
}

// readInput handles rec, record number n, which isn't a step. Such records matter only to leader changes.
func (l *requestLog) readInput(rec *model.Record, n int) {
	r := l.newest()
	note, isNote := rec.Input.(*model.Remarked)
	switch {
	case isNote && note.Leaders == model.Begins:
		// A change can be announced twice: by kstate when it requests the change, and again when it
		// observes the reorders. Keep the first note, which has the better description.
		if l.leaderChange != nil {
			return
		}
		l.add(&Request{
			Kind:              MovesLeaders,
			First:             n,
			At:                rec.At,
			What:              note.Text,
			nextRequestRecord: model.Now,
			closingRecord:     model.Now,
		})

	case isNote && note.Leaders == model.Ends:
		l.leaderChange = nil
		if r != nil && r.isLeaderChange() {
			r.closingRecord = min(r.closingRecord, n)
		}

	case rec.Changed != nil && r != nil && r.Kind == MovesLeaders && r.closingRecord == model.Now:
		// If kstate only observes the controller, it learns the new leaders from the znodes.
		for _, change := range rec.Changed.Changes {
			r.readZnodeChange(change, n)
		}
	}
}

// readStep handles rec, record number n, which is a step of the controller.
func (l *requestLog) readStep(rec *model.Record, n int) {
	if begin, ok := rec.Step.(*model.Begin); ok {
		l.event = begin.Event
		l.eventFirstRecord = n

		// In a leader change, the event names the intended leaders, so show them before any work.
		if l.inLeaderChange() {
			l.newest().readEvent(l.event.Event, n)
		}
	}

	// Skip steps outside the event, and ISR reports that the debugger ran through without pausing.
	isInEvent := rec.Aside == 0 && rec.EventSeq != 0 && rec.EventSeq == l.event.Seq
	if !isInEvent || rec.Passed {
		return
	}

	if l.lastAddedEvent != l.event.Seq {
		if !isWork(rec.Step) {
			return
		}
		l.addEvent(rec)
	}

	r := l.newest()
	r.readStep(rec.Step, n)
	if rec.IsTransition() {
		r.lastTransitionRecord = n
	}
	if l.event.Event.State() != model.StateIsrChange {
		r.lastStepAt = rec.At
	}
}

// addEvent adds l.event to the newest request or to a new one, given the record of its first work.
func (l *requestLog) addEvent(firstWork *model.Record) {
	l.lastAddedEvent = l.event.Seq
	if r := l.requestStartedBy(&l.event, firstWork.Step); r != nil {
		r.First = l.eventFirstRecord
		r.At = firstWork.At
		l.add(r)
	}

	// If the event began during a leader change, readStep has already passed it to that request.
	alreadyRead := l.inLeaderChange() && l.leaderChange.First != l.eventFirstRecord
	if !alreadyRead {
		l.newest().readEvent(l.event.Event, l.eventFirstRecord)
	}
}

// isWork reports whether a step shows what its event is about. Reads and log lines don't.
func isWork(step model.Step) bool {
	switch step.(type) {
	case *model.Elect, *model.Link:
		return true
	}
	return InPhase(&model.Record{Step: step})
}

// requestStartedBy returns the request that an event starts, or nil if the event continues the
// newest request. The step is the event's first work, or its pending step if it has done none yet.
func (l *requestLog) requestStartedBy(queued *model.QueuedEvent, step model.Step) *Request {
	r := newRequest(queued, step)
	previous := l.newest()
	if previous == nil {
		return r
	}

	continues := false
	switch r.Kind {
	case Elects, Reassigns:
		if l.leaderChange != nil && !l.inLeaderChange() {
			return resumeLeaderChange(l.leaderChange, queued)
		}
		continues = l.inLeaderChange() || (r.Kind == previous.Kind && reportsCatchUp(queued.Event))
	case BrokerFails, BrokerShutsDown:
		continues = continuesShutdown(previous, r)
	case ChangesISRs:
		continues = l.inLeaderChange() || isrChangeContinues(previous, r)
	}

	if continues {
		return nil
	}
	return r
}

// resumeLeaderChange returns a request for the remainder of an interrupted leader change, starting
// with the given event.
func resumeLeaderChange(interrupted *Request, queued *model.QueuedEvent) *Request {
	remainder := *interrupted
	remainder.Cause = queued.Event
	remainder.QueuedAt = queued.EnqueuedAt
	remainder.At = 0
	remainder.nextRequestRecord = model.Now
	remainder.Partitions = slices.Clone(interrupted.Partitions)
	return &remainder
}

// reportsCatchUp reports whether an event is one of those that tell the controller that a
// reassignment's new replicas have joined the ISR.
func reportsCatchUp(event model.Event) bool {
	_, ok := event.(*model.PartitionReassignmentIsrChange)
	return ok || event.State() == model.StateIsrChange
}

// continuesShutdown reports whether r is part of an unfinished controlled shutdown in previous. A
// broker repeats its shutdown request until it may stop, and its exit then looks like a failure.
func continuesShutdown(previous, r *Request) bool {
	isShuttingDown := previous.Kind == BrokerShutsDown && previous.closingRecord == model.Now
	return isShuttingDown && (r.Brokers == nil || slices.Equal(r.Brokers, previous.Brokers))
}

// catchUpMillis is how long after a request's last step a follower that joins an ISR is attributed to
// that request, for example to its broker's restart.
const catchUpMillis = 30_000

// isrChangeContinues reports whether the ISR change r is part of the previous request.
func isrChangeContinues(previous, r *Request) bool {
	// Until the event's write is known, it isn't clear whether replicas are joining or leaving.
	directionUnknown := r.Brokers == nil
	switch {
	case previous.Kind == ChangesISRs:
		return directionUnknown || r.LeavesISRs == previous.LeavesISRs
	case previous.Kind == Reassigns && directionUnknown:
		return true
	case previous.Kind == OtherWork:
		return false
	}
	return !r.LeavesISRs && r.QueuedAt-previous.lastStepAt < catchUpMillis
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
	// Unless r is the newest request, it is one that isn't in the log yet (see pending).
	if r != l.newest() {
		return true
	}

	// An ISR report counts as work only for a reassignment.
	isInEvent := f.At != nil && f.Event != nil && f.Event.Seq == l.lastAddedEvent
	return isInEvent && (r.Kind == Reassigns || !isHandlingISRReport(f))
}
