package replay

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/report"
	"kstate/model"
)

// This file puts a change of a partition's leader and ISR into words. A state that comes from Kafka's
// logs may be incomplete: its leader may be unnamedLeader, and its epochs may be notLogged.

// describeLeadershipChange describes a partition's new state, and how it differs from the old one.
// Either state may be nil. For example:
//
//	leader 1, ISR 1,2,3 -> 1,3, leader epoch 1
//	leader 1 -> 2 (UNCLEAN), ISR 1 -> 2, leader epoch 2
//	leader not logged, ISR 1,3
func describeLeadershipChange(before, after *model.LeaderIsrAndControllerEpoch) string {
	if after == nil {
		return "its state is gone"
	}

	parts := []string{describeLeader(before, after), describeISRTransition(before, after)}
	if after.LeaderEpoch != notLogged {
		parts = append(parts, fmt.Sprintf("leader epoch %d", after.LeaderEpoch))
	}
	description := strings.Join(parts, ", ")

	if caveat := missedStateCaveat(before, after); caveat != "" {
		return fmt.Sprintf("%s (%s)", description, caveat)
	}
	return description
}

// describeLeader returns "leader 1 -> 2", or only "leader 2" if no change is known.
func describeLeader(before, after *model.LeaderIsrAndControllerEpoch) string {
	if after.Leader == unnamedLeader {
		return "leader not logged"
	}

	isOldLeaderKnown := before != nil && before.Leader != unnamedLeader
	if !isOldLeaderKnown || before.Leader == after.Leader {
		return "leader " + model.LeaderName(after.Leader)
	}

	change := report.LeaderChange(before.Leader, after.Leader)
	if isUnclean(before, after) {
		return change + " (UNCLEAN)"
	}
	return change
}

// describeISRTransition returns "ISR 1,2,3 -> 1,3", or only "ISR 1,3" if no change is known.
func describeISRTransition(before, after *model.LeaderIsrAndControllerEpoch) string {
	if before == nil || slices.Equal(before.ISR, after.ISR) {
		return "ISR " + model.IDsOrNone(after.ISR)
	}
	return fmt.Sprintf("ISR %s -> %s", model.IDsOrNone(before.ISR), model.IDsOrNone(after.ISR))
}

// missedStateCaveat returns a warning if the epochs show that a state between the two was missed, and
// "" otherwise.
func missedStateCaveat(before, after *model.LeaderIsrAndControllerEpoch) string {
	if before == nil {
		return ""
	}

	skipsLeaderEpoch := before.LeaderEpoch != notLogged && after.LeaderEpoch > before.LeaderEpoch+1
	skipsPartitionEpoch := before.PartitionEpoch >= 0 && after.PartitionEpoch > before.PartitionEpoch+1
	switch {
	case skipsLeaderEpoch:
		return "epochs are missing, so this may have happened earlier"
	case skipsPartitionEpoch:
		return "a write before it is missing, so the ISR may have been different"
	}
	return ""
}

// isUnclean reports whether a partition's new leader was absent from its previous ISR. It returns
// false if either state is nil. It also returns false if the partition epochs aren't consecutive,
// because an ISR change may have been missed.
func isUnclean(before, after *model.LeaderIsrAndControllerEpoch) bool {
	if before == nil || after == nil {
		return false
	}
	consecutive := after.PartitionEpoch == before.PartitionEpoch+1
	hasLeader := after.Leader >= 0
	return consecutive && hasLeader && !slices.Contains(before.ISR, after.Leader)
}
