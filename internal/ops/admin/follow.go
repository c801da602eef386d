package admin

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/command"
)

// A Follower reports a change's progress from successive states of the cluster. It has nothing to do
// with a follower replica.
//
// The znodes of one state are not read at the same instant. A follower may therefore see a request
// disappear before it sees the effect, or never see the request at all. It waits a little before it
// concludes that a change has failed.
type Follower interface {
	Poll(s *state.Cluster, now time.Time) Progress
}

// A Result says how a change ended, if it has.
type Result uint8

const (
	Ongoing    Result = iota // the change hasn't ended yet
	Done                     // it ended as requested
	PartlyDone               // only some of it was done
	Refused                  // the controller did not do it, or somebody undid it
)

// The usual values of Progress.State.
const (
	stateQueued    = "queued"    // the controller hasn't started
	stateRunning   = "running"   // the controller has started
	stateRequested = "requested" // kstate doesn't wait for the change to end
	stateDone      = "done"
	statePartly    = "partly"
	stateRefused   = "refused"
)

// Progress describes the state of a change after it was written, as seen in ZooKeeper.
type Progress struct {
	Result  Result
	State   string // one word for the operator, such as stateRunning; some changes have words of their own
	Text    string // a sentence for the operator
	Blocked bool   // the change is waiting for the operator, e.g. to start a broker

	// For a running reassignment.
	MovesDone  int // the number of partitions that have their target replicas
	MovesTotal int // the number of partitions to reassign

	// For elections and replica reorders, which run in batches of partitions.
	Batches           *command.BatchProgress  // nil unless the change runs in batches
	hasSeveralBatches bool                    // not counting the first ones, which only test the new leaders
	Elections         []ElectionOutcome       // per-partition results of the finished elections
	Rejected          []client.ReassignResult // partitions whose reorder the controller rejected
	OffPlan           []leaders.Miss          // partitions that didn't end up as planned
	Pending           []model.TopicPartition  // partitions that were unfinished when the batches ended

	// If a new leader doesn't serve its partitions, the operator can give them to another broker with these
	// kstate commands. They lack the connection flags.
	GiveBackCommands []string
}

// IsRoutine reports whether p only says that a change which normally takes moments is under way.
func (p *Progress) IsRoutine() bool {
	isUnderWay := p.State == stateQueued || p.State == stateRunning
	takesLong := p.MovesTotal > 0 || p.hasSeveralBatches
	return isUnderWay && !p.Blocked && !takesLong
}

// IsFailure reports whether p is the last update on a change that has failed. Operation.Run then returns
// an error that includes p.Text, so the caller needn't show both.
func (p *Progress) IsFailure() bool {
	if p.hasResult() {
		return p.Result != Done
	}

	// The batches may stop before the result is known. That is a failure, unless kstate chose not to wait.
	batchesStopped := p.Batches != nil && p.Batches.Over
	return batchesStopped && p.State != stateRequested
}

// hasResult reports whether it is known how the change ended. The receiver may be nil.
func (p *Progress) hasResult() bool { return p != nil && p.Result != Ongoing }

// summary returns the state and the text as one line.
func (p *Progress) summary() string { return p.State + ": " + p.Text }

// An ElectionOutcome is the result of an election for one partition.
type ElectionOutcome struct {
	model.TopicPartition
	Leader   int32
	ISR      []int32
	Error    string // the name of the error, or "" if the partition has the planned leader
	Why      string // an explanation for the operator
	Verified bool   // the broker has confirmed that it is the leader
}
