package model

import "slices"

// This file has what it takes to refuse a step at which kstate's own controller is paused. Kafka's controller may die
// before any step, and its successor reads everything again. So a step can always be dropped, by ending the term
// without it.

type (
	// DropStep ends the term without the held step, and begins the next one. The controller is then paused again.
	// It always withdraws Frame.Stepped.
	DropStep struct {
		Position uint64 // of the step that the operator saw; 0 for whichever is held
		Abandon  bool   // withdraw Frame.Request too
		Prevent  bool   // with Abandon: also apply its Prevention
	}
	// PreviewDrop tests a DropStep on a copy. The answer is Frame.Drop. The zero value ends that.
	PreviewDrop DropStep
)

func (DropStep) command()    {}
func (PreviewDrop) command() {}

// DropPlan is what a DropStep would do. It never changes.
type DropPlan struct {
	Command DropStep
	Plan    *Plan
}

// Withdrawal is what a new term takes back before it reads the cluster, so that it does not complete a request.
type Withdrawal struct {
	Deletions []string `json:",omitempty"`
	// Leaders are those that a deletion has replaced in ZooKeeper.
	Leaders []FormerLeader `json:",omitempty"`
	// Gone are the brokers that have gone, back or not, and that the controller has not finished with. They leave the
	// ISRs in this order, because they may have lost the end of their logs.
	Gone []int32 `json:",omitempty"`
	// Reassignments have the replicas to which their partitions return.
	Reassignments     []ReassignmentTarget `json:",omitempty"`
	PreferredElection bool                 `json:",omitempty"` // the request in PreferredReplicaElectionPath

	StopBalancer  bool     `json:",omitempty"` // turn auto.leader.rebalance.enable off for this process
	ForbidUnclean []string `json:",omitempty"` // topics whose UncleanSetting is set to false
}

// FormerLeader is the leader and the ISR that a partition gets back.
type FormerLeader struct {
	TopicPartition
	Leader int32
	ISR    []int32
}

// WithoutBrokers takes brokers out of the ISR, in their order. The last member stays, and a leader that leaves becomes
// NoLeader. The epochs do not change.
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

// HeldRequest is the election, deletion or reassignment that a paused controller is working on. It never changes.
type HeldRequest struct {
	What    string // the unclean election of ledger-0
	Own     bool   // the operator has asked for it
	TooLate string // why it can no longer be abandoned; empty if it can, and only then is the rest set

	Done    string // what has happened so far, in sentences
	Lost    string // what abandoning does not bring back; empty if nothing is lost
	Returns string // what the cluster returns to
	Repeats string // why a new term would do the same again; empty if it would not
	// Prevention says what DropStep.Prevent does about that; empty if nothing can be done.
	Prevention string

	Withdrawal   Withdrawal // with the prevention
	InMemory     bool       // ZooKeeper does not have the request, so it ends with the term
	LosesRecords bool       // it is an election that can lose records
}

// Withdrawn is what a DropStep takes back. The request may be nil. Any drop puts back the ISRs that a deletion has
// shrunk, because no later term would know them.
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

// WithStepped adds the stepped deletions, which may be nil, to what a drop takes back; see Frame.Stepped.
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

// Outdated says that a held step would now do harm: a broker has come or gone, a setting forbids the step, or its
// request was taken back.
type Outdated struct {
	Change string // broker 4 is back
	Cost   string // what the step would do now: lose records of ledger-0
}

// SteppedTopics returns the topics of f.Stepped, sorted.
func (f *Frame) SteppedTopics() []string {
	if f.Stepped == nil {
		return nil
	}
	return f.Stepped.Withdrawal.Deletions
}

// StopsToErase reports whether a controller that continues will stop before each further phase that erases something of a
// stepped deletion. It does in slow motion, and while a breakpoint is armed.
func (f *Frame) StopsToErase() bool {
	return f.Pace > 0 || slices.ContainsFunc(f.Breakpoints, Breakpoint.Stops)
}
