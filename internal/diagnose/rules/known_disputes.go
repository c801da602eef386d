package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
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

// areBehind reports whether the brokers' metadata is older than the partition's state znode. Either somebody has
// raised the leader epoch by hand, or the controller reaches none of them.
func (c *knownCluster) areBehind(reported *state.ReportedPartition) bool {
	stored := c.view.Leadership(reported.TopicPartition())
	return !reported.Missing && reported.Epoch != state.Unknown && reported.Epoch < stored.LeaderEpoch
}

// predatesController reports whether tp's state is known to have been written before the controller took over.
func (c *knownCluster) predatesController(tp model.TopicPartition) bool {
	if c.facts.Written == nil {
		return false
	}
	writtenAt := c.facts.Written(znode.TopicPartitionStatePath(tp))
	return 0 < writtenAt && writtenAt < c.facts.Written(znode.ControllerPath)
}

// servedAsBefore reports whether no broker has heard of tp's latest state, and the replicas that were in sync before
// all respond. Clients are then unaffected by that state.
func (c *knownCluster) servedAsBefore(tp model.TopicPartition) bool {
	if !c.znodes.IsDisputed(tp) {
		return false
	}

	reported := c.disputeOf(tp)
	isAbsent := func(id int32) bool { return c.condition(id) != state.BrokerUp }
	hasEnoughInSync := len(reported.ISR) >= int(c.minISR.Effective(tp.Topic, c.view.Partition(tp)))
	return c.areBehind(reported) && reported.Leader != model.NoLeader && hasEnoughInSync &&
		!slices.ContainsFunc(reported.ISR, isAbsent)
}

// servedAnyway reports whether the brokers still appear to be serving tp, whatever its state znode says. If that
// has been rolled back, they must report a leader from a later epoch, and the report must pass isCredible.
func (c *knownCluster) servedAnyway(tp model.TopicPartition) bool {
	if c.servedAsBefore(tp) {
		return true
	}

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
