package story

import (
	"slices"
	"sort"

	"kstate/model"
)

// A requestLog groups the history's events into Requests. An event is added to a request only after
// the event has made a decision or had an effect. Many events change nothing, and this rule keeps
// them out of the display.
type requestLog struct {
	read int // how many records
	all  []*Request

	event      model.QueuedEvent // the last one that has begun
	eventFirst int               // its first record
	joined     uint64            // the last event that is part of a request
	moving     *Request          // the last part of the change of leaders under way; nil if there is none
	run        int               // how many transitions or decisions have come in a row
}

func (l *requestLog) update(h model.HistoryView) {
	for n := max(l.read, h.First); n < h.End(); n++ {
		rec := h.Record(n)
		if l.moving != nil {
			l.moving.noteReorderResult(h)
		}
		l.countInRun(rec)
		if l.run <= runRead {
			l.note(rec, n)
		}
	}
	l.read = max(l.read, h.End())
	for len(l.all) > 1 && l.all[1].First <= h.First {
		l.all[0] = nil
		l.all = l.all[1:]
	}
}

// runRead is how many records of a run are read. They are sorted by partition, and a request keeps only the first ones.
const runRead = 1000

// countInRun lets a run of transitions or decisions tell how many partitions its request is about.
func (l *requestLog) countInRun(rec *model.Record) {
	switch rec.Step.(type) {
	case *model.MovePartition, *model.MoveReplica, *model.RefusePartition, *model.Elect:
		if !rec.BeginsPhase {
			l.run++
			return
		}
	}
	if l.run > partitionsKept && l.newest() != nil {
		l.newest().atLeast(l.run)
	}
	l.run = 0
	if rec.IsTransition() {
		l.run = 1
	}
}

// at is the last request that has begun at a record, or nil.
func (l *requestLog) at(n int) *Request {
	if i := sort.Search(len(l.all), func(i int) bool { return l.all[i].First > n }); i > 0 {
		return l.all[i-1]
	}
	return nil
}

// newest is nil if there is no request.
func (l *requestLog) newest() *Request {
	if len(l.all) == 0 {
		return nil
	}
	return l.all[len(l.all)-1]
}

func (l *requestLog) add(r *Request) {
	if before := l.newest(); before != nil {
		before.end = r.First
	}
	if r.What != "" {
		l.moving = r
	}
	l.all = append(l.all, r)
}

func (l *requestLog) note(rec *model.Record, n int) {
	if rec.Step == nil {
		l.noteInput(rec, n)
		return
	}
	if begin, ok := rec.Step.(*model.Begin); ok {
		l.event, l.eventFirst = begin.Event, n
		if l.isMoving() { // its next leaders are known before it has done anything
			l.newest().noteEvent(l.event.Event, n)
		}
	}
	if rec.Passed || rec.Aside != 0 || rec.EventSeq == 0 || rec.EventSeq != l.event.Seq {
		return
	}
	if l.joined != l.event.Seq {
		if !isWork(rec.Step) {
			return
		}
		l.joined = l.event.Seq
		if r := l.begunBy(&l.event, rec.Step); r != nil {
			r.First, r.At = l.eventFirst, rec.At
			l.add(r)
		}
		if !l.isMoving() || l.moving.First == l.eventFirst { // otherwise that was done at its Begin
			l.newest().noteEvent(l.event.Event, l.eventFirst)
		}
	}
	r := l.newest()
	r.noteStep(rec.Step, n)
	if rec.IsTransition() {
		r.lastMove = n
	}
	if l.event.Event.State() != model.StateIsrChange {
		r.lastAt = rec.At
	}
}

// isWork tells that a step shows what its event is about.
func isWork(s model.Step) bool {
	switch s.(type) {
	case *model.Elect, *model.Link:
		return true
	}
	return InPhase(&model.Record{Step: s})
}

// noteInput follows a change of leaders. Of another controller, only its writes are known.
func (l *requestLog) noteInput(rec *model.Record, n int) {
	r := l.newest()
	remark, _ := rec.Input.(*model.Remarked)
	switch {
	case remark != nil && remark.Leaders == model.Begins:
		if l.moving == nil { // the first remark is kstate's own, which has the name
			l.add(&Request{Kind: MovesLeaders, What: remark.Text, First: n, At: rec.At, end: model.Now, closed: model.Now})
		}
	case remark != nil && remark.Leaders == model.Ends:
		l.moving = nil
		if r != nil && r.What != "" {
			r.closed = min(r.closed, n)
		}
	case rec.Changed != nil && r != nil && r.Kind == MovesLeaders && r.closed == model.Now:
		for _, c := range rec.Changed.Changes {
			r.noteWrite(c, n)
		}
	}
}

// isMoving tells that the newest request is the change of leaders under way.
func (l *requestLog) isMoving() bool { return l.moving != nil && l.newest() == l.moving }

// aftermathMillis is for how long followers that catch up belong to the request before, such as their broker's return.
const aftermathMillis = 30_000

// begunBy is the request that an event begins, or nil if it goes on with the newest. step is its first piece of work,
// or its Begin.
func (l *requestLog) begunBy(queued *model.QueuedEvent, step model.Step) *Request {
	event := queued.Event
	r := &Request{Cause: event, Queued: queued.EnqueuedAt, end: model.Now, closed: model.Now}
	r.classify(step)
	before := l.newest()
	if before == nil {
		return r
	}
	same := before.Kind == r.Kind
	switch r.Kind {
	case Elects, Reassigns:
		_, catchesUp := event.(*model.PartitionReassignmentIsrChange)
		switch {
		case l.isMoving():
			return nil
		case l.moving != nil: // something has come between two of its events
			rest := *l.moving
			rest.Cause, rest.Queued, rest.At, rest.end = event, r.Queued, 0, model.Now
			rest.Partitions = slices.Clone(rest.Partitions)
			return &rest
		case same && (catchesUp || event.State() == model.StateIsrChange):
			return nil
		}
	case BrokerFails, BrokerShutsDown: // a broker asks until it may stop, and then its znode goes
		if before.Kind == BrokerShutsDown && before.closed == model.Now && (r.Brokers == nil || slices.Equal(r.Brokers, before.Brokers)) {
			return nil
		}
	case ChangesISRs:
		unknown := r.Brokers == nil
		follows := before.Kind != OtherWork && !r.Leaves && queued.EnqueuedAt-before.lastAt < aftermathMillis
		if same && (unknown || r.Leaves == before.Leaves) || !same && follows || before.Kind == Reassigns && unknown || l.isMoving() {
			return nil
		}
	}
	return r
}

// classify sets the kind from the event, and from what its first step shows.
func (r *Request) classify(step model.Step) {
	switch r.Cause.State() {
	case model.StateAutoLeaderBalance, model.StateManualLeaderBalance, model.StateUncleanLeaderElectionEnable,
		model.StateTopicUncleanLeaderElectionEnable:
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
		r.Kind = BrokerFails
	case *model.NewTerm:
		if event.Abandons != "" {
			r.Kind = Abandons
		}
	case *model.ControlledShutdownEvent:
		r.Brokers = []int32{event.Request.BrokerID}
	}
	switch step := step.(type) {
	case *model.Link:
		r.Brokers = []int32{step.Broker.ID}
		if r.Kind == BrokerFails && step.Up {
			r.Kind = BrokerStarts
		}
	case *model.Call:
		if step.Intent != nil && step.Intent.ISRs != nil {
			first := step.Intent.ISRs[0]
			r.Brokers, r.Leaves = []int32{first.Broker}, first.Left
			if first.Adding {
				r.Kind = Reassigns
			}
		}
	}
}

// pending is the request of an event that has done no work yet, in the present; nil if there is none.
func (l *requestLog) pending(f *model.Frame) *Request {
	event := eventOf(f)
	if f.Past != nil || f.At == nil || event == nil || event.Seq == l.joined || !isWork(f.At) && !promisesWork(f, event.Event) {
		return nil
	}
	r := l.begunBy(event, f.At)
	if r == nil {
		return nil
	}
	r.First = f.History.End()
	if r.Kind == BrokerFails && r.Brokers == nil {
		r.compareBrokers(f)
	}
	r.noteEvent(event.Event, r.First)
	r.noteStep(f.At, r.First)
	return r
}

// promisesWork is false for the events that mostly change nothing: answers, timers, and the watch that fires when the
// controller has removed a request.
func promisesWork(f *model.Frame, event model.Event) bool {
	switch event.(type) {
	case *model.ZkPartitionReassignment, *model.ReplicaLeaderElection, *model.TopicDeletion:
		return f.Request != nil
	case *model.BrokerChange, *model.ControlledShutdownEvent, *model.OperatorElection, *model.ApiPartitionReassignment,
		*model.AlterPartitionReceived, *model.TopicChange, *model.LogDirEventNotification:
		return true
	}
	return event.State() == model.StateControllerChange
}

// isRunning tells that the controller is in the middle of an event of a request, or is about to begin its first.
func (l *requestLog) isRunning(f *model.Frame, r *Request) bool {
	return r != l.newest() || f.At != nil && f.Event != nil && f.Event.Seq == l.joined && (r.Kind == Reassigns || !reportsISRs(f))
}

// compareBrokers names the brokers that have come or gone before the controller has read that. As in Kafka, those that
// have come are first.
func (r *Request) compareBrokers(f *model.Frame) {
	var come, gone []int32
	for id, epoch := range f.Registered {
		if b := f.Cluster().Broker(id); b == nil || b.Epoch != epoch {
			come = withBroker(come, id)
		}
	}
	for _, b := range f.Cluster().Brokers() {
		if !f.IsRegistered(b.ID) {
			gone = withBroker(gone, b.ID)
		}
	}
	r.Brokers = gone
	if come != nil {
		r.Kind, r.Brokers = BrokerStarts, come
	}
}

// reportsISRs tells that the event which runs in a frame, or is about to, is a leader's report of its ISRs.
func reportsISRs(f *model.Frame) bool {
	event := eventOf(f)
	return event != nil && event.Event.State() == model.StateIsrChange
}

// eventOf is the event of the next step; nil if there is none.
func eventOf(f *model.Frame) *model.QueuedEvent {
	if begin, ok := f.At.(*model.Begin); ok {
		return &begin.Event
	}
	return f.Event
}
