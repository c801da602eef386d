package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A broker refuses a partition if its log has another topic id than the controller's request. Either the log is of an
// earlier topic with that name, or the id in ZooKeeper has changed. No request shows the id on a broker's disk.
// Kafka: ReplicaManager.hasConsistentTopicId.

// hasTopicID is false where a topic id cannot be the cause of a refusal.
func (c *Checker) hasTopicID(topic string) bool { return c.view.Topic(topic).ID != model.Uuid{} }

// compareTopicIDs is the look that tells an old log from a changed id.
func (c *Checker) compareTopicIDs(tp model.TopicPartition) Plan {
	return look("compare the topic id in ZooKeeper, %s, with %s/partition.metadata on %s",
		c.view.Topic(tp.Topic).ID, tp, brokers(slices.Sorted(slices.Values(c.view.Assignment(tp).Replicas))))
}

// orRestoreTopicID adds the case that ZooKeeper is wrong, and the logs are right.
func (c *Checker) orRestoreTopicID(p Plan, topic string) Plan {
	restore := c.thenReread(c.restoreTopicID(topic)).withoutTrial()
	p.Else = new(restore.when("if all replicas have the same other topic id, and their records are wanted"))
	return p
}

// applyRequest is for a leader that has got the controller's request, and has not acted on it.
func (c *Checker) applyRequest(id int32, tp model.TopicPartition) Plan {
	if !c.hasTopicID(tp.Topic) {
		return then(findCause(id, "an outdated epoch, or an error with its log", stateChangeLog), c.restart(id)).withoutTrial()
	}
	plan := then(findCause(id, "a changed topic id, an outdated epoch, or an error with its log", stateChangeLog),
		c.compareTopicIDs(tp), c.restart(id).adding(" if the ids are the same"))
	return c.orRestoreTopicID(plan.withoutTrial(), tp.Topic)
}

// oldLogCause is for a broker that has a log of one of its partitions, and does not serve it.
func (c *Checker) oldLogCause(id int32, tp model.TopicPartition, log state.Log) model.Cause {
	x := model.Cause{What: string(StrayReplica), Subject: "its log may be that of an earlier topic with this name",
		Evidence: []model.Evidence{says(id, "it does not serve its log: %s", c.describeLog(id, log))}}
	if c.hasTopicID(tp.Topic) {
		x.Subject = "its log is of an earlier topic with this name, or the topic id in ZooKeeper has changed"
	}
	return x
}

// removeOldLog has the plans for such a log.
func (c *Checker) removeOldLog(id int32, tp model.TopicPartition, log state.Log) []Plan {
	move := startByHand([]int32{id}, "stop broker %d, move %s out of its log directory, and start it again", id, c.logPath(id, tp, log))
	recreate := byHand("delete it, which removes the old log too, and create it again").
		when(fmt.Sprintf("if %s was created again, and the new topic has no records yet", tp.Topic)).asRetreat()
	if !c.hasTopicID(tp.Topic) {
		return []Plan{then(findCause(id, "an old log, or an error when it was loaded", stateChangeLog), move), recreate}
	}
	plan := then(findCause(id, "an old log, or a changed topic id", stateChangeLog), c.compareTopicIDs(tp),
		move.adding(", if that log is of an earlier topic"))
	return []Plan{c.orRestoreTopicID(plan, tp.Topic), recreate}
}
