package replay

import (
	"time"

	"kstate/model"
)

// Playback normally ignores a logged partition state that is older than the one it knows. But a
// partition can start over from epoch 0, even without a logged deletion, as when ZooKeeper was wiped.
// This file tells such a fresh start from an old state that was merely logged late.

// forgetDeletionIfRecreated gives a deleted topic a fresh start if one of its partitions is logged at
// leader epoch 0 and the deletion has left the queue.
func (c *logCluster) forgetDeletionIfRecreated(topic string, logged *model.LeaderIsrAndControllerEpoch) {
	if c.deletedTopics[topic] && logged.LeaderEpoch == 0 && !c.IsQueued(topic) {
		delete(c.deletedTopics, topic)
		c.DropTopic(topic)
	}
}

// forgetEarlierPartition discards what is known about a deleted partition that had the same name as tp.
func (c *logCluster) forgetEarlierPartition(tp model.TopicPartition) {
	c.triage.EndDeletion(tp.Topic)
	delete(c.deletedTopics, tp.Topic)
	c.PutLeadership(tp, nil)
	delete(c.isrsWithUnnamedLeader, tp)
}

// leadershipUnlessRecreated returns tp's known leader and ISR. It returns nil if they are unknown, or
// if the newly logged state shows that they belong to an earlier partition with the same name.
func (c *logCluster) leadershipUnlessRecreated(
	tp model.TopicPartition, logged *model.LeaderIsrAndControllerEpoch,
) *model.LeaderIsrAndControllerEpoch {
	known := c.Leadership(tp)
	if known == nil || c.wasRecreated(tp, logged, known) {
		return nil
	}
	return known
}

// maxLogDelay is how long after a change the previous state may still be logged. Old releases take
// up to a minute to propagate an ISR.
const maxLogDelay = 90 * time.Second

// wasRecreated reports whether tp must have been recreated, because its newly logged state is
// incompatible with the last known one.
func (c *logCluster) wasRecreated(tp model.TopicPartition, logged, known *model.LeaderIsrAndControllerEpoch) bool {
	// A leader epoch has only one leader.
	sameEpoch := logged.LeaderEpoch >= 0 && logged.LeaderEpoch == known.LeaderEpoch
	if sameEpoch && logged.Leader != known.Leader {
		return true
	}

	// Otherwise, only a return to epoch 0 counts. A partition epoch that wasn't logged is negative.
	isInitialState := logged.LeaderEpoch == 0 && logged.PartitionEpoch <= 0
	if !isInitialState || !mayBeOlderState(logged, known) {
		return false
	}

	// The return to epoch 0 proves nothing if the brokers are the same. Before Kafka 2.4, the cached
	// metadata may keep a state from before a reassignment, which differs only in its epoch.
	hasOtherBrokers := logged.Leader != known.Leader || len(model.Without(logged.ISR, known.ISR)) > 0
	tooLateForOldState := c.line.At-c.changedAt[tp] > maxLogDelay.Milliseconds()
	return hasOtherBrokers && tooLateForOldState
}

// PutLeadership sets tp's leader and ISR. It overrides the embedded cluster's method in order to
// record the time of the change for wasRecreated.
func (c *logCluster) PutLeadership(tp model.TopicPartition, l *model.LeaderIsrAndControllerEpoch) {
	c.partialCluster.PutLeadership(tp, l)
	c.changedAt[tp] = c.line.At
}
