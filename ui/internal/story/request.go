package story

import (
	"slices"

	"kstate/model"
)

// A RequestKind classifies the controller's work by its trigger, such as a reassignment request or
// a broker failure.
type RequestKind uint8

const (
	OtherWork    RequestKind = iota // such as a new topic or a new controller; a deletion has its own type
	Elects                          // an election alone
	MovesLeaders                    // a named leader, a balance, a drain or a restore: reorders, then elections
	Reassigns
	BrokerKilled // in the lab, until its session expires
	BrokerFails
	BrokerShutsDown
	BrokerStarts
	ChangesISRs
	Abandons // one of the others
)

// A Request is a unit of controller work, such as draining a broker or handling its failure. It may
// span several controller events.
type Request struct {
	Kind    RequestKind
	First   int         // its first record
	At      int64       // of its first work, ms since 1970; 0 before that
	Queued  int64       // when its first event was, ms since 1970
	Cause   model.Event // its first event; nil if it begins with a remark
	What    string      // of a change of leaders: drain broker 1
	Brokers []int32     // that fail, stop or start, or whose ISRs change; sorted, and nil if not known yet
	Leaves  bool        // they leave ISRs

	// Partitions are the first ones that it is about, with those of Kafka's own topics last. Count is how many there
	// are at least.
	Partitions []*Partition
	Count      int

	// Records, or model.Now while there is none.
	end    int // the first of the next request
	closed int // the remark that ends a change of leaders, or where a broker that shuts down is gone

	lastAt    int64     // of its last step
	lastMove  int       // the record of its last transition; 0 if it has had none
	moves     int       // partitions whose reassignment has begun
	reorders  []int     // the records that have reordered a partition
	rejected  []int     // those of them that ZooKeeper has rejected
	toReorder int       // how many the batches so far have asked for
	spare     Partition // absorbs updates for a partition that is not kept
}

// Reordered returns the progress of a request that changes leaders by reordering replicas. The
// first result is the number of partitions reordered as of frame f. The second is the number of
// partitions for which a reordering has been requested so far.
func (r *Request) Reordered(f *model.Frame) (n, of int) {
	return countBefore(r.reorders, f.Moment()), r.toReorder
}

// RejectedReorders returns how many of the request's replica reorders ZooKeeper has rejected as of frame f.
func (r *Request) RejectedReorders(f *model.Frame) int { return countBefore(r.rejected, f.Moment()) }

// A Task is one stage of a Request.
type Task uint8

const (
	noTask Task = iota
	Reorders
	TakesOffline // partitions
	ElectsLeaders
	StopsReplicas
	AwaitsExit // of a broker
	Announces  // a broker to the others
	StartsReplicas
	AddsReplicas
	Copies
	SwitchesOver
	RemovesReplicas
)

var tasksByKind = map[RequestKind][]Task{
	MovesLeaders:    {Reorders, ElectsLeaders},
	Reassigns:       {AddsReplicas, Copies, SwitchesOver, RemovesReplicas},
	BrokerFails:     {TakesOffline, ElectsLeaders, StopsReplicas},
	BrokerShutsDown: {ElectsLeaders, AwaitsExit, StopsReplicas},
	BrokerStarts:    {Announces, StartsReplicas, ElectsLeaders},
}

// Tasks returns the request's stages in order, or nil if its kind has none. A standalone election
// uses ElectionStage instead.
func (r *Request) Tasks() []Task { return tasksByKind[r.Kind] }

// taskOf is the stage to which a phase belongs, or noTask if it only goes on with the one before.
func (r *Request) taskOf(p *Phase) Task {
	if r.Kind == Reassigns {
		return reassignmentTask(p)
	}
	switch to := p.Member.To; {
	case !p.Exists():
	case p.Reorders > 0, p.Intent().Is != nil:
		return Reorders
	case p.Election != nil, to.Partition == model.OnlinePartition:
		return ElectsLeaders
	case r.Kind == BrokerShutsDown: // its followers are stopped, and it gets its answer
		return AwaitsExit
	case to.Partition == model.OfflinePartition:
		return TakesOffline
	case to.Replica == model.OnlineReplica:
		return StartsReplicas
	case to.Replica == model.OfflineReplica:
		return StopsReplicas
	}
	return noTask
}

// Kafka: KafkaController.onPartitionReassignment, phases A and B.
func reassignmentTask(p *Phase) Task {
	switch intent, to := p.Intent(), p.Member.To.Replica; {
	case intent.Is != nil && intent.Is.IsBeingReassigned(), to == model.NewReplica:
		return AddsReplicas
	case intent.ISRs != nil:
		return Copies
	case p.Election != nil, to == model.OnlineReplica:
		return SwitchesOver
	case intent.Is != nil && intent.Was.IsBeingReassigned(), to != model.NoReplicaState:
		return RemovesReplicas
	}
	return noTask
}

// Awaited returns the stage in which r is waiting for something outside the controller, for example
// for new replicas to catch up. It returns noTask if r is finished. Call it only when the
// controller has no work to do for r.
func (r *Request) Awaited(f *model.Frame) Task {
	v := f.Cluster()
	moving := func(p *Partition) bool { return v.Assignment(p.TopicPartition).IsBeingReassigned() }
	switch {
	case r.Kind == MovesLeaders && r.closed >= f.Moment():
		return ElectsLeaders
	case r.Kind == BrokerShutsDown && r.closed >= f.Moment():
		return AwaitsExit
	case r.Kind != Reassigns:
	case slices.ContainsFunc(r.Partitions, moving), r.Count > len(r.Partitions) && v.ReassigningCount() > 0:
		return Copies
	}
	return noTask
}

// phasesSearched is how far Stage looks back for a phase that shows the stage.
const phasesSearched = 16

// Stage returns the index in r.Tasks of the stage in progress as of frame f, or len(r.Tasks()) if r
// is finished.
func (w *Following) Stage(f *model.Frame, r *Request) int {
	s, tasks := &w.Cluster, r.Tasks()
	last, next := s.Around(f)
	aftermath := r.Kind != Reassigns && next.Intent().ISRs != nil
	goesOn := next.Exists() && next.First < r.end && !aftermath || f.Past == nil && w.requests.isRunning(f, r)
	begun := last.Exists() && last.First >= r.First
	switch {
	case !goesOn && !begun && r.Kind == MovesLeaders && !f.Mode.Beside() && r.closed >= f.Moment():
		return 0
	case !goesOn && r.Awaited(f) == noTask:
		return len(tasks)
	case !goesOn:
		return slices.Index(tasks, r.Awaited(f))
	case r.Kind == BrokerShutsDown && r.closed < f.Moment():
		return slices.Index(tasks, StopsReplicas)
	}
	at := slices.Index(tasks, r.taskOf(&next))
	done := s.Done(f)
	for i := done - 1; at < 0 && i >= max(0, done-phasesSearched) && s.Phases[i].First >= r.First; i-- {
		at = slices.Index(tasks, r.taskOf(&s.Phases[i]))
	}
	if at < 0 && r.Kind == MovesLeaders && r.Cause != nil && r.Cause.State() == model.StateManualLeaderBalance { // it was interrupted
		return slices.Index(tasks, ElectsLeaders)
	}
	return max(at, 0)
}

// Request returns the request to display for frame f, or nil if the history has none. This is the
// request that the controller is working on, is about to start or has most recently finished.
func (w *Following) Request(f *model.Frame) *Request {
	r := w.requests.pending(f)
	if r == nil {
		r = w.requests.at(f.Moment())
	}
	if r != nil && r.What == "" && r.First < w.Cluster.term && f.Mode.Beside() && f.Past == nil {
		return nil // the new controller's first steps have not been inferred, and may never be
	}
	if f.Past != nil || f.At != nil && !reportsISRs(f) {
		return r
	}
	killed := &Request{Kind: BrokerKilled, First: f.Moment()}
	if r != nil && r.Kind == ChangesISRs && (r.Leaves || r.Brokers == nil) {
		killed = &Request{Kind: BrokerKilled, First: r.First, At: r.At, Partitions: r.Partitions, Count: r.Count}
	}
	for _, b := range f.Brokers {
		if b.State == model.BrokerKilled {
			killed.Brokers = append(killed.Brokers, b.ID)
		}
	}
	if killed.Brokers != nil {
		return killed
	}
	return r
}
