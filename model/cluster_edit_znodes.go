package model

import (
	"slices"

	"kstate/internal/util/cow"
)

// This file holds the methods for a Cluster that mirrors the znodes, as opposed to one that is a
// controller's in-memory state. Such a cluster must follow whatever happens in ZooKeeper, so these
// methods make changes that a controller doesn't.

// PutTopicID records the ID found in a topic's znode. Pass zero if the znode has no ID. Unlike
// SetTopicID, PutTopicID accepts a changed or duplicate ID, and it doesn't update the index that
// TopicName uses. It is only for clusters built from znodes.
func (c *Cluster) PutTopicID(name string, id Uuid) {
	if t := c.Topic(name); t != nil && t.ID != id {
		c.editTopic(name).ID = id
	}
}

// DequeueTopicDeletion removes topic from TopicsToBeDeleted but keeps the topic itself. It is for
// clusters built from znodes, where the znode that requests a deletion can disappear before the
// topic does. A controller calls RemoveTopic instead.
func (c *Cluster) DequeueTopicDeletion(topic string) {
	if !c.IsQueued(topic) {
		return
	}
	cow.Remove(&c.TopicsToBeDeleted.names, c.gen, topic)

	// The imbalance count excluded the topic while it was queued.
	for _, p := range c.Topic(topic).Partitions() {
		if isImbalanced(p) {
			c.PreferredReplicaImbalanceCount++
		}
	}
}

// SetUnreadable records the reason why the state znode of tp can't be read. An empty reason marks
// the znode as readable. SetUnreadable is only for clusters built from znodes.
func (c *Cluster) SetUnreadable(tp TopicPartition, why string) {
	_, p := c.editPartition(tp)
	c.unreadablePartitions += unreadableCountDelta(p.Unreadable, why)
	p.Unreadable = why
	p.readFailed = false
}

// SetReadFailed records why ZooKeeper didn't return the state znode of tp, for example because access
// was denied. It is like SetUnreadable, except that the partition may still be healthy.
func (c *Cluster) SetReadFailed(tp TopicPartition, why string) {
	c.SetUnreadable(tp, why)
	_, p := c.editPartition(tp)
	p.readFailed = true
}

// SetTopicUnreadable records the reason why a topic's znode can't be read. An empty reason marks
// the znode as readable. SetTopicUnreadable is only for clusters built from znodes.
func (c *Cluster) SetTopicUnreadable(topic, why string) {
	t := c.editTopic(topic)
	if t.Known {
		c.unreadableTopics += unreadableCountDelta(t.Unreadable, why)
	}
	t.Unreadable = why
}

// unreadableCountDelta returns +1 if a znode has become unreadable, -1 if it has become readable,
// and 0 otherwise. An empty reason means that the znode is readable.
func unreadableCountDelta(oldReason, newReason string) int {
	switch {
	case oldReason == "" && newReason != "":
		return +1
	case oldReason != "" && newReason == "":
		return -1
	}
	return 0
}

// DropTopic removes a topic along with all of its partition and replica state. Clusters built from
// znodes need it when the topic's znode is deleted. A controller calls RemoveTopic instead, which
// leaves some state behind.
func (c *Cluster) DropTopic(name string) {
	t := c.Topic(name)
	if t == nil {
		return
	}

	// Clear the partitions through their setters, so that the cluster's counts stay correct.
	for n, p := range t.Entries() {
		tp := TP(name, n)
		c.SetReassigning(tp, false)
		c.PutLeadership(tp, nil)
		for _, status := range p.Replicas {
			c.SetOfflineDir(Replica{tp, status.Broker}, false)
		}
		if p.State == OfflinePartition {
			c.PutPartitionState(tp, NonExistentPartition)
		}
		c.SetUnreadable(tp, "")
	}

	c.SetTopicUnreadable(name, "")
	c.ClearIneligible(name)
	c.RemoveTopic(name)

	// Discard the entry in which RemoveTopic leaves the partition and replica states.
	cow.Remove(&c.topics, c.gen, name)
	c.lastTopic = nil
}

// DropPartition removes a partition along with all of its replica state. Clusters built from znodes
// need it when the topic's znode no longer lists the partition.
func (c *Cluster) DropPartition(tp TopicPartition) {
	if c.Partition(tp) == nil {
		return
	}

	// Clear the partition through its setters, so that the cluster's counts stay correct.
	c.SetReassigning(tp, false)
	c.SetUnreadable(tp, "")
	c.PutLeadership(tp, nil)
	c.PutPartitionState(tp, NonExistentPartition)

	// The loop needs a copy, because RemoveReplicaState deletes from p.Replicas.
	t, p := c.editPartition(tp)
	for _, status := range slices.Clone(p.Replicas) {
		replica := Replica{tp, status.Broker}
		c.SetOfflineDir(replica, false)
		c.RemoveReplicaState(replica)
	}
	if p.Assignment != nil {
		c.countPartition(t, p.State, -1)
		c.countAssignment(p.Assignment, -1)
	}

	// Remove the partition from the page that stores it.
	key, slot := pageOf(tp.Partition)
	i, _ := t.findPage(key)
	t.pages[i].slots[slot] = nil
}
