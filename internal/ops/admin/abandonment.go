package admin

import (
	"slices"
	"sync"

	"kstate/model"
)

// An Abandonment is the operator's attempt to cancel changes that are under way, by withdrawing their
// requests from ZooKeeper. It is pending until Settle records whether ZooKeeper has confirmed that.
//
// It implements error so that it can be the cause with which a batch run's context is cancelled.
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
	attempt := &Abandonment{settled: make(chan struct{})}
	if run := a.dashboard.lastRun.Load(); run != nil && stopsBatches {
		run.stop(attempt)
	}

	for key := range a.dashboard.unfinished.Range {
		if op := key.(*Operation); op.plan.isAffectedByWithdrawal(w) {
			op.abandonment.Store(attempt)
		}
	}
	return attempt
}

// isAffectedByWithdrawal reports whether w withdraws the request for any of the plan's topics.
func (p *Plan) isAffectedByWithdrawal(w model.Withdrawal) bool {
	if deletesTopics := p.Erases; deletesTopics {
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
func (x *Abandonment) Settle(confirmed bool) {
	x.once.Do(func() {
		x.confirmed = confirmed
		close(x.settled)
	})
}

// await blocks until Settle is called, and reports whether the withdrawal was confirmed.
func (x *Abandonment) await() (confirmed bool) {
	<-x.settled
	return x.confirmed
}

// progress describes a pending or confirmed withdrawal. It returns nil if x is nil or the attempt
// has failed, in which case the znodes show what becomes of the change.
func (x *Abandonment) progress() *Progress {
	if x == nil {
		return nil
	}

	select {
	case <-x.settled:
		if !x.confirmed {
			return nil
		}
		return &Progress{State: "abandoned", Result: Refused, Text: "the request was withdrawn"}
	default:
		return &Progress{State: "withdrawing", Text: "ZooKeeper has not confirmed this yet"}
	}
}

// Error describes an attempt that ZooKeeper has not confirmed.
func (*Abandonment) Error() string {
	return "stopped, but kstate can't tell whether the request was withdrawn"
}
