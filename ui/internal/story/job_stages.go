package story

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// A JobStage is one stage of a Job. The history doesn't record stages, so they are deduced from the
// job's phases.
type JobStage uint8

const (
	noStage         JobStage = iota
	Reorders                 // puts each partition's intended leader first among its replicas
	TakesOffline             // takes a failed broker's partitions offline
	ElectsLeaders            // elects new leaders
	StopsReplicas            // takes a broker's replicas offline
	AwaitsExit               // waits for a broker that is shutting down to exit
	Announces                // tells the other brokers about a broker that has started
	StartsReplicas           // brings that broker's replicas online
	AddsReplicas             // creates the new replicas of a reassignment
	Copies                   // waits for them to catch up
	SwitchesOver             // brings them online, and moves the leader if necessary
	RemovesReplicas          // removes the old replicas
)

var stagesByKind = map[JobKind][]JobStage{
	MovesLeaders:    {Reorders, ElectsLeaders},
	Reassigns:       {AddsReplicas, Copies, SwitchesOver, RemovesReplicas},
	BrokerFails:     {TakesOffline, ElectsLeaders, StopsReplicas},
	BrokerShutsDown: {ElectsLeaders, AwaitsExit, StopsReplicas},
	BrokerStarts:    {Announces, StartsReplicas, ElectsLeaders},
}

// Stages returns the job's stages in order, or nil if its kind has none. A standalone election
// uses ElectionStage instead.
func (job *Job) Stages() []JobStage { return stagesByKind[job.Kind] }

// stageOf returns the stage that phase p belongs to. It returns noStage if p doesn't identify a stage,
// which means that it continues the previous one.
func (job *Job) stageOf(p *Phase) JobStage {
	if job.Kind == Reassigns {
		return reassignmentStage(p)
	}
	if !p.Exists() {
		return noStage
	}

	writesAssignment := p.Intent().Is != nil
	target := p.FirstMember.To
	switch {
	case p.Reorders > 0 || writesAssignment:
		return Reorders
	case p.Election != nil || target.Partition == model.OnlinePartition:
		return ElectsLeaders
	case job.Kind == BrokerShutsDown:
		// The controller is stopping the broker's follower replicas or responding to the broker.
		return AwaitsExit
	case target.Partition == model.OfflinePartition:
		return TakesOffline
	case target.Replica == model.OnlineReplica:
		return StartsReplicas
	case target.Replica == model.OfflineReplica:
		return StopsReplicas
	}
	return noStage
}

// reassignmentStage is like stageOf, for a phase of a partition reassignment.
//
// Kafka: KafkaController.onPartitionReassignment, phases A and B.
func reassignmentStage(p *Phase) JobStage {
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
	return noStage
}

// AwaitedStage returns the stage in which the job is waiting for something outside the controller,
// for example for new replicas to catch up. It returns noStage if the job is finished. Call it only
// when the controller has no work to do for it.
func (job *Job) AwaitedStage(f *frame.Frame) JobStage {
	switch {
	case job.Kind == MovesLeaders && !job.isClosed(f):
		return ElectsLeaders
	case job.Kind == BrokerShutsDown && !job.isClosed(f):
		return AwaitsExit
	case job.Kind == Reassigns && job.isStillReassigning(f.Cluster()):
		return Copies
	}
	return noStage
}

// isStillReassigning reports whether any of the job's partitions is being reassigned in v.
func (job *Job) isStillReassigning(v *model.View) bool {
	for _, p := range job.Partitions {
		if v.Assignment(p.TopicPartition).IsBeingReassigned() {
			return true
		}
	}

	// If the job has more partitions than it lists, any reassignment may be one of them.
	return job.hasUnlistedPartitions() && v.ReassigningCount() > 0
}

// Stage returns the index in job.Stages of the stage in progress as of frame f, or len(job.Stages())
// if the job is finished.
func (ix *Index) Stage(f *frame.Frame, job *Job) int {
	stages := job.Stages()
	last, next := ix.Cluster.Around(f)
	if ix.hasWorkFor(f, job, &next) {
		return ix.activeStage(f, job, &next)
	}

	// A leader change for kstate's own controller is announced before its first phase.
	hasStarted := last.Exists() && last.First >= job.First
	if !hasStarted && job.Kind == MovesLeaders && !f.Mode.Observes() && !job.isClosed(f) {
		return 0
	}

	if awaited := job.AwaitedStage(f); awaited != noStage {
		return slices.Index(stages, awaited)
	}
	return len(stages)
}

// hasWorkFor reports whether the controller has more to do for the job right after frame f. The phase that
// follows f is next.
func (ix *Index) hasWorkFor(f *frame.Frame, job *Job, next *Phase) bool {
	// ISR changes are a stage of a reassignment. For other jobs, they are only a side effect.
	isSideEffect := job.Kind != Reassigns && next.Intent().ISRs != nil
	if next.Exists() && next.First < job.milestones.nextJobRecord && !isSideEffect {
		return true
	}
	return f.Past == nil && ix.jobs.isRunning(f, job)
}

// maxPhasesSearched is how far activeStage looks back for a phase that identifies the stage.
const maxPhasesSearched = 16

// activeStage is like Stage, for a job that the controller is working on. The phase that follows
// f is next.
func (ix *Index) activeStage(f *frame.Frame, job *Job, next *Phase) int {
	stages := job.Stages()
	if job.Kind == BrokerShutsDown && job.isClosed(f) {
		return slices.Index(stages, StopsReplicas)
	}

	// Use the next phase if it identifies a stage, and otherwise the latest one that does.
	if stage := slices.Index(stages, job.stageOf(next)); stage >= 0 {
		return stage
	}
	phases := ix.Cluster.Phases
	done := ix.Cluster.PhasesDone(f)
	for i := done - 1; i >= max(0, done-maxPhasesSearched) && phases[i].First >= job.First; i-- {
		if stage := slices.Index(stages, job.stageOf(&phases[i])); stage >= 0 {
			return stage
		}
	}

	// A leader change that was interrupted by other work may resume with its election.
	if job.Kind == MovesLeaders && job.Cause != nil && job.Cause.State() == model.StateManualLeaderBalance {
		return slices.Index(stages, ElectsLeaders)
	}
	return 0
}
