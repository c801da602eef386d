package model

import "slices"

// This file has what it takes to refuse a step at which kstate's own controller is paused. Kafka's controller may die
// before any step, and its successor reads everything again. So a step can always be dropped, by ending the term
// without it.

type (
	// DropStep is the command that discards the pending step by ending the current controller epoch
	// and starting a new one, after which the controller pauses again. It always cancels the
	// deletions in Frame.Stepped.
	DropStep struct {
		Position uint64 // position of the step that the operator saw; 0 for whichever step is pending
		Abandon  bool   // also cancel Frame.Request
		Prevent  bool   // with Abandon, also apply the request's Prevention
	}
	// PreviewDrop is the command that simulates a DropStep on a copy of the cluster. The result
	// appears in Frame.Drop. The zero value ends the preview.
	PreviewDrop DropStep
)

func (DropStep) command()    {}
func (PreviewDrop) command() {}

// A DropPlan describes what a DropStep command would do. It is immutable.
type DropPlan struct {
	Command DropStep
	Plan    *Plan
}

// A Withdrawal lists the changes that the controller undoes after dropping a step. They are undone
// before the controller reloads the cluster's state, so that it doesn't complete an abandoned
// request in its new epoch.
type Withdrawal struct {
	Deletions []string `json:",omitempty"`
	// Leaders holds the leaders and ISRs to restore because a topic deletion overwrote them in ZooKeeper.
	Leaders []FormerLeader `json:",omitempty"`
	// Gone lists the brokers whose failure the controller hasn't finished handling, even if they
	// have since returned. They are removed from the ISRs in this order, because they may have lost
	// the end of their logs.
	Gone []int32 `json:",omitempty"`
	// Reassignments lists the reassignments to undo, each with the replicas to restore.
	Reassignments     []ReassignmentTarget `json:",omitempty"`
	PreferredElection bool                 `json:",omitempty"` // delete the request at PreferredReplicaElectionPath

	StopBalancer  bool     `json:",omitempty"` // turn off auto.leader.rebalance.enable for this process
	ForbidUnclean []string `json:",omitempty"` // topics for which to set UncleanSetting to false
}

// A FormerLeader holds the leader and ISR to restore for a partition.
type FormerLeader struct {
	TopicPartition
	Leader int32
	ISR    []int32
}

// WithoutBrokers returns l with the brokers in gone removed from the ISR, in order. It never removes the last
// ISR member. If it removes the leader, Leader becomes NoLeader. The epochs are unchanged.
func (l LeaderAndIsr) WithoutBrokers(gone []int32) LeaderAndIsr {
	for _, id := range gone {
		if len(l.ISR) < 2 || !slices.Contains(l.ISR, id) {
			continue
		}
		l.ISR = Without(l.ISR, []int32{id})
		if l.Leader == id {
			l.Leader = NoLeader
		}
	}
	return l
}

// A HeldRequest describes the election, deletion or reassignment that a paused controller is
// working on. It is immutable.
type HeldRequest struct {
	What string // e.g. "the unclean election of ledger-0"
	Own  bool   // the operator made the request
	// TooLate explains why the request can no longer be abandoned. If it is set, the fields below are not.
	TooLate string

	Done    string // sentences describing what has happened so far
	Lost    string // what abandoning the request can't restore; empty if nothing is lost
	Returns string // describes the state that abandoning the request restores
	Repeats string // why the controller would repeat the work in its next epoch; empty if it wouldn't
	// Prevention describes how DropStep.Prevent keeps the controller from repeating the work. It is
	// empty if there is no way to do so.
	Prevention string

	Withdrawal   Withdrawal // the changes that abandon the request, including the Prevention
	InMemory     bool       // the request isn't stored in ZooKeeper, so it ends with the controller epoch
	LosesRecords bool       // the request is an election that can lose records
}

// Withdrawn returns the changes that c undoes for request r, which may be nil. Even if c doesn't
// abandon the request, it restores any ISRs that a deletion has shrunk, because the controller
// couldn't recover them in a later epoch.
func (r *HeldRequest) Withdrawn(c DropStep) Withdrawal {
	if r == nil {
		return Withdrawal{}
	}
	if !c.Abandon {
		return Withdrawal{Leaders: r.Withdrawal.Leaders}
	}
	w := r.Withdrawal
	if !c.Prevent {
		w.StopBalancer = false
		w.ForbidUnclean = nil
	}
	return w
}

// WithStepped returns w extended to cancel the deletions in stepped, which may be nil. See
// Frame.Stepped.
func (w Withdrawal) WithStepped(stepped *HeldRequest) Withdrawal {
	if stepped == nil {
		return w
	}
	own := stepped.Withdrawal
	isStepped := func(l FormerLeader) bool { return slices.Contains(own.Deletions, l.Topic) }
	w.Leaders = append(slices.DeleteFunc(slices.Clone(w.Leaders), isStepped), own.Leaders...)
	w.Deletions = slices.Concat(w.Deletions, own.Deletions)
	slices.Sort(w.Deletions)
	w.Deletions = slices.Compact(w.Deletions)
	return w
}

// Outdated explains why a pending step has become harmful during a pause. This happens when a
// broker starts or stops, a config change forbids the step, or the step's request is cancelled.
type Outdated struct {
	Change string // what changed, e.g. "broker 4 is back"
	Cost   string // the harm that the step would do, e.g. "lose records of ledger-0"
}

// SteppedTopics returns the sorted names of the topics being deleted in f.Stepped, or nil if there are none.
func (f *Frame) SteppedTopics() []string {
	if f.Stepped == nil {
		return nil
	}
	return f.Stepped.Withdrawal.Deletions
}

// StopsToErase reports whether the controller, once resumed, will pause again before each
// destructive phase of a deletion in f.Stepped. This is the case in slow motion and while any
// breakpoint can stop the controller.
func (f *Frame) StopsToErase() bool {
	return f.Pace > 0 || slices.ContainsFunc(f.Breakpoints, Breakpoint.Stops)
}
