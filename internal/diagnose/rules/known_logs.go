package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file answers questions about the logs and log directories on the brokers' disks, mostly from
// the brokers' responses to kstate's queries (c.answers).

// findLastCopies returns, for each partition, the replicas that may still hold records that the
// leader has lost. Such a replica discards them as soon as it follows the leader.
func (c *knownCluster) findLastCopies() map[model.TopicPartition][]int32 {
	holders := map[model.TopicPartition][]int32{}
	addHolders := func(tp model.TopicPartition, candidates []int32) {
		for _, id := range candidates {
			if !slices.Contains(holders[tp], id) && c.mayKeepOldLog(tp, id) {
				holders[tp] = append(holders[tp], id)
			}
		}
	}

	// The brokers' responses show that the leader has lost records.
	for _, tp := range c.partitionsWithShortenedLog() {
		outOfSync := model.Without(c.view.Assignment(tp).Origin(), c.view.Partition(tp).ISR())
		addHolders(tp, outOfSync)
	}

	// kstate saw the loss happen.
	for _, loss := range c.facts.Losses {
		if loss.Deletion != state.StillQueued {
			addHolders(loss.TopicPartition, loss.Holders)
		}
	}

	// The leader is recovering from an unclean election.
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leadership != nil && p.Leadership.Recovery == model.Recovering {
			addHolders(tp, model.Without(p.Assignment.Replicas, p.ISR()))
		}
	}

	// The leader isn't serving the partition, and other replicas have longer logs.
	for _, leader := range c.answers().IDs() {
		for _, refusal := range c.answers().Brokers[leader].Refusals {
			tp := refusal.TopicPartition()
			longer := c.replicasWithLongerLog(tp, leader)
			if longer != nil && c.znodes.Holds(refusal.Observed) && !c.justWonCleanElection(tp, leader) {
				holders[tp] = model.Distinct(append(holders[tp], longer...))
			}
		}
	}
	return holders
}

// partitionsWithShortenedLog returns the partitions whose leader restarted with an empty log, or
// whose log ends before a consumer group's committed offset. It ignores out-of-date observations.
func (c *knownCluster) partitionsWithShortenedLog() (partitions []model.TopicPartition) {
	for _, emptyStart := range c.answers().Symptoms.EmptyStarts {
		if c.znodes.Holds(emptyStart) {
			partitions = append(partitions, emptyStart.TopicPartition())
		}
	}
	for _, overrun := range c.answers().Symptoms.Overruns {
		if c.znodes.Holds(overrun.Observed) && c.leaderMayHaveChanged(overrun.TopicPartition()) {
			partitions = append(partitions, overrun.TopicPartition())
		}
	}
	return partitions
}

// leaderMayHaveChanged reports whether tp's leader may have changed or restarted since the
// partition was created.
func (c *knownCluster) leaderMayHaveChanged(tp model.TopicPartition) bool {
	return c.view.Leadership(tp).LeaderEpoch > 0
}

// justWonCleanElection reports whether a leader that isn't serving yet has only just won a clean
// election. It then has all acknowledged records, and a longer log differs only by records that no
// producer was promised.
func (c *knownCluster) justWonCleanElection(tp model.TopicPartition, leader int32) bool {
	endOffset, _ := c.znodes.LogEnd(leader, tp)
	mayBeUnclean := len(c.view.Partition(tp).ISR()) == 1 && c.mayBeUnclean(tp.Topic)
	return endOffset > 0 && !mayBeUnclean && c.mayBeInTransit(tp)
}

// replicasWithLongerLog returns the replicas of tp whose logs are known to be longer than the given
// leader's. It is used for a leader that has been elected but isn't serving yet.
func (c *knownCluster) replicasWithLongerLog(tp model.TopicPartition, leader int32) (ids []int32) {
	leaderEnd, known := c.znodes.LogEnd(leader, tp)
	if !known {
		return nil
	}

	for _, id := range c.view.Assignment(tp).Replicas {
		if end, known := c.znodes.LogEnd(id, tp); known && end > leaderEnd {
			ids = append(ids, id)
		}
	}
	return ids
}

// mayKeepOldLog reports whether a replica may still hold records that tp's leader doesn't have. It
// returns false if the replica is known to be empty or appears to be following the leader.
func (c *knownCluster) mayKeepOldLog(tp model.TopicPartition, id int32) bool {
	if end, known := c.znodes.LogEnd(id, tp); known && end == 0 {
		return false
	}
	return c.view.PartitionState(tp) == model.OfflinePartition ||
		!c.view.IsReplicaOnline(id, tp, false) ||
		c.brokerFault(id) != "" ||
		c.stallOf(tp, id) != nil
}

// hasTopicID reports whether the topic has an ID. Without one, a topic ID mismatch can't be the
// reason that a broker rejects its partitions.
func (c *knownCluster) hasTopicID(topic string) bool { return c.view.Topic(topic).ID != model.Uuid{} }

// oldLogCause returns a cause that suggests why broker id isn't serving tp even though it is an
// assigned replica and has a log.
func (c *knownCluster) oldLogCause(id int32, tp model.TopicPartition, log state.Log) model.Cause {
	text := "its log may belong to an earlier topic with this name"
	if c.hasTopicID(tp.Topic) {
		text = "its log belongs to an earlier topic with this name, or the topic id in ZooKeeper has changed"
	}

	return model.Cause{
		What:     string(StrayReplica),
		Subject:  text + ", or the controller has not told the broker about this replica",
		Evidence: []model.Evidence{brokerSays(id, "it is not serving its log: %s", c.describeLog(id, log))},
	}
}

// hasUnlocatedDirFailure reports whether a broker has reported a failed log directory and it is
// unknown which replicas the directory held.
func (c *knownCluster) hasUnlocatedDirFailure(id int32) bool {
	return c.znodes.ReportedFailedDir(id) && !c.answers().Knows(id, state.AboutLogs)
}

// mayBeOnFailedDir reports whether the broker's replica of tp may be in a failed log directory
// whose contents are unknown. It returns true only if the replica is out of sync or the partition
// has no leader.
func (c *knownCluster) mayBeOnFailedDir(id int32, tp model.TopicPartition) bool {
	if !c.hasUnlocatedDirFailure(id) {
		return false
	}
	p := c.view.Partition(tp)
	return p.Leader() == model.NoLeader || !slices.Contains(p.ISR(), id)
}

// inSyncWithDirFailure returns the members of tp's ISR that may be offline because of a failed log
// directory whose contents are unknown.
func (c *knownCluster) inSyncWithDirFailure(tp model.TopicPartition) (ids []int32) {
	for _, id := range c.view.Partition(tp).ISR() {
		if c.mayBeOnFailedDir(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

// logDirEvidence returns evidence that a broker has a failed log directory.
func (c *knownCluster) logDirEvidence(id int32) model.Evidence {
	answer := c.answer(id)
	if answer == nil {
		return memoryEvidence("broker %d reported a failed log directory", id)
	}

	for _, dir := range answer.Dirs {
		if dir.Failed {
			return brokerSays(id, "its log directory %s has failed", dir.Path)
		}
	}
	return brokerSays(c.firstResponder(), "broker %d is up but has offline replicas", id)
}

// dirOf returns the path of the log directory that holds log, or "" if it is unknown.
func dirOf(answer *state.BrokerAnswer, log state.Log) string {
	if log.Dir == state.Unknown {
		return ""
	}
	return answer.Dirs[log.Dir].Path
}

// describeLog describes a log's size, directory and end offset, omitting any that are unknown.
func (c *knownCluster) describeLog(id int32, log state.Log) string {
	var parts []string
	if log.Bytes != state.Unknown {
		parts = append(parts, model.ByteSize(log.Bytes)+" in "+dirOf(c.answer(id), log))
	}
	if log.End != state.Unknown {
		parts = append(parts, fmt.Sprintf("ending at offset %d", log.End))
	}
	return strings.Join(parts, ", ")
}

// logsOnDisk returns the topic's logs that the brokers reported in their log directories.
func (c *knownCluster) logsOnDisk(topic string) (logs []model.LogOnDisk) {
	for _, id := range c.answers().IDs() {
		answer := c.answer(id)
		if answer == nil {
			continue
		}

		for _, log := range answer.Logs[topic] {
			if log.Dir != state.Unknown {
				logs = append(logs, model.LogOnDisk{
					Partition: model.TP(topic, log.Partition).String(),
					Broker:    id,
					Dir:       dirOf(answer, log),
					Bytes:     log.Bytes,
				})
			}
		}
	}
	return logs
}

// queriedBeforeDeletion reports whether the brokers were queried before the topic's deletion was
// requested. If so, their responses can't show which logs remain. This can happen because the
// dashboard reuses responses for a while.
func (c *knownCluster) queriedBeforeDeletion(topic string) bool {
	queriedAt := c.answers().At
	if c.facts.Snapshot == nil || queriedAt == 0 {
		return false
	}
	request := c.facts.Snapshot.Znodes.Znode(model.DeleteTopicPath(topic))
	return queriedAt < request.Stat.Mtime
}

// logsMayRemain returns a warning that a topic's logs may remain on the brokers after its leftover
// znodes are removed. The controller never deletes the logs of a topic whose assignment is gone. It
// returns "" if every broker has reported having no logs for the topic.
func (c *knownCluster) logsMayRemain(topic string) string {
	mayHaveLogs := func(id int32) bool {
		return !c.answers().Knows(id, state.AboutLogs) || len(c.answers().Brokers[id].Logs[topic]) > 0
	}
	allBrokers := slices.Concat(c.view.Live(), c.downBrokers())
	if !slices.ContainsFunc(allBrokers, mayHaveLogs) {
		return ""
	}

	return "if the topic's znodes were removed by hand, its logs are still on the brokers. " +
		"Find them with kstate audit --ask-brokers and remove them before reusing the name, " +
		"or the old records will reappear"
}
