package model

// This file has what it takes to refuse a step at which kstate's own controller is paused. Kafka's controller may die
// before any step, and its successor reads everything again. So a step can always be dropped, by ending the term
// without it.

type (
	// DropStep ends the term without the held step, and begins the next one. The controller is then paused again.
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
	// Leaders are those that the partitions of these topics had before the deletion began.
	Leaders []FormerLeader `json:",omitempty"`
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

// HeldRequest is the election, deletion or reassignment that a paused controller is working on. It never changes.
type HeldRequest struct {
	What    string // the unclean election of ledger-0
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

// Withdrawn is what a DropStep takes back. The request may be nil.
func (r *HeldRequest) Withdrawn(c DropStep) Withdrawal {
	if r == nil || !c.Abandon {
		return Withdrawal{}
	}
	w := r.Withdrawal
	if !c.Prevent {
		w.StopBalancer = false
		w.ForbidUnclean = nil
	}
	return w
}

// Outdated says that brokers have come or gone, so that the controller would no longer decide a held step as it did.
type Outdated struct {
	Change string // broker 4 is back
	Cost   string // what the step would do now: lose records of ledger-0
}
