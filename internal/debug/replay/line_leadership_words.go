package replay

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/report"
	"kstate/model"
)

// This file puts a change of a partition's leader and ISR into words.

// describeLeadershipChange describes a partition's new leader, ISR and leader epoch, and how they
// differ from the old ones. Either state may be nil.
func describeLeadershipChange(before, after *model.LeaderIsrAndControllerEpoch) string {
	if after == nil {
		return "its state is gone"
	}

	isr := model.IDsOrNone(after.ISR)
	if before != nil && !slices.Equal(before.ISR, after.ISR) {
		isr = model.IDsOrNone(before.ISR) + " -> " + isr
	}

	text := describeLeader(before, after) + ", ISR " + isr
	if after.LeaderEpoch != notLogged {
		text += fmt.Sprintf(", leader epoch %d", after.LeaderEpoch)
	}
	return text + caveatForGap(before, after)
}

func describeLeader(before, after *model.LeaderIsrAndControllerEpoch) string {
	switch {
	case after.Leader == unnamedLeader:
		return "leader not logged"
	case before == nil || before.Leader == after.Leader || before.Leader == unnamedLeader:
		return "leader " + model.LeaderName(after.Leader)
	case isUnclean(before, after):
		return report.LeaderChange(before.Leader, after.Leader) + " (UNCLEAN)"
	}
	return report.LeaderChange(before.Leader, after.Leader)
}

// caveatForGap returns a warning if the epochs show that a state between the two was missed, and
// "" otherwise.
func caveatForGap(before, after *model.LeaderIsrAndControllerEpoch) string {
	switch {
	case before == nil:
		return ""
	case before.LeaderEpoch != notLogged && after.LeaderEpoch > before.LeaderEpoch+1:
		return " (epochs are missing, so this may have happened earlier)"
	case before.PartitionEpoch >= 0 && after.PartitionEpoch > before.PartitionEpoch+1:
		return " (a write before it is missing, so the ISR may have been different)"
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
	return consecutive && after.Leader >= 0 && !slices.Contains(before.ISR, after.Leader)
}
