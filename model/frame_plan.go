package model

import "strings"

// Plan is a change of a cluster before it is made: exactly what will be written or
// requested, and what speaks for and against it. It never changes.
type Plan struct {
	Number    uint64 // counts the plans of one run; a Consent names it
	What      string // in a few words: create topic orders
	Source    string // the cluster, as the operator named it
	Context   string // the name under which the operator has saved it; may be empty
	ClusterID string // from /cluster/id; empty if it cannot be read
	Confirm   string // what the operator has to type to agree; see Accepts
	Outcome   string // what will happen, in a sentence; empty if What says it
	Risk      Risk
	Assumed   []string       // what Risk rests on, and kstate was not told; each can follow "assuming that"
	Writes    []PlannedWrite // one transaction, with checks of versions
	Request   []string       // instead of writes: the request to the controller, in lines
	Checks    []PlanCheck    // conditions, in the order in which they were checked
	Nothing   string         // why there is nothing to do; then Writes and Request are empty
	Expect    []string       // what will happen, by partition
	Notes     []string       // how something was decided
	Warnings  []string       // consequences, and what is not known
	Follow    string         // what kstate watches afterwards; empty if nothing

	// Leaders has all that an election or a reorder changes; Writes or Request are then only its first step.
	Leaders   *LeaderPlan
	OrderFile string // has the earlier order of the replicas; empty if none is saved

	// UnknownSettings has the Warnings that only say that a setting is not known, each with that setting.
	UnknownSettings map[string]string `json:"-"`
	Erases          bool              `json:"-"` // to lose data is what it is for
	Rescues         bool              `json:"-"` // it saves records, but cannot put everything back
	Instead         string            `json:"-"` // a sentence on the way that loses nothing; empty if none is known

	// DeletedAnyway is set if the plan of a DropStep loses nothing but these topics, which continuing would delete too.
	DeletedAnyway []string `json:"-"`
}

// Risk says whether a plan can lose data.
type Risk uint8

// The risks.
const (
	Untested          Risk = iota // nobody knows
	NoDataLoss                    // it was tested on a copy
	MayLoseData                   // by its nature, or as seen on a copy
	NoDataLossAssumed             // it was tested on a copy, and loses data only if Plan.Assumed is wrong
)

// String is the sentence in a plan.
func (r Risk) String() string {
	return [...]string{"Not tested on a copy.", "Tested on a copy: no data loss.", "This can cause data loss.", "This can cause data loss if " +
		"an assumption is wrong."}[r]
}

// RiskText is the sentence about the plan's Risk, with what is Assumed.
func (p *Plan) RiskText() string {
	assumed := strings.Join(p.Assumed, ", and that ")
	switch {
	case p.Erases:
		return "This will cause data loss."
	case p.DeletedAnyway != nil:
		return "A pending request will delete " + strings.Join(p.DeletedAnyway, ", ") + " whether you " + p.Confirm + " or continue."
	case p.Rescues && p.Risk == NoDataLoss:
		return "This rescue saves the logs but can't restore everything."
	case assumed == "":
		return p.Risk.String()
	case p.Risk == NoDataLossAssumed:
		return "No data loss, assuming that " + assumed + "."
	}
	return p.Risk.String() + " The plan assumes that " + assumed + "."
}

// Asks is the least that the operator has to type to agree: y if agreeing causes no loss, or else Confirm.
func (p *Plan) Asks() string {
	if p.takesYes() {
		return "y"
	}
	return p.Confirm
}

// Accepts tells whether the operator has agreed by typing this. Confirm always does.
func (p *Plan) Accepts(typed string) bool {
	isYes := strings.EqualFold(typed, "y") || strings.EqualFold(typed, "yes")
	return typed == p.Confirm || (p.takesYes() && isYes)
}

func (p *Plan) takesYes() bool { return p.Risk == NoDataLoss || p.DeletedAnyway != nil }

// PlannedWrite is one operation of a plan, with the znode as it was before.
type PlannedWrite struct {
	Op     Op
	Before Znode
	ACL    string // of a new znode
}

// PlanCheck is one condition, and what was found.
type PlanCheck struct {
	What string // the condition, as if it were met: topic orders exists
	OK   bool
	Saw  string // what was found; if the condition isn't met, a sentence that makes sense without What
}

// Refused is why the change can't be made, and what to do about it; empty if it can.
func (p *Plan) Refused() string {
	for i := range p.Checks {
		if c := &p.Checks[i]; !c.OK {
			return c.Saw
		}
	}
	return ""
}

// PlanProgress is what has happened since the operator agreed to a plan.
type PlanProgress struct {
	Number uint64
	Lines  []PlanLine // oldest first
	State  string     // in a word: writing, queued, running, waiting, done, ...
	Done   bool       // it has ended
}

// The states of a PlanProgress before its change has reached the cluster.
const (
	PlanWriting = "writing"
	PlanFailed  = "failed"
)

// Written tells that the change has reached the cluster. p may be nil.
func (p *PlanProgress) Written() bool {
	return p != nil && p.State != PlanWriting && p.State != PlanFailed
}

// PlanLine is one thing that was done or seen.
type PlanLine struct {
	At    int64 // ms since 1970
	Level Level
	Text  string
}

type (
	// Consent carries out a plan. The plan must accept what was Typed.
	Consent struct {
		Number uint64
		Typed  string
	}
	// Withdraw drops a plan, or stops watching the change if it was written.
	Withdraw struct{ Number uint64 }
)

func (Consent) command()  {}
func (Withdraw) command() {}

// IsPlanned tells whether a command changes a cluster, so that admin and control mode
// make a plan first.
func IsPlanned(c Command) bool {
	switch c.(type) {
	case CreateTopic, AddPartitions, DeleteTopic, CancelDeletion, Reassign, RunElection, MoveLeaders, MoveController, TakeOver:
		return true
	}
	return false
}

// WarnBetterReplica begins a warning that the preview of an election gives, too.
const WarnBetterReplica = "another replica would lose less of "

// Lines of Plan.Expect that sum up others. The dashboard leaves them out where it has a summary of its own.
const (
	ExpectOnline = "these partitions get a leader: " // their names follow
	ExpectRest   = "and "                            // how many others there are follows
)
