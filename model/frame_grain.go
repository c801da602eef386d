package model

import "slices"

// A Grain is a step size for the debugger.
//
// Each of the controller's steps has one of the first five grains (see Step.Grain), which are
// ordered from coarse to fine. The other three group or select steps in other ways.
type Grain uint8

const (
	EventGrain      Grain = iota + 1 // the beginning and end of a controller event
	BatchGrain                       // the opening and closing of a batch of requests to brokers
	TransitionGrain                  // partition and replica state transitions
	NoteGrain                        // log lines, topic deletion marks and election results
	IOGrain                          // ZooKeeper calls, requests to brokers, timers and other I/O

	// TransitionRunGrain steps over a run of consecutive transitions to the same state within one event.
	// Step.Grain never returns this value.
	TransitionRunGrain

	// StopGrain makes the Travel command jump between stopping points. These are the records at
	// which the controller paused or a breakpoint matches.
	StopGrain

	// PhaseGrain steps over a whole phase (see TransitionRun), including its writes and requests. It
	// pauses just before a phase first changes anything (see Record.IsEffect), once the reads and
	// decisions are done. TransitionRunGrain pauses at the first transition instead, by which time the
	// controller may already have written to ZooKeeper.
	//
	// Consecutive changes to the replica order within one event count as one phase. A StepBy with
	// this grain doesn't pause for ISR changes reported by leaders (see Record.SteppedOver).
	PhaseGrain
)

var grainNames = [...]string{
	EventGrain:         "event",
	BatchGrain:         "batch",
	TransitionGrain:    "transition",
	NoteGrain:          "note",
	IOGrain:            "I/O",
	TransitionRunGrain: "phase",
	StopGrain:          "stop",
	PhaseGrain:         "phase",
}

// String returns the grain's name as shown on the dashboard.
func (g Grain) String() string { return grainNames[g] }

// StopsAt reports whether the debugger pauses before r when its step size is g. The second argument
// is the phase of the preceding transition.
func StopsAt(g Grain, r *Record, before TransitionRun) bool {
	if r.Step == nil {
		return false
	}

	switch g {
	case StopGrain:
		return false // this grain applies only to the Travel command
	case PhaseGrain:
		return r.BeginsPhase
	case TransitionRunGrain:
		return r.IsTransition() && r.TransitionRun() != before
	case TransitionGrain, NoteGrain:
		return r.Step.Grain() == g
	default:
		// The remaining grains also stop at every coarser step.
		return r.Step.Grain() <= g
	}
}

// A TransitionRun identifies a group of transitions that move partitions or replicas to the same state in
// one event. The states that they move from don't matter. The controller processes a batch in name
// order, so grouping by those states would split the batch into many small phases.
type TransitionRun struct {
	eventSeq   uint64
	transition effectKind // without the old state
}

// IsTransition reports whether r is a partition or replica state transition, including a rejected one.
func (r *Record) IsTransition() bool { return r.Step != nil && r.Step.Grain() == TransitionGrain }

// TransitionRun returns the phase of r, which should be a transition.
func (r *Record) TransitionRun() TransitionRun {
	return TransitionRun{eventSeq: r.EventSeq, transition: transitionOf(r.Step)}
}

// transitionOf returns the kind of transition that s is, without the state that it starts from.
func transitionOf(s Step) effectKind {
	kind := effectKindOf(s)
	kind.from = 0

	// Record.TransitionRun also accepts other steps, and doesn't tell them apart by these details.
	kind.failed = false
	kind.set = 0
	return kind
}

// A Pace is the controller's speed limit in transitions per second. Zero means full speed.
type Pace int

// paces lists the paces that the operator can choose, from slowest to fastest.
var paces = []Pace{1, 2, 5, 20, 0}

// Changed returns the next slower or faster pace, as requested by c. It returns p if p is already
// the slowest or fastest.
func (p Pace) Changed(c ChangePace) Pace {
	i := slices.Index(paces, p)
	if c.Slower {
		return paces[max(i-1, 0)]
	}
	return paces[min(i+1, len(paces)-1)]
}

// String returns a description such as "5 transitions per second" or "full speed".
func (p Pace) String() string {
	if p == 0 {
		return "full speed"
	}
	return Plural(int(p), "transition") + " per second"
}
