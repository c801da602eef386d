package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file examines partitions and topics on which the brokers disagree with ZooKeeper. A partition is
// "disputed" if every broker's metadata differs from its state znode. It is "rolled back" if the reason
// seems to be that ZooKeeper was restored from a backup.
//
// Below, "reported" is the brokers' version of a partition, and "stored" is ZooKeeper's.

// disputeOf returns the brokers' metadata for tp, or nil if tp isn't disputed.
func (c *knownCluster) disputeOf(tp model.TopicPartition) *state.ReportedPartition {
	disputes := c.znodes.Disputes()
	for i := range disputes {
		if disputes[i].TopicPartition() == tp {
			return &disputes[i]
		}
	}
	return nil
}

// findRolledBack returns the sorted partitions whose state znodes appear to have been restored from a
// backup. c.rolledBackPartitions caches the result.
func (c *knownCluster) findRolledBack() []state.ReportedPartition {
	// The usual sign is that the brokers report a higher leader epoch than ZooKeeper.
	partitions := c.znodes.AheadOfZnodes()
	for _, reported := range c.znodes.Disputes() {
		if c.wasUpdatedSinceRollback(&reported) {
			partitions = append(partitions, reported)
		}
	}

	slices.SortFunc(partitions, func(a, b state.ReportedPartition) int {
		return a.TopicPartition().Compare(b.TopicPartition())
	})
	return partitions
}

// wasUpdatedSinceRollback reports whether the controller seems to have updated a restored state znode and told
// the brokers. Their leader epoch is then no longer ahead of the znode's. What gives the backup away is that
// both the stored and the reported ISR contain a replica that a reassignment has deleted since.
func (c *knownCluster) wasUpdatedSinceRollback(reported *state.ReportedPartition) bool {
	stored := c.view.Leadership(reported.TopicPartition())
	return reported.Epoch <= stored.LeaderEpoch &&
		c.hasDeletedReplica(reported, stored.ISR) &&
		c.hasDeletedReplica(reported, reported.ISR)
}

// hasDeletedReplica reports whether isr contains a broker whose replica appears to have been deleted: the
// broker isn't among the reported replicas, and has no known log for the partition.
func (c *knownCluster) hasDeletedReplica(reported *state.ReportedPartition, isr []int32) bool {
	for _, id := range model.Without(isr, reported.Replicas) {
		if _, hasLog := c.answers().Log(id, reported.TopicPartition()); !hasLog {
			return true
		}
	}
	return false
}

// isReportCredible reports whether the leader and ISR reported by the brokers can be trusted. It returns
// false if the ISR contains a deleted replica, which shows that the controller derived the state
// from a restored backup.
func (c *knownCluster) isReportCredible(reported *state.ReportedPartition) bool {
	return !c.hasDeletedReplica(reported, reported.ISR)
}

// isServedDespiteZnode reports whether the brokers still appear to be serving tp, whatever its state znode says.
func (c *knownCluster) isServedDespiteZnode(tp model.TopicPartition) bool {
	return c.isServedFromOlderState(tp) || c.isServedDespiteRollback(tp)
}

// isServedDespiteRollback reports whether tp's state znode was rolled back, but the brokers have kept their leader.
func (c *knownCluster) isServedDespiteRollback(tp model.TopicPartition) bool {
	partitions := c.rolledBackPartitions()
	i, found := slices.BinarySearchFunc(partitions, tp, compareReportedPartition)
	if !found {
		return false
	}
	reported := &partitions[i]
	return reported.Leader != model.NoLeader && c.isReportCredible(reported)
}

func compareReportedPartition(reported state.ReportedPartition, tp model.TopicPartition) int {
	return reported.TopicPartition().Compare(tp)
}

// isServedFromOlderState reports whether no broker has heard of tp's stored state, and the older state that they
// report still works. Clients are then unaffected by the stored state.
func (c *knownCluster) isServedFromOlderState(tp model.TopicPartition) bool {
	if !c.znodes.IsDisputed(tp) {
		return false
	}
	reported := c.disputeOf(tp)
	if !c.brokersAreBehindZnode(reported) || reported.Leader == model.NoLeader {
		return false
	}

	for _, id := range reported.ISR {
		if c.brokerCondition(id) != state.BrokerUp {
			return false
		}
	}
	minISR := c.minISR.Effective(tp.Topic, c.view.Partition(tp))
	return len(reported.ISR) >= int(minISR)
}

// brokersAreBehindZnode reports whether the brokers' metadata is older than the partition's state znode.
// Either somebody has raised the leader epoch by hand, or the controller reaches none of the brokers.
func (c *knownCluster) brokersAreBehindZnode(reported *state.ReportedPartition) bool {
	if reported.Missing || reported.Epoch == state.Unknown {
		return false // the brokers don't know the partition, or are too old to report its epoch
	}
	stored := c.view.Leadership(reported.TopicPartition())
	return reported.Epoch < stored.LeaderEpoch
}

// topicsOnlyOnBrokers returns the topics that the brokers serve but ZooKeeper doesn't have.
func (c *knownCluster) topicsOnlyOnBrokers() []string {
	// A topic may have appeared in ZooKeeper since the brokers were queried.
	missingWhenQueried := slices.Clone(c.answers().Symptoms.MissingTopics)
	return slices.DeleteFunc(missingWhenQueried, c.view.KnowsTopic)
}
