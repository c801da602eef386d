package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file works out why a partition has no state znode. The controller normally creates that znode when
// it first sees the topic, and retries whenever a broker starts or stops.

// earlierTopicHarm explains why moving the controller doesn't repair a recreated topic.
const earlierTopicHarm = "the brokers still have the old logs and reject the new topic id, and a new controller would only hide the problem"

// whyNoStateZnode describes why tp has no state znode.
func (c *knownCluster) whyNoStateZnode(tp model.TopicPartition) string {
	if c.view.IsQueued(tp.Topic) {
		return "its state znode does not exist, and nothing will create it while the topic is marked for deletion"
	}
	if c.znodes.IsAdded(tp) {
		return "it was added to its topic, and the controller has not created its state znode yet"
	}

	switch c.leftoverData(tp) {
	case state.LostState:
		return c.whyStateZnodeIsLost(tp)
	case state.EarlierTopic:
		return "its state znode does not exist, " +
			"probably because the controller remembers an earlier topic with this name that was removed by hand; " +
			earlierTopicHarm
	}

	if c.overlooksStateZnode(tp) {
		return "the controller doesn't know about its state znode and keeps failing to create it"
	}
	return "its state znode does not exist"
}

// leftoverData classifies the data that brokers probably still hold for a partition with no usable state znode.
// The data belongs either to this partition, whose state znode was removed or damaged (state.LostState), or
// to an earlier topic with the same name (state.EarlierTopic).
func (c *knownCluster) leftoverData(tp model.TopicPartition) state.Leftover {
	return c.znodes.Leftover(tp)
}

// whyStateZnodeIsLost describes why tp has no state znode although it seems to have had one.
func (c *knownCluster) whyStateZnodeIsLost(tp model.TopicPartition) string {
	switch {
	case c.znodes.ReplacesRemovedTopic(tp.Topic):
		return "its topic was removed by hand and recreated, and the controller probably still remembers the old one"
	case c.mayBeUninitialized(tp):
		return "its state znode does not exist, nor do those of the topic's other partitions. " +
			"Either the controller never wrote them or they were removed by hand"
	default:
		return "its state znode does not exist; if it was removed by hand, " +
			"the brokers still remember the old leader epoch and would ignore a new controller that resets it to 0"
	}
}

// mayBeUninitialized reports whether tp may never have been initialized. It returns true if the topic has no
// partition znodes and no live replica is known to have a log.
func (c *knownCluster) mayBeUninitialized(tp model.TopicPartition) bool {
	snapshot := c.facts.Snapshot
	if snapshot == nil || snapshot.Znodes.Find(znode.TopicPartitionsPath(tp.Topic)) != nil {
		return false
	}

	for _, id := range c.liveReplicas(tp) {
		if _, hasLog := c.answers().Log(id, tp); hasLog {
			return false
		}
	}
	return true
}

// overlooksStateZnode reports whether the controller is trying to create tp's state znode, unaware
// that it already exists. Only the controller's in-memory state can show this.
func (c *knownCluster) overlooksStateZnode(tp model.TopicPartition) bool {
	if !c.knows(state.ControllerMemory) {
		return false
	}
	canElectLeader := c.successfulElection(tp, model.OfflineStrategy) != nil
	return canElectLeader && c.lookupZnode(znode.TopicPartitionStatePath(tp)).Exists
}
