package model

import "slices"

// This file has what it takes to refuse a step at which kstate's own controller is paused. Kafka's controller may die
// before any step, and its successor reads everything again. So a step can always be dropped, by ending the term
// without it.

type (
	// DropStep is a command that discards the pending step instead of executing it. The controller
	// ends its current epoch, starts a new one and pauses again. Any topic deletions in
	// Frame.Stepped are always cancelled too.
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

// A Withdrawal lists the changes to undo when the operator discards a pending step (see DropStep).
// The controller undoes them before it reloads the cluster's state. Otherwise it would complete the
// cancelled request in its new epoch.
type Withdrawal struct {
	Deletions []string `json:",omitempty"`
	// Leaders holds the leaders and ISRs that a topic deletion overwrote in ZooKeeper and that must
	// be restored.
	Leaders []FormerLeader `json:",omitempty"`
	// Gone lists the brokers to remove from the ISRs, in order. These brokers failed, and the
	// controller hasn't finished handling their failure. They are removed even if they have since
	// returned, because they may have lost the end of their logs.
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
	// TooLate explains why it is too late to cancel the request. If it is set, all the following
	// fields are empty.
	TooLate string

	Done    string // sentences describing what has happened so far
	Lost    string // what stays lost even if the request is cancelled; may be empty
	Returns string // describes the state after the request is cancelled
	Repeats string // why the controller would repeat the work in its next epoch; empty if it wouldn't
	// Prevention describes how DropStep.Prevent would stop the controller from redoing the
	// cancelled request. It is empty if that can't be prevented.
	Prevention string

	Withdrawal   Withdrawal // the changes that cancel the request, including those for Prevention
	InMemory     bool       // the request isn't stored in ZooKeeper, so it ends with the controller epoch
	LosesRecords bool       // the request is an election that can lose records
}

// Withdrawn returns the changes to undo when c discards a step of request r, which may be nil. They
// always include any ISRs that a topic deletion has shrunk, even if c.Abandon is false. The
// controller couldn't recover those ISRs in a later epoch.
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

// WithStepped returns a copy of w that also cancels the topic deletions in stepped, which may be
// nil. See Frame.Stepped.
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

// SteppedTopics returns the sorted names of the topics whose deletion the operator is stepping
// through (see Frame.Stepped), or nil if there are none.
func (f *Frame) SteppedTopics() []string {
	if f.Stepped == nil {
		return nil
	}
	return f.Stepped.Withdrawal.Deletions
}

// StopsToErase reports whether a resumed controller will pause again before it erases data. This
// applies to each destructive phase of the topic deletions in f.Stepped. It is true if f.Pace
// limits the controller's speed or if any breakpoint can pause it.
func (f *Frame) StopsToErase() bool {
	return f.Pace > 0 || slices.ContainsFunc(f.Breakpoints, Breakpoint.Stops)
}
