package replay

import (
	"regexp"
	"slices"

	"kstate/internal/debug/journal"
	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file handles the log lines about state transitions and replica assignments.
//
// The controller and every broker log the same state, at slightly different times. So the merged
// logs contain many repeats and outdated states, some even after their topic has been deleted.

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

	// Another log may have been quicker to say that the topic's deletion is complete. Playing the
	// transition then brings the topic back, so it has to be dropped again.
	wasGone := c.isGone(tp.Topic)
	c.playStep(journal.Transition(replica, from, to, ""))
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
	transition, ok := journal.Transition(tp.String(), from, to, "").(*model.MovePartition)
	if !ok {
		return // The partition's name or a state is invalid.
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
		// Forget any earlier partition with the same name.
		c.triage.EndDeletion(tp.Topic)
		delete(c.deletedTopics, tp.Topic)
		c.PutLeadership(tp, nil)
		delete(c.isrsWithUnnamedLeader, tp)

	default:
		if logged != nil && isNewerState(logged, c.Leadership(tp)) {
			c.ensurePartition(tp, logged.ISR...)
			c.PutLeadership(tp, logged)
		}
	}
}

// listedReplicas captures a partition and its replicas from a map entry in either of these forms:
//
//	orders-0 -> List(1, 2)
//	orders-0 -> ReplicaAssignment(replicas=1,2, addingReplicas=, removingReplicas=)
var listedReplicas = regexp.MustCompile(logtext.PartitionName + ` -> \w+\((?:replicas=)?([\d, ]*\d)(?:\)|, adding)`)

var nonPreferredLeadersRule = regexpRule("Topics not in preferred replica for broker ", `^\d+ \w*\((.+)`,
	(*logCluster).handleNonPreferredLeaders)

// handleNonPreferredLeaders handles the following line, which may be the only one that lists an
// offline partition's replicas:
//
//	Topics not in preferred replica for broker 1 Map(orders-0 -> List(1, 2))
func (c *logCluster) handleNonPreferredLeaders(_ string, m []string) {
	entries := m[1]
	for _, entry := range listedReplicas.FindAllStringSubmatch(entries, -1) {
		tp := logtext.Partition(entry[1])
		replicas := entry[2]
		if c.PartitionState(tp) == model.OfflinePartition && !c.IsQueued(tp.Topic) {
			c.updateReplicas(tp, logtext.Numbers(replicas))
		}
	}
}

// updateReplicas sets tp's replica assignment. It does nothing if replicas is nil.
func (c *logCluster) updateReplicas(tp model.TopicPartition, replicas []int32) {
	if replicas != nil && !slices.Equal(replicas, c.Assignment(tp).Replicas) {
		c.ensurePartition(tp)
		c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: replicas})
	}
}
