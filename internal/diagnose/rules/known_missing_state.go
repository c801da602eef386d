package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file works out why a partition has no state znode.

// whyNotCreated describes why a partition has no state znode. The controller normally creates the
// znode when it first sees the topic and retries whenever a broker starts or stops.
func (c *knownCluster) whyNotCreated(tp model.TopicPartition) string {
	const missing = "its state znode does not exist"
	if c.view.IsQueued(tp.Topic) {
		return missing + ", and nothing will create it while the topic is marked for deletion"
	}
	if c.znodes.IsAdded(tp) {
		return "it was added to its topic, and the controller has not created its state znode yet"
	}

	leftover := c.leftover(tp)
	switch {
	case leftover == state.LostState && c.znodes.ReplacesRemovedTopic(tp.Topic):
		return "its topic was removed by hand and recreated, and the controller probably still remembers the old one"
	case leftover == state.LostState && c.mayBeNew(tp):
		return missing + ", nor do those of the topic's other partitions. " +
			"Either the controller never wrote them or they were removed by hand"
	case leftover == state.LostState:
		return missing + "; if it was removed by hand, the brokers still remember the old leader epoch " +
			"and would ignore a new controller that resets it to 0"
	case leftover == state.EarlierTopic:
		return missing + ", probably because the controller remembers an earlier topic with this name " +
			"that was removed by hand; " + earlierTopicHarm
	case c.overlooksStateZnode(tp):
		return "the controller doesn't know about its state znode and keeps failing to create it"
	}
	return missing
}

// overlooksStateZnode reports whether the controller is trying to create tp's state znode, unaware
// that it already exists.
func (c *knownCluster) overlooksStateZnode(tp model.TopicPartition) bool {
	return c.knows(state.ControllerMemory) &&
		c.elected(tp, model.OfflineStrategy) != nil &&
		c.lookup(znode.TopicPartitionStatePath(tp)).Exists
}

// leftover classifies the data that brokers still hold for a partition with no usable state znode.
func (c *knownCluster) leftover(tp model.TopicPartition) state.Leftover {
	return c.znodes.Leftover(tp)
}

// mayBeNew reports whether tp may never have been initialized. It returns true if the topic has no
// partition znodes and no live replica is known to have a log.
func (c *knownCluster) mayBeNew(tp model.TopicPartition) bool {
	if c.facts.Snapshot == nil || c.facts.Snapshot.Znodes.Find(znode.TopicPartitionsPath(tp.Topic)) != nil {
		return false
	}

	for _, id := range c.liveReplicas(tp) {
		if _, hasLog := c.answers().Log(id, tp); hasLog {
			return false
		}
	}
	return true
}
