package story

import (
	"slices"

	"kstate/model"
)

// A Task is one stage of a Request. The history doesn't record stages, so they are deduced from the
// request's phases.
type Task uint8

const (
	noTask          Task = iota
	Reorders             // puts each partition's intended leader first among its replicas
	TakesOffline         // takes a failed broker's partitions offline
	ElectsLeaders        // elects new leaders
	StopsReplicas        // takes a broker's replicas offline
	AwaitsExit           // waits for a broker that is shutting down to exit
	Announces            // tells the other brokers about a broker that has started
	StartsReplicas       // brings that broker's replicas online
	AddsReplicas         // creates the new replicas of a reassignment
	Copies               // waits for them to catch up
	SwitchesOver         // brings them online, and moves the leader if necessary
	RemovesReplicas      // removes the old replicas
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

// taskOf returns the stage that phase p belongs to. It returns noTask if p doesn't identify a stage,
// which means that it continues the previous one.
func (r *Request) taskOf(p *Phase) Task {
	if r.Kind == Reassigns {
		return reassignmentTask(p)
	}
	if !p.Exists() {
		return noTask
	}

	writesAssignment := p.Intent().Is != nil
	target := p.FirstMember.To
	switch {
	case p.Reorders > 0 || writesAssignment:
		return Reorders
	case p.Election != nil || target.Partition == model.OnlinePartition:
		return ElectsLeaders
	case r.Kind == BrokerShutsDown:
		// The controller is stopping the broker's follower replicas or responding to the broker.
		return AwaitsExit
	case target.Partition == model.OfflinePartition:
		return TakesOffline
	case target.Replica == model.OnlineReplica:
		return StartsReplicas
	case target.Replica == model.OfflineReplica:
		return StopsReplicas
	}
	return noTask
}

// reassignmentTask is like taskOf, for a phase of a partition reassignment.
//
// Kafka: KafkaController.onPartitionReassignment, phases A and B.
func reassignmentTask(p *Phase) Task {
	intent := p.Intent()
	writesAssignment := intent.Is != nil
	target := p.FirstMember.To.Replica

	switch {
	case writesAssignment && intent.Is.IsBeingReassigned(), target == model.NewReplica:
		return AddsReplicas
	case intent.ISRs != nil:
		return Copies
	case p.Election != nil, target == model.OnlineReplica:
		return SwitchesOver
	case writesAssignment && intent.Was.IsBeingReassigned(), target != model.NoReplicaState:
		return RemovesReplicas
	}
	return noTask
}

// AwaitedTask returns the stage in which r is waiting for something outside the controller, for example
// for new replicas to catch up. It returns noTask if r is finished. Call it only when the
// controller has no work to do for r.
func (r *Request) AwaitedTask(f *model.Frame) Task {
	switch {
	case r.Kind == MovesLeaders && !r.isClosed(f):
		return ElectsLeaders
	case r.Kind == BrokerShutsDown && !r.isClosed(f):
		return AwaitsExit
	case r.Kind == Reassigns && r.isStillReassigning(f.Cluster()):
		return Copies
	}
	return noTask
}

// isStillReassigning reports whether any of r's partitions is being reassigned in v.
func (r *Request) isStillReassigning(v *model.View) bool {
	for _, p := range r.Partitions {
		if v.Assignment(p.TopicPartition).IsBeingReassigned() {
			return true
		}
	}

	// If r has more partitions than it lists, any reassignment may be one of them.
	return r.hasUnlistedPartitions() && v.ReassigningCount() > 0
}

// Stage returns the index in r.Tasks of the stage in progress as of frame f, or len(r.Tasks()) if r
// is finished.
func (w *Following) Stage(f *model.Frame, r *Request) int {
	tasks := r.Tasks()
	last, next := w.Cluster.Around(f)
	if w.hasWorkFor(f, r, &next) {
		return w.activeStage(f, r, &next)
	}

	// A leader change for kstate's own controller is announced before its first phase.
	hasStarted := last.Exists() && last.First >= r.First
	if !hasStarted && r.Kind == MovesLeaders && !f.Mode.Beside() && !r.isClosed(f) {
		return 0
	}

	if awaited := r.AwaitedTask(f); awaited != noTask {
		return slices.Index(tasks, awaited)
	}
	return len(tasks)
}

// hasWorkFor reports whether the controller has more to do for r right after frame f. The phase that
// follows f is next.
func (w *Following) hasWorkFor(f *model.Frame, r *Request, next *Phase) bool {
	// ISR changes are a stage of a reassignment. For other requests, they are only a side effect.
	isSideEffect := r.Kind != Reassigns && next.Intent().ISRs != nil
	if next.Exists() && next.First < r.milestones.nextRequestRecord && !isSideEffect {
		return true
	}
	return f.Past == nil && w.requests.isRunning(f, r)
}

// maxPhasesSearched is how far activeStage looks back for a phase that identifies the stage.
const maxPhasesSearched = 16

// activeStage is like Stage, for a request that the controller is working on. The phase that follows
// f is next.
func (w *Following) activeStage(f *model.Frame, r *Request, next *Phase) int {
	tasks := r.Tasks()
	if r.Kind == BrokerShutsDown && r.isClosed(f) {
		return slices.Index(tasks, StopsReplicas)
	}

	// Use the next phase if it identifies a stage, and otherwise the latest one that does.
	if stage := slices.Index(tasks, r.taskOf(next)); stage >= 0 {
		return stage
	}
	phases := w.Cluster.Phases
	done := w.Cluster.PhasesDone(f)
	for i := done - 1; i >= max(0, done-maxPhasesSearched) && phases[i].First >= r.First; i-- {
		if stage := slices.Index(tasks, r.taskOf(&phases[i])); stage >= 0 {
			return stage
		}
	}

	// A leader change that was interrupted by other work may resume with its election.
	if r.Kind == MovesLeaders && r.Cause != nil && r.Cause.State() == model.StateManualLeaderBalance {
		return slices.Index(tasks, ElectsLeaders)
	}
	return 0
}
