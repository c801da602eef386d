package frame

import (
	"slices"

	"kstate/model"
	"kstate/model/command"
)

// This file describes what the operator needs to know before dropping a paused controller's pending
// step, or abandoning the request that it belongs to. Package internal/debug/hold defines these words.

// A DropPlan describes what a command.DropStep would do. It is immutable.
type DropPlan struct {
	Command command.DropStep
	Plan    *command.Plan
}

// A HeldRequest describes the election, deletion or reassignment that a paused controller is
// working on. It is immutable.
type HeldRequest struct {
	What string // e.g. "the unclean election of ledger-0"
	Own  bool   // the operator made the request

	// TooLate explains why it is too late to abandon the request. If it is set, all the following
	// fields are empty.
	TooLate string

	// These sentences tell the operator what abandoning the request would mean.
	Done    string // what has happened so far
	Lost    string // any loss that abandoning the request can't undo; may be empty
	Returns string // the state that the cluster returns to after the request is abandoned
	Repeats string // why the controller would repeat the work in its next epoch; empty if it wouldn't

	// Prevention describes how kstate can stop the controller from redoing the abandoned request
	// (see command.DropStep.Prevent). It is empty if kstate has no way to do so.
	Prevention string

	Withdrawal   model.Withdrawal // the changes needed to abandon the request and to apply Prevention
	InMemory     bool             // the request isn't stored in ZooKeeper, so it ends with the controller epoch
	LosesRecords bool             // the request is an election that can lose records
}

// Withdrawn returns the changes to undo when drop is applied to one of r's steps. If a topic deletion has
// shrunk any ISRs, the result restores them even if drop doesn't abandon the request. The controller
// would be unable to recover those ISRs in a later epoch. If r is nil, the result is empty.
func (r *HeldRequest) Withdrawn(drop command.DropStep) model.Withdrawal {
	if r == nil {
		return model.Withdrawal{}
	}
	if !drop.Abandon {
		return model.Withdrawal{Leaders: r.Withdrawal.Leaders}
	}

	w := r.Withdrawal
	if !drop.Prevent {
		w.StopBalancer = false
		w.ForbidUnclean = nil
	}
	return w
}

// WithStepped returns a copy of w that also withdraws the topic deletions that the operator is
// stepping through (see Pause.Stepped). If the argument is nil, it returns w unchanged.
func WithStepped(w model.Withdrawal, stepped *HeldRequest) model.Withdrawal {
	if stepped == nil {
		return w
	}
	steppedTopics := stepped.Withdrawal.Deletions

	// For the stepped topics, the leaders in stepped replace any that w already has.
	otherLeaders := slices.DeleteFunc(slices.Clone(w.Leaders), func(l model.FormerLeader) bool {
		return slices.Contains(steppedTopics, l.Topic)
	})
	w.Leaders = append(otherLeaders, stepped.Withdrawal.Leaders...)

	w.Deletions = model.SortedUnion(w.Deletions, steppedTopics)
	return w
}

// Outdated explains why a pending step has become harmful during a pause. For example, a broker may
// have started or stopped. A config change may also have forbidden the step, or the request behind
// it may have been cancelled.
type Outdated struct {
	Change string // what changed, e.g. "broker 4 is back"
	Cost   string // the harm that the step would do, e.g. "lose records of ledger-0"
}

// SteppedTopics returns the sorted names of the topics whose deletion the operator is stepping
// through (see Pause.Stepped), or nil if there are none.
func (f *Frame) SteppedTopics() []string {
	if f.Pause.Stepped == nil {
		return nil
	}
	return f.Pause.Stepped.Withdrawal.Deletions
}

// StopsToErase reports whether the controller, once resumed, will pause before each destructive
// phase of the topic deletions in f.Stepped. It will if it has a speed limit (f.Pace) or if any
// breakpoint can pause it.
func (f *Frame) StopsToErase() bool {
	return f.Pace > 0 || slices.ContainsFunc(f.Breakpoints, command.Breakpoint.Stops)
}

// Screen returns the facts about f that a command.Continue carries, to say what the operator saw.
func (f *Frame) Screen() *command.Screen {
	return &command.Screen{
		Past:          f.Past != nil,
		Position:      f.Position,
		HasStepped:    f.Pause.Stepped != nil,
		SteppedTopics: f.SteppedTopics(),
		StopsToErase:  f.StopsToErase(),
	}
}
