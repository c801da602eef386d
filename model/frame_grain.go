package model

import "slices"

// A Grain is a step size for the debugger.
type Grain uint8

const (
	EventGrain Grain = iota + 1
	BatchGrain
	TransitionGrain
	NoteGrain // log lines, topic deletion marks and election results
	IOGrain
	// PhaseGrain steps over a run of consecutive transitions to the same state within one event.
	// Step.Grain never returns this value.
	PhaseGrain
	// StopGrain makes the Travel command jump between stopping points. These are the records at
	// which the controller paused or a breakpoint matches.
	StopGrain
	// EffectGrain steps over a whole phase (see Phase), including its writes and requests. It
	// pauses just before a phase first changes anything (see Record.IsEffect), once the reads and
	// decisions are done. PhaseGrain pauses at the first transition instead, by which time the
	// controller may already have written to ZooKeeper.
	//
	// Consecutive changes to the replica order within one event count as one phase. A StepBy with
	// this grain doesn't pause for ISR changes reported by leaders (see Record.Passed).
	EffectGrain
)

var grainNames = [...]string{"", "event", "batch", "transition", "note", "I/O", "phase", "stop", "phase"}

// String returns the grain's name as shown on the dashboard.
func (g Grain) String() string { return grainNames[g] }

// StopsAt reports whether the debugger pauses before r when its step size is g. The second argument
// is the phase of the preceding transition.
func (g Grain) StopsAt(r *Record, before Phase) bool {
	switch {
	case r.Step == nil || g == StopGrain:
		return false
	case g == EffectGrain:
		return r.BeginsPhase
	case g == PhaseGrain:
		return r.IsTransition() && r.Phase() != before
	case g == TransitionGrain || g == NoteGrain:
		return r.Step.Grain() == g
	}
	return r.Step.Grain() <= g
}

// A Phase identifies a group of transitions that move partitions or replicas to the same state in
// one event. The states that they move from don't matter. The controller processes a batch in name
// order, so grouping by those states would split the batch into many small phases.
type Phase struct {
	event uint64
	kind  effectKind
}

// IsTransition reports whether r is a partition or replica state transition, including a rejected one.
func (r *Record) IsTransition() bool { return r.Step != nil && r.Step.Grain() == TransitionGrain }

// Phase returns the phase of r, which should be a transition.
func (r *Record) Phase() Phase {
	k, _ := effectOf(r.Step)
	k.from = 0
	return Phase{r.EventSeq, k}
}

// A Pace is the controller's speed limit in transitions per second. Zero means full speed.
type Pace int

var paces = []Pace{1, 2, 5, 20, 0}

// Changed returns the next slower or faster pace, as requested by c. It returns p if p is already
// the slowest or fastest.
func (p Pace) Changed(c ChangePace) Pace {
	if c.Slower {
		return paces[max(slices.Index(paces, p)-1, 0)]
	}
	return paces[min(slices.Index(paces, p)+1, len(paces)-1)]
}

// String returns a description such as "5 transitions per second" or "full speed".
func (p Pace) String() string {
	if p == 0 {
		return "full speed"
	}
	return Plural(int(p), "transition") + " per second"
}
