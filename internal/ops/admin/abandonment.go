package admin

import (
	"slices"
	"sync"

	"kstate/model"
)

// An Abandonment tracks an attempt to cancel one or more changes by withdrawing their requests from
// ZooKeeper. It is pending until Settle records whether ZooKeeper has confirmed the withdrawal. It
// also implements error, so that it can be given as the reason for stopping a batch run.
type Abandonment struct {
	once      sync.Once
	settled   chan struct{}
	confirmed bool // set before settled is closed
}

// Abandon notifies the dashboard's operations that the requests in w are about to be withdrawn. It
// must be called before the withdrawal. The caller must then call Settle on the result, because the
// affected operations wait for it. If stopsBatches is set, Abandon also stops any running batches.
func (a *Administrator) Abandon(w model.Withdrawal, stopsBatches bool) *Abandonment {
	attempt := &Abandonment{settled: make(chan struct{})}
	if run := a.dashboard.lastRun.Load(); run != nil && stopsBatches {
		run.stop(attempt)
	}

	var reassignedTopics []string
	for _, r := range w.Reassignments {
		reassignedTopics = append(reassignedTopics, r.Topic)
	}
	for key := range a.dashboard.unfinished.Range {
		op := key.(*Operation)
		withdrawnTopics := reassignedTopics
		if isDeletion := op.plan.Erases; isDeletion {
			withdrawnTopics = w.Deletions
		}
		if slices.ContainsFunc(op.plan.Topics, func(topic string) bool { return slices.Contains(withdrawnTopics, topic) }) {
			op.abandonment.Store(attempt)
		}
	}
	return attempt
}

// ElectsUncleanly reports whether a batch run is in progress and includes an unclean election.
func (a *Administrator) ElectsUncleanly() bool {
	run := a.dashboard.lastRun.Load()
	return run != nil && run.unclean && !run.isOver()
}

func (*Abandonment) Error() string {
	return "stopped, but kstate can't tell whether the request was withdrawn"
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
