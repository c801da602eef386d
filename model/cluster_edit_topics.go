package model

import (
	"fmt"

	"kstate/internal/util/cow"
)

// This file holds the methods that add topics to a Cluster, track their deletion and remove them.

// AddTopic marks the named topic as known, which corresponds to adding it to Kafka's allTopics set.
func (c *Cluster) AddTopic(name string) {
	if t := c.Topic(name); t != nil && t.Known {
		return
	}

	t := c.editTopic(name)
	t.Known = true
	c.TopicCount++
	c.addTopicCounts(t, +1)
}

// addTopicCounts adds t's counts to the cluster's totals if sign is +1, and subtracts them if it is -1.
// The totals cover only known topics.
func (c *Cluster) addTopicCounts(t *Topic, sign int) {
	for state, n := range t.PartitionCounts {
		c.PartitionCounts[state] += sign * n
	}
	for state, n := range t.ReplicaCounts {
		c.ReplicaCounts[state] += sign * n
	}
	if t.Unreadable != "" {
		c.unreadableTopics += sign
	}
}

// SetTopicID records a topic's ID. It returns an error if the topic is unknown or has a different
// ID, or if another topic already has this ID. Kafka: ControllerContext.addTopicId.
func (c *Cluster) SetTopicID(name string, id Uuid) error {
	t := c.Topic(name)
	if t == nil || !t.Known {
		return fmt.Errorf("topic %s is not contained in all topics", name)
	}
	if !t.ID.IsZero() && t.ID != id {
		return fmt.Errorf("topic ID map already contained ID for topic %s and new ID %s did not match existing ID %s",
			name, id, t.ID)
	}
	if owner := c.topicNames.get(id); owner != "" && owner != name {
		return fmt.Errorf("topic name map already contained ID %s and new name %s did not match existing name %s",
			id, name, owner)
	}

	c.editTopic(name).ID = id
	c.topicNames.put(c.gen, id, t.Name)
	return nil
}

// TopicName returns the name of the topic with the given ID, or "" if the ID is unknown.
func (c *Cluster) TopicName(id Uuid) string { return c.topicNames.get(id) }

// RemoveTopic removes a topic's ID, assignments and leaders, and takes the topic off the deletion
// queue. Like Kafka, it leaves the partition and replica states behind. It also doesn't clear the
// flags for deletion ineligibility, reassignments or failed log directories.
// Kafka: ControllerContext.removeTopic.
func (c *Cluster) RemoveTopic(name string) {
	wasQueued := c.IsQueued(name)
	cow.Remove(&c.TopicsToBeDeleted.names, c.gen, name)
	cow.Remove(&c.TopicsWithDeletionStarted.names, c.gen, name)
	if c.Topic(name) == nil {
		return
	}

	t := c.editTopic(name)
	c.topicNames.remove(c.gen, t.ID)
	t.ID = Uuid{}

	for n, p := range t.Partitions() {
		// If the topic was queued, QueueTopicDeletion has already taken it out of this count.
		if !wasQueued && isImbalanced(p) {
			c.PreferredReplicaImbalanceCount--
		}

		_, p = c.editPartition(TP(name, n))
		c.countPartition(t, p.State, -1)
		c.countAssignment(p.Assignment, -1)
		c.countLeader(p.Leadership, -1)
		p.Assignment = nil
		p.Leadership = nil
	}

	if t.Known {
		t.Known = false
		c.TopicCount--
		c.addTopicCounts(t, -1)
	}
}

// QueueTopicDeletion adds topic to TopicsToBeDeleted. Its partitions no longer count toward
// PreferredReplicaImbalanceCount. Kafka: ControllerContext.queueTopicDeletion.
func (c *Cluster) QueueTopicDeletion(topic string) {
	if c.IsQueued(topic) {
		return
	}

	for _, p := range c.Topic(topic).Partitions() {
		if isImbalanced(p) {
			c.PreferredReplicaImbalanceCount--
		}
	}
	cow.Put(&c.TopicsToBeDeleted.names, c.gen, topic, struct{}{})
}

// BeginTopicDeletion adds topic to TopicsWithDeletionStarted.
func (c *Cluster) BeginTopicDeletion(topic string) {
	cow.Put(&c.TopicsWithDeletionStarted.names, c.gen, topic, struct{}{})
}

// MarkIneligible adds topic to TopicsIneligibleForDeletion and records the reason.
func (c *Cluster) MarkIneligible(topic string, why IneligibleReason) {
	cow.Put(&c.TopicsIneligibleForDeletion.names, c.gen, topic, struct{}{})
	cow.Put(&c.ineligibleReasons, c.gen, topic, why)
}

// ClearIneligible removes topic from TopicsIneligibleForDeletion.
func (c *Cluster) ClearIneligible(topic string) {
	cow.Remove(&c.TopicsIneligibleForDeletion.names, c.gen, topic)
	cow.Remove(&c.ineligibleReasons, c.gen, topic)
}
