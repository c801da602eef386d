package admin

import (
	"slices"
	"sync"

	"kstate/model"
)

// An Abandonment is the operator's attempt to give up changes that are under way. It is pending until
// Settle records whether ZooKeeper has confirmed the withdrawal of their requests.
type Abandonment struct {
	once      sync.Once
	settled   chan struct{} // closed by Settle
	confirmed bool          // valid once settled is closed
}

// Abandon notifies the dashboard's operations that the requests in w are about to be withdrawn. If
// stopsBatches is set, it also stops any running batches.
//
// Call Abandon before the withdrawal, and Settle after it: the affected operations wait until then.
func (a *Administrator) Abandon(w model.Withdrawal, stopsBatches bool) *Abandonment {
	abandonment := &Abandonment{settled: make(chan struct{})}
	if run := a.dashboard.lastRun.Load(); run != nil && stopsBatches {
		run.stop(&runAbandonedError{abandonment: abandonment})
	}

	for op := range a.dashboard.unfinishedOperations {
		if withdrawsRequestOf(w, op.plan) {
			op.withdrawalAttempt.Store(abandonment)
		}
	}
	return abandonment
}

// withdrawsRequestOf reports whether w withdraws the request for any of the plan's topics.
func withdrawsRequestOf(w model.Withdrawal, p *Plan) bool {
	if p.Erases { // the plan deletes its topics
		return slices.ContainsFunc(w.Deletions, func(topic string) bool { return slices.Contains(p.Topics, topic) })
	}

	for _, r := range w.Reassignments {
		if slices.Contains(p.Topics, r.Topic) {
			return true
		}
	}
	return false
}

// Settle records whether ZooKeeper confirmed the withdrawal. Calls after the first have no effect.
func (ab *Abandonment) Settle(confirmed bool) {
	ab.once.Do(func() {
		ab.confirmed = confirmed
		close(ab.settled)
	})
}

// await blocks until Settle is called, and reports whether the withdrawal was confirmed.
func (ab *Abandonment) await() (confirmed bool) {
	<-ab.settled
	return ab.confirmed
}

// progress describes a pending or confirmed withdrawal. It returns nil if ab is nil or has failed, in
// which case the znodes show what becomes of the change.
func (ab *Abandonment) progress() *Progress {
	switch {
	case ab == nil:
		return nil
	case !isChannelClosed(ab.settled):
		return new(withdrawalPending)
	case ab.confirmed:
		return new(withdrawalConfirmed)
	default:
		return nil
	}
}

// The progress of a change that the operator abandons. Refused is the result of any change that somebody undid.
var (
	withdrawalPending   = Progress{State: "withdrawing", Text: "ZooKeeper has not confirmed this yet"}
	withdrawalConfirmed = Progress{State: "abandoned", Result: Refused, Text: "the request was withdrawn"}
)

// unconfirmedWithdrawalText describes an Abandonment that was settled without ZooKeeper's confirmation.
const unconfirmedWithdrawalText = "stopped, but kstate can't tell whether the request was withdrawn"

// A runAbandonedError is the cause with which Abandon stops a batch run.
type runAbandonedError struct{ abandonment *Abandonment }

func (*runAbandonedError) Error() string { return "the run was abandoned" }
