package replay

import (
	"kstate/internal/debug/journal"
	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file handles the log lines about the state transitions of partitions and replicas.
//
// The controller and every broker log the same state, at slightly different times. So the merged
// logs contain many repeats and outdated states, some even after their topic has been deleted.

// noTransitionReason is the reason for a logged transition, since Kafka logs none.
const noTransitionReason = ""

// The line says "Changed" or "changed", depending on the release.
var replicaTransitionRule = formatRule("hanged state of replica ", "%d for partition %p from %w to %w",
	(*logCluster).handleReplicaTransition)

// handleReplicaTransition handles a line such as:
//
//	Changed state of replica 1 for partition orders-0 from NewReplica to OnlineReplica
func (c *logCluster) handleReplicaTransition(_ string, m []string) {
	broker := m[1]
	tp := logtext.Partition(m[2])
	from, to := m[3], m[4]
	replica := tp.String() + "@" + broker // as in "orders-0@1"

	// Playing a transition adds its topic to the cluster. If another log has already shown that the
	// topic's deletion is complete, the removal of a replica must not bring the topic back.
	wasGone := c.isGone(tp.Topic)
	c.playStep(journal.Transition(replica, from, to, noTransitionReason))
	if wasGone && to == model.NonExistentReplica.String() {
		c.DropTopic(tp.Topic)
	}

	c.followReplicaDeletion(tp.Topic, logtext.Number(broker), to)
}

// The line says "Changed" or "changed", and may have "state" after the partition.
var (
	partitionTransitionRule = formatRule("hanged partition ", "%p from %w to %w",
		(*logCluster).handlePartitionTransition)
	partitionStateTransitionRule = formatRule("hanged partition ", "%p state from %w to %w",
		(*logCluster).handlePartitionTransition)
)

// handlePartitionTransition handles a line such as the following, which may go on to give the
// partition's leader, ISR or replicas:
//
//	Changed partition orders-0 from NewPartition to OnlinePartition
func (c *logCluster) handlePartitionTransition(text string, m []string) {
	tp := logtext.Partition(m[1])
	from, to := m[2], m[3]
	transition := parsePartitionTransition(tp, from, to)
	if transition == nil {
		return
	}
	fields := scanStateFields(text)
	transition.Leadership = fields.leadership()

	// If a topic that is queued for deletion is created again, the deletion must have completed,
	// even if the logs don't say so.
	if transition.To == model.NewPartition && c.IsQueued(tp.Topic) {
		c.DropTopic(tp.Topic)
	}

	before := c.Leadership(tp)
	c.playStep(transition)
	c.updateReplicas(tp, fields.replicas())
	c.recordIfUnclean(tp, before, transition.Leadership)
	c.enterPartitionState(tp, transition.To, transition.Leadership)
}

// parsePartitionTransition returns tp's transition between the named states, or nil if any name is invalid.
func parsePartitionTransition(tp model.TopicPartition, from, to string) *model.MovePartition {
	transition, _ := journal.Transition(tp.String(), from, to, noTransitionReason).(*model.MovePartition)
	return transition
}

// enterPartitionState records what follows from tp's transition to the given state. The logged
// leader and ISR are nil if the line didn't have them.
func (c *logCluster) enterPartitionState(
	tp model.TopicPartition, state model.PartitionState, logged *model.LeaderIsrAndControllerEpoch,
) {
	switch state {
	case model.NonExistentPartition:
		c.triage.NoteDeletion(c.line, tp.Topic)
		c.deletedTopics[tp.Topic] = true

	case model.NewPartition:
		c.forgetEarlierPartition(tp)

	default:
		if logged != nil && isNewerState(logged, c.Leadership(tp)) {
			c.ensurePartition(tp, logged.ISR...)
			c.PutLeadership(tp, logged)
		}
	}
}
