package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file examines partitions and topics on which the brokers disagree with ZooKeeper. A partition is
// "disputed" if every broker's metadata differs from its state znode. It is "rolled back" if the reason
// seems to be that ZooKeeper was restored from a backup.

// disputeOf returns the brokers' metadata for tp, which must be disputed.
func (c *knownCluster) disputeOf(tp model.TopicPartition) *state.ReportedPartition {
	disputes := c.znodes.Disputes()
	i := slices.IndexFunc(disputes, func(p state.ReportedPartition) bool { return p.TopicPartition() == tp })
	return &disputes[i]
}

// findRolledBack returns a sorted list of the partitions whose state znodes appear to have been
// restored from a backup. The usual sign is that the brokers report a higher leader epoch than
// ZooKeeper. That sign disappears once the controller updates the znode, so findRolledBack also
// looks for ISR members that were removed by a reassignment after the backup.
func (c *knownCluster) findRolledBack() []state.ReportedPartition {
	rolledBack := c.znodes.AheadOfZnodes()
	for _, reported := range c.znodes.Disputes() {
		stored := c.view.Leadership(reported.TopicPartition())
		isAhead := reported.Epoch > stored.LeaderEpoch
		if !isAhead && c.hasDeletedReplica(&reported, stored.ISR) && !c.isCredible(&reported) {
			rolledBack = append(rolledBack, reported)
		}
	}

	slices.SortFunc(rolledBack, func(a, b state.ReportedPartition) int {
		return a.TopicPartition().Compare(b.TopicPartition())
	})
	return rolledBack
}

// isCredible reports whether the leader and ISR reported by the brokers can be trusted. It returns
// false if the ISR contains a deleted replica, which shows that the controller derived the state
// from a restored backup.
func (c *knownCluster) isCredible(reported *state.ReportedPartition) bool {
	return !c.hasDeletedReplica(reported, reported.ISR)
}

// hasDeletedReplica reports whether the partition's replica appears to have been deleted from any
// broker in ids. A replica counts as deleted if its broker isn't in reported.Replicas and has no
// known log for the partition.
func (c *knownCluster) hasDeletedReplica(reported *state.ReportedPartition, ids []int32) bool {
	for _, id := range model.Without(ids, reported.Replicas) {
		if _, hasLog := c.answers().Log(id, reported.TopicPartition()); !hasLog {
			return true
		}
	}
	return false
}

// servedAnyway reports whether the brokers still appear to be serving tp even though its state
// znode has been rolled back. They must report a leader from a later epoch, and the report must
// pass isCredible.
func (c *knownCluster) servedAnyway(tp model.TopicPartition) bool {
	rolledBack := c.rolledBack()
	i, found := slices.BinarySearchFunc(rolledBack, tp, func(p state.ReportedPartition, tp model.TopicPartition) int {
		return p.TopicPartition().Compare(tp)
	})
	if !found {
		return false
	}

	reported := &rolledBack[i]
	return reported.Leader != model.NoLeader && c.isCredible(reported)
}

// missingTopics returns the topics that the brokers serve but ZooKeeper doesn't have.
func (c *knownCluster) missingTopics() []string {
	return slices.DeleteFunc(slices.Clone(c.answers().Symptoms.MissingTopics), c.view.KnowsTopic)
}
