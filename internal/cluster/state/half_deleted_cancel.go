package state

import (
	"slices"

	"kstate/model"
)

// A Cancellation describes a partition after its topic's deletion is cancelled.
type Cancellation struct {
	Begun bool    // the deletion has reached the partition; otherwise nothing changes
	Down  []int32 // the replicas that are down, which alone may still have the records
	ISR   []int32
}

// CancellationOf works out what cancelling its topic's deletion does to a partition.
//
// If several replicas are down, nothing shows which of them deleted its log before it went down. An empty one that
// led would make the others truncate theirs. So the ISR is emptied, and no broker leads just by starting.
func CancellationOf(l *model.LeaderAndIsr, replicas, live []int32) Cancellation {
	c := Cancellation{Down: model.Without(replicas, live)}
	c.ISR, c.Begun = KeptISR(l, replicas, live)
	if c.NeedsElection() {
		c.ISR = []int32{}
	}
	return c
}

// NeedsElection reports whether the partition stays offline until the operator elects the longest log.
func (c Cancellation) NeedsElection() bool { return c.Begun && len(c.Down) > 1 }

// ComesBackEmpty reports whether every replica may have been told to delete its log.
func (c Cancellation) ComesBackEmpty() bool { return c.Begun && len(c.ISR) == 0 && !c.NeedsElection() }

// KeptISR returns the replicas that count as in sync in a partition whose topic is being deleted. It
// also reports whether the deletion has begun. If so, they exclude the live brokers, which may
// already have deleted their records. There may be none.
func KeptISR(l *model.LeaderAndIsr, replicas, live []int32) (isr []int32, begun bool) {
	// A deletion begins by removing the leader, and all replicas but one from the ISR.
	if l.Leader != model.NoLeader || len(l.ISR) > 1 {
		return slices.Clone(l.ISR), false
	}

	// Prefer the last in-sync replica if it is down. Otherwise use all replicas that are down.
	if downInSync := model.Without(l.ISR, live); len(downInSync) > 0 {
		return downInSync, true
	}
	return model.Without(replicas, live), true
}
