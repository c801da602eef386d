package command

import (
	"strings"

	"kstate/model"
)

// A Plan describes a proposed change to a cluster. It includes the exact ZooKeeper writes or
// controller request, the results of the precondition checks, and the risks. It is immutable.
//
// kstate shows a plan to the operator before it changes a real cluster. The operator then sends a
// Consent command to execute the plan, or a Decline command to turn it down.
type Plan struct {
	Number uint64 // sequence number within this run of kstate; used by the Consent command
	What   string // short description, e.g. "create topic orders"

	// The cluster to be changed.
	Source    string // the cluster, as the operator specified it
	Context   string // the name under which the operator saved the cluster, if any
	ClusterID string // from /cluster/id; empty if it can't be read

	// What the operator is asked to confirm.
	Confirm string // the text that the operator types to confirm; see Accepts
	Outcome string // one sentence on what will happen; empty if the What field is sufficient
	Risk    Risk
	Assumed []string // unverified assumptions behind Risk, each worded to follow "assuming that"

	// The change itself.
	Writes  []PlannedWrite // applied in one transaction, with version checks
	Request []string       // lines describing the request to the controller; used instead of Writes
	Checks  []PlanCheck    // preconditions, in the order in which they were checked
	Nothing string         // why there is nothing to do; if set, Writes and Request are empty

	// ThrottleWrites are the changes to a replication throttle, with secrets masked. They precede Writes and
	// Request, in transactions of their own.
	ThrottleWrites []PlannedWrite `json:"-"`

	// Explanations for the operator.
	Expect   []Expectation // the expected results, by partition
	Notes    []string      // what the plan leaves out, could not check or leaves to the operator
	Routine  []string      // notes on how kstate will proceed, which need nobody's attention
	Warnings []Warning     // consequences and unknowns to consider
	Follow   string        // what kstate will monitor afterwards; empty if nothing

	// Leaders lists all the changes that an election or a replica reordering will make. If it is
	// set, the Writes and Request fields cover only the first step.
	Leaders   *LeaderPlan
	OrderFile string // file that stores the previous replica order; empty if none is saved

	// Erases reports whether deleting data is the purpose of the change.
	Erases bool `json:"-"`
	// Rescues reports whether the plan abandons a request partway through, but can't restore what is
	// already lost.
	Rescues bool `json:"-"`
	// Instead is a sentence that suggests an alternative without data loss. It is empty if none is known.
	Instead string `json:"-"`

	// DeletedAnyway lists the topics that will be deleted even if the operator confirms this plan
	// to drop a step (see DropStep). Resuming the controller would delete them too. The field is
	// set only if the plan loses no other data.
	DeletedAnyway []string `json:"-"`
}

// An Expectation is one line of a plan's expected results.
type Expectation struct {
	Kind      ExpectationKind
	Partition model.TopicPartition // the subject of a PartitionExpectation
	Text      string               // without the partition's name
}

// An ExpectationKind identifies the expectations that the dashboard sums up or leaves out.
type ExpectationKind uint8

// The kinds of expectation.
const (
	OtherExpectation     ExpectationKind = iota
	PartitionExpectation                 // the result for one partition
	OnlineExpectation                    // sums up which partitions get a leader
	OmittedExpectation                   // stands for the lines that didn't fit
)

// ExpectationFor returns the expectation that tp has the given result.
func ExpectationFor(tp model.TopicPartition, result string) Expectation {
	return Expectation{Kind: PartitionExpectation, Partition: tp, Text: result}
}

// String returns the line as a plan shows it.
func (e Expectation) String() string {
	if e.Kind == PartitionExpectation {
		return e.Partition.String() + ": " + e.Text
	}
	return e.Text
}

// ExpectedLines returns the line of each of the plan's expectations. The result is never nil.
func (p *Plan) ExpectedLines() []string {
	lines := make([]string, len(p.Expect))
	for i, expectation := range p.Expect {
		lines[i] = expectation.String()
	}
	return lines
}

// A Warning is a consequence or an unknown that the operator should consider before making a change.
type Warning struct {
	Kind    WarningKind
	Text    string
	Setting string // the config's name, for an UnknownSettingWarning
	Rank    int    // lower ranks come first, because the screen may have room for only a few warnings
}

// A WarningKind identifies the warnings that the dashboard merges or shortens.
type WarningKind uint8

// The kinds of warning.
const (
	OtherWarning          WarningKind = iota
	UnknownSettingWarning             // says only that a config's value is unknown
	UnknownLogsWarning                // the replicas' logs could not be compared
	BetterReplicaWarning              // electing another replica would lose fewer records
	LessEvenWarning                   // leadership will be less balanced
)

// String returns the warning's text.
func (w Warning) String() string { return w.Text }

// OtherWarnings returns an OtherWarning for each text.
func OtherWarnings(texts ...string) (warnings []Warning) {
	for _, text := range texts {
		warnings = append(warnings, Warning{Text: text})
	}
	return warnings
}

// WarningTexts returns the text of each of the plan's warnings. The result is never nil.
func (p *Plan) WarningTexts() []string {
	texts := make([]string, len(p.Warnings))
	for i, warning := range p.Warnings {
		texts[i] = warning.Text
	}
	return texts
}

// A Risk says whether a plan can lose data.
type Risk uint8

// The possible risks of a plan.
const (
	Untested          Risk = iota // the plan wasn't simulated, so the risk is unknown
	NoDataLoss                    // a simulation showed no data loss
	MayLoseData                   // the change is inherently destructive, or a simulation showed data loss
	NoDataLossAssumed             // a simulation showed no data loss, provided that Plan.Assumed is correct
)

var riskSentences = [...]string{
	Untested:          "Not tested on a copy.",
	NoDataLoss:        "Tested on a copy: no data loss.",
	MayLoseData:       "This can cause data loss.",
	NoDataLossAssumed: "This can cause data loss if an assumption is wrong.",
}

// String returns the sentence that describes r in a plan's text.
func (r Risk) String() string { return riskSentences[r] }

// RiskText returns a description of the plan's risk of data loss, including any assumptions in p.Assumed.
func (p *Plan) RiskText() string {
	assumed := strings.Join(p.Assumed, ", and that ")
	switch {
	case p.Erases:
		return "This will cause data loss."
	case p.DeletedAnyway != nil:
		topics := strings.Join(p.DeletedAnyway, ", ")
		return "A pending request will delete " + topics + " whether you " + p.Confirm + " or continue."
	case p.Rescues && p.Risk == NoDataLoss:
		return "This rescue saves the logs but can't restore everything."
	case assumed == "":
		return p.Risk.String()
	case p.Risk == NoDataLossAssumed:
		return "No data loss, assuming that " + assumed + "."
	}
	return p.Risk.String() + " The plan assumes that " + assumed + "."
}

// Asks returns the shortest text that the operator can type to confirm the plan. This is "y" if
// confirming causes no data loss, and p.Confirm otherwise.
func (p *Plan) Asks() string {
	if p.isSafeToConfirm() {
		return "y"
	}
	return p.Confirm
}

// Accepts reports whether the text that the operator typed confirms the plan. It always accepts
// p.Confirm. If confirming causes no data loss, it also accepts "y" and "yes".
func (p *Plan) Accepts(typed string) bool {
	isYes := strings.EqualFold(typed, "y") || strings.EqualFold(typed, "yes")
	return typed == p.Confirm || (p.isSafeToConfirm() && isYes)
}

// isSafeToConfirm reports whether confirming the plan loses no data that would otherwise survive.
func (p *Plan) isSafeToConfirm() bool { return p.Risk == NoDataLoss || p.DeletedAnyway != nil }

// A PlannedWrite is one ZooKeeper operation in a plan, along with the znode's contents before the write.
type PlannedWrite struct {
	Op     model.Op
	Before model.Znode
	ACL    string // the ACL of a znode that will be created
}

// A PlanCheck is the result of checking one of a plan's preconditions.
type PlanCheck struct {
	What string // the precondition, worded as if it were met, e.g. "topic orders exists"
	OK   bool
	Saw  string // what the check found; for a failed check, a sentence that makes sense on its own
}

// Refused returns the message of the first failed check, which says why the change can't be made
// and what to do about it. It returns "" if all checks passed.
func (p *Plan) Refused() string {
	for _, check := range p.Checks {
		if !check.OK {
			return check.Saw
		}
	}
	return ""
}

// PlanProgress describes what has happened since the operator confirmed a plan.
type PlanProgress struct {
	Number uint64     // the plan's Number
	Lines  []PlanLine // oldest first
	State  string     // one word, e.g. "writing", "queued", "running", "waiting" or "done"
	Done   bool       // the change has ended, successfully or not
}

// The values of PlanProgress.State for a change that hasn't reached the cluster.
const (
	PlanWriting = "writing"
	PlanFailed  = "failed"
)

// Written reports whether the change has reached the cluster. It returns false if p is nil.
func (p *PlanProgress) Written() bool {
	return p != nil && p.State != PlanWriting && p.State != PlanFailed
}

// A PlanLine is a log entry for an action or observation during a plan's execution.
type PlanLine struct {
	At    int64 // in Unix milliseconds
	Level model.Level
	Text  string
}

type (
	// Consent is the command that executes the plan with the given Number. Typed is the operator's
	// confirmation, which must satisfy Plan.Accepts.
	Consent struct {
		Number uint64
		Typed  string
	}

	// Decline is the command that turns down the plan with the given Number. It has no effect once
	// the plan has been confirmed.
	Decline struct{ Number uint64 }
)

func (Consent) command() {}
func (Decline) command() {}

// IsPlanned reports whether c changes the cluster and so requires a Plan in admin and control mode.
func IsPlanned(c Command) bool {
	switch c.(type) {
	case CreateTopic, AddPartitions, DeleteTopic, CancelDeletion,
		Reassign, CancelReassignments, SetThrottle, RemoveThrottle,
		RunElection, MoveLeaders, MoveController, TakeOver:
		return true
	}
	return false
}
