package leaders

import (
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
)

// The cluster may change while a plan is being carried out. These functions compare one planned
// change with the cluster's current state.

// whyNotReorder returns the reason that a planned reorder is no longer safe, or "" if it still is.
func (c Cluster) whyNotReorder(change *command.LeaderChange) string {
	tp := change.TopicPartition
	if why := c.Unorderable(tp); why != "" {
		return why
	}
	if replicas := c.View.Assignment(tp).Replicas; !slices.Equal(replicas, change.From) {
		return replicasChangedTo(replicas)
	}
	if change.Election == noElection {
		return ""
	}

	// The new leader must still be electable, or it would become the first replica without leading.
	candidate := c.candidate(tp, c.View.Partition(tp), change.Leader)
	if change.Unclean {
		candidate.InISR = true // An unclean election doesn't need the ISR.
	}
	return candidate.Obstacle()
}

// Missed returns the reason that change c hasn't taken effect, or "" if it has.
func Missed(v *model.View, c *command.LeaderChange) string {
	if why := whyNotInPlannedOrder(v, c); why != "" {
		return why
	}
	if c.Election == noElection {
		return ""
	}

	// Preview the same election again. If it has taken effect, it is no longer needed. Neither of the
	// Elections consults the unclean election config, so the callback is only a placeholder.
	allowsUnclean := func(string) (bool, error) { return false, nil }
	again := engine.Preview(v, model.NoIBP, c.Election, []model.TopicPartition{c.TopicPartition}, allowsUnclean)[0]
	switch {
	case again.Error == model.ErrNone:
		return "the election failed; see the controller's log for the reason"
	case again.Error != model.ErrElectionNotNeeded:
		return again.Why
	case c.Unclean && again.OldLeader != c.Leader:
		return fmt.Sprintf("broker %d has become its leader", again.OldLeader)
	}
	return ""
}

// whyNotInPlannedOrder returns the reason that a partition doesn't have the replica order that c
// planned, or "" if it does.
func whyNotInPlannedOrder(v *model.View, c *command.LeaderChange) string {
	if why := whyUntouchable(v, c.TopicPartition); why != "" {
		return why
	}

	replicas := v.Assignment(c.TopicPartition).Replicas
	switch {
	case slices.Equal(replicas, c.To):
		return ""
	case slices.Equal(replicas, c.From):
		return "the controller did not change the order; see its log for the reason"
	}
	return replicasChangedTo(replicas)
}

func replicasChangedTo(replicas []int32) string {
	return "its replicas have changed since the plan, to " + model.JoinIDs(replicas)
}
