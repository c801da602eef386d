package replay

import (
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file handles the log lines that give a partition's leader and ISR outside a state transition.
// The controller and every broker log the same state at slightly different times, so a logged state
// is applied only if it is newer than the known one.

var (
	stateChangedRule = formatRule("Partition ", "%p state changed to",
		(*logCluster).handlePartitionState)
	forPartitionRule = formatRule("for partition ", "%p",
		(*logCluster).handlePartitionState)
)

// handlePartitionState handles a line that names a partition and may contain its state, such as
// one about a LeaderAndIsr or UpdateMetadata request.
func (c *logCluster) handlePartitionState(text string, m []string) {
	tp := logtext.Partition(m[1])
	fields := scanStateFields(text)
	logged := fields.leadership()
	if logged == nil {
		return
	}

	// UpdateMetadata marks the partitions of a deleted topic with the leader -2.
	if logged.Leader <= model.LeaderDuringDelete {
		c.deletedTopics[tp.Topic] = true
		return
	}
	c.forgetDeletionIfRecreated(tp.Topic, logged)
	if c.isGone(tp.Topic) {
		return
	}

	known := c.leadershipUnlessRecreated(tp, logged)
	if isNewerState(logged, known) {
		if c.controllerRelaysISR(text, known, logged) {
			c.showAuthorAsObserver()
		}
		c.changeLeadership(tp, known, logged)
	}

	// Even a line that only repeats the known state may be the first to list the replicas.
	isBeingDeleted := c.IsQueued(tp.Topic)
	if !isBeingDeleted && !mayBeOlderState(logged, known) {
		c.updateReplicas(tp, fields.replicas())
	}
}

// controllerRelaysISR reports whether the current line is the controller's, but shows an ISR change
// that the partition's leader made, possibly long before. Such a change keeps the leader epoch.
func (c *logCluster) controllerRelaysISR(text string, before, after *model.LeaderIsrAndControllerEpoch) bool {
	sameLeaderEpoch := before != nil && after.LeaderEpoch == before.LeaderEpoch
	isControllersOwnWrite := strings.HasPrefix(text, "ISR for")
	return sameLeaderEpoch && c.authorIsController() && !isControllersOwnWrite
}

// changeLeadership emits an entry for a partition's new leader and ISR, and stores them.
func (c *logCluster) changeLeadership(tp model.TopicPartition, before, after *model.LeaderIsrAndControllerEpoch) {
	text := tp.String() + ": " + describeLeadershipChange(before, after)
	c.playStep(&model.Log{Logger: "kafka", Level: model.Info, Text: text})
	c.recordIfUnclean(tp, before, after)

	c.ensurePartition(tp, after.ISR...)
	c.PutLeadership(tp, after)
	if isBeingDeleted := c.IsQueued(tp.Topic); !isBeingDeleted {
		c.inferPartitionState(tp, after.Leader)
	}
}

// inferPartitionState sets tp's state from its leader, because the transition itself may be in a missing
// log or below the log level. Without a leader, tp could be either offline or about to be deleted.
func (c *logCluster) inferPartitionState(tp model.TopicPartition, leader int32) {
	if leader >= 0 {
		c.PutPartitionState(tp, model.OnlinePartition)
	} else if c.PartitionState(tp) != model.OfflinePartition {
		c.PutPartitionState(tp, model.NoPartitionState)
	}
}

// recordIfUnclean adds an unclean election to the summary if tp's old and new states show that one
// took place. Either state may be nil.
func (c *logCluster) recordIfUnclean(tp model.TopicPartition, before, after *model.LeaderIsrAndControllerEpoch) {
	// Without the old partition epoch, a missed ISR change could make a clean election look unclean.
	if isUnclean(before, after) && before.PartitionEpoch != notLogged {
		c.triage.NoteUncleanElection(c.line, tp)
	}
}

// isNewerState reports whether state is more recent than other, which may be nil. If the epochs don't
// decide that, a state with a different ISR counts as newer.
func isNewerState(state, other *model.LeaderIsrAndControllerEpoch) bool {
	switch {
	case other == nil:
		return true
	case state.LeaderEpoch != other.LeaderEpoch:
		return state.LeaderEpoch > other.LeaderEpoch
	case state.PartitionEpoch > notLogged && other.PartitionEpoch > notLogged:
		return state.PartitionEpoch > other.PartitionEpoch
	}
	return !slices.Equal(state.ISR, other.ISR)
}

// mayBeOlderState reports whether other, which may be nil, counts as newer than state.
func mayBeOlderState(state, other *model.LeaderIsrAndControllerEpoch) bool {
	return other != nil && isNewerState(other, state)
}
