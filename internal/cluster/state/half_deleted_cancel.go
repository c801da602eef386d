package state

import (
	"slices"

	"kstate/model"
)

// KeptISR returns the ISR that a partition should have if its topic's deletion is cancelled. It
// also reports whether the deletion has begun. If so, the ISR excludes the live brokers, which may
// already have deleted their records. The ISR may be empty.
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
