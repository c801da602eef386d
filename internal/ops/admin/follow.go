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
	Open    Result = iota // the change hasn't ended yet
	Done                  // it ended as requested
	Partly                // only some of it was done
	Refused               // the controller did not do it, or somebody undid it
)

// Progress describes the state of a change after it was written, as seen in ZooKeeper.
type Progress struct {
	// State is a one-word summary, such as "queued" (the controller hasn't started), "running" or
	// "done". It is "requested" if kstate doesn't wait for the change to end.
	State   string
	Text    string // a sentence for the operator
	Result  Result
	Blocked bool // the change is waiting for the operator, e.g. to start a broker

	// For elections and replica reorders, which run in batches of partitions.
	Elections []ElectionOutcome       // per-partition results of the finished elections
	Denied    []client.ReassignResult // partitions whose reorder the controller rejected
	Missed    []leaders.Miss          // partitions that didn't end up as planned
	Pending   []model.TopicPartition  // partitions that were unfinished when the batches ended
	Batches   *command.BatchProgress  // nil unless the change runs in batches

	// GiveBackCommands lists commands for the operator, without connection flags. They move leadership away
	// from brokers that were elected, but don't serve their new partitions.
	GiveBackCommands []string

	// For a running reassignment.
	MovesDone  int // the number of partitions that have their target replicas
	MovesTotal int // the number of partitions to reassign

	// hasSeveralBatches is set if the change has several batches, apart from the first ones, which only test that
	// the new leaders work.
	hasSeveralBatches bool
}

// IsRoutine reports whether p only says that a change which normally takes moments is under way.
func (p *Progress) IsRoutine() bool {
	isUnderWay := p.State == "queued" || p.State == "running"
	takesLong := p.MovesTotal > 0 || p.hasSeveralBatches
	return isUnderWay && !p.Blocked && !takesLong
}

// IsFailure reports whether p is the last update on a change that has failed. Operation.Run then returns
// an error that includes p.Text, so the caller needn't show both.
func (p *Progress) IsFailure() bool {
	if p.Result != Open {
		return p.Result != Done
	}

	// Batches that end without a result have failed, unless kstate chose not to wait for the last one.
	batchesEnded := p.Batches != nil && p.Batches.Over
	return batchesEnded && p.State != "requested"
}

// hasEnded reports whether the change is known to be over. The receiver may be nil.
func (p *Progress) hasEnded() bool { return p != nil && p.Result != Open }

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

const (
	// requestEffectDelay is how long to wait for a request's effect once the request is gone.
	requestEffectDelay = time.Second

	// unseenRequestTimeout is how long to wait for a request to appear. After that, the controller
	// is assumed to have removed it before it could be read.
	unseenRequestTimeout = 3 * time.Second
)

// A requestTracker tracks a request znode, such as /admin/reassign_partitions, which the controller
// deletes when it has finished the work.
type requestTracker struct {
	wasSeen      bool
	missingSince time.Time // zero while the znode exists
}

// observe records whether the znode exists.
func (r *requestTracker) observe(exists bool, now time.Time) {
	if exists {
		r.wasSeen = true
		r.missingSince = time.Time{}
	} else if r.missingSince.IsZero() {
		r.missingSince = now
	}
}

// isOver reports whether the request has been missing for so long that its effects must be visible.
func (r *requestTracker) isOver(now time.Time) bool {
	if r.missingSince.IsZero() {
		return false
	}
	if r.wasSeen {
		return now.Sub(r.missingSince) >= requestEffectDelay
	}
	return now.Sub(r.missingSince) >= unseenRequestTimeout
}
