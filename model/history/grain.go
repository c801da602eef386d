package history

import "kstate/model"

// StopsAt reports whether the debugger pauses before r when its step size is g. The last argument
// is the run to which the preceding transition belongs.
func StopsAt(g model.Grain, r *Record, before TransitionRun) bool {
	if r.Step == nil {
		return false
	}

	switch g {
	case model.StopGrain:
		return false // this grain applies only to command.Travel
	case model.PhaseGrain:
		return r.BeginsPhase
	case model.TransitionRunGrain:
		return r.IsTransition() && r.TransitionRun() != before
	case model.TransitionGrain, model.NoteGrain:
		return r.Step.Grain() == g
	default:
		// The remaining grains also stop at every coarser step.
		return r.Step.Grain() <= g
	}
}

// A TransitionRun identifies consecutive transitions that move partitions or replicas to the same state in
// one event. The states that they move from don't matter. The controller processes a batch in name
// order, so grouping by those states would split the batch into many short runs.
type TransitionRun struct {
	eventSeq   uint64
	transition effectKind // without the old state
}

// IsTransition reports whether r is a partition or replica state transition, including a rejected one.
func (r *Record) IsTransition() bool { return r.Step != nil && r.Step.Grain() == model.TransitionGrain }

// TransitionRun returns the run that r belongs to. r should be a transition.
func (r *Record) TransitionRun() TransitionRun {
	return TransitionRun{eventSeq: r.EventSeq, transition: transitionOf(r.Step)}
}

// transitionOf returns the kind of transition that s is, without the state that it starts from.
func transitionOf(s model.Step) effectKind {
	kind := effectKindOf(s)
	kind.from = 0

	// Record.TransitionRun also accepts other steps, and doesn't tell them apart by these details.
	kind.failed = false
	kind.set = 0
	return kind
}
