package model

import "slices"

// Grain says how large the steps of the debugger are.
type Grain uint8

const (
	EventGrain Grain = iota + 1
	BatchGrain
	TransitionGrain
	NoteGrain // log lines, marks and the verdicts of elections
	IOGrain
	// PhaseGrain is all subjects that go to one state, one after the other in one event. No single step has it.
	PhaseGrain
	// StopGrain is for Travel: places where the controller paused, or a breakpoint matches.
	StopGrain
	// EffectGrain is a phase with its writes and requests. It stops after the phase's reads and decisions, and before
	// its first effect (Record.IsEffect). PhaseGrain stops before the first transition, when ZooKeeper may be written.
	// Reorders of replicas that follow each other in one event are one phase. A StepBy of this grain passes the leaders' ISR
	// reports that it meets, see Record.Passed.
	EffectGrain
)

var grainNames = [...]string{"", "event", "batch", "transition", "note", "I/O", "phase", "stop", "phase"}

// String is the word on the screen.
func (g Grain) String() string { return grainNames[g] }

// StopsAt tells whether stepping by this grain pauses before a record. before is the phase of the
// transition before it.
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

// Phase is what the transitions of one phase have in common. The state that they leave is no part of
// it: a batch takes its members by name, so it would fall into many small phases.
type Phase struct {
	event uint64
	kind  effectKind
}

// IsTransition tells whether a partition or replica changes its state, or is refused to.
func (r *Record) IsTransition() bool { return r.Step != nil && r.Step.Grain() == TransitionGrain }

// Phase is that of a transition.
func (r *Record) Phase() Phase {
	k, _ := effectOf(r.Step)
	k.from = 0
	return Phase{r.EventSeq, k}
}

// Pace is how many transitions are taken in a second; 0 for as many as possible.
type Pace int

var paces = []Pace{1, 2, 5, 20, 0}

// Changed is the next slower or faster pace, if there is one.
func (p Pace) Changed(c ChangePace) Pace {
	if c.Slower {
		return paces[max(slices.Index(paces, p)-1, 0)]
	}
	return paces[min(slices.Index(paces, p)+1, len(paces)-1)]
}

// String says it in words.
func (p Pace) String() string {
	if p == 0 {
		return "full speed"
	}
	return Plural(int(p), "transition") + " per second"
}
