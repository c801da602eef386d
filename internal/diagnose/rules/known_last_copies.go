package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file finds "last copies": replicas that may hold the only copy of records that their partition's
// leader has lost. Much of the evidence comes from the brokers' responses to kstate's queries (c.answers).
// c.znodes.IsCurrent reports whether such an observation is still up to date.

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

	// The znodes suggest that a deletion has emptied the leader.
	for _, loss := range c.forgottenDeletions() {
		tp := loss.TopicPartition
		addHolders(tp, loss.Holders)
		for _, id := range model.Without(loss.Holders, holders[tp]) {
			if c.znodes.MayHangSinceFailover(id) {
				holders[tp] = append(holders[tp], id)
			}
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
			if longer != nil && c.znodes.IsCurrent(refusal.Observed) && !c.justWonCleanElection(tp, leader) {
				holders[tp] = model.Distinct(append(holders[tp], longer...))
			}
		}
	}
	return holders
}

// findForgottenDeletions returns the losses that the znodes suggest after an unfinished deletion. It
// omits the topics whose deletion kstate has watched, about which Facts.Losses knows more.
func (c *knownCluster) findForgottenDeletions() []state.Loss {
	if c.facts.Snapshot == nil {
		return nil
	}

	watched := map[string]bool{}
	for _, loss := range c.facts.Losses {
		if loss.Deletion != state.NoDeletion {
			watched[loss.Topic] = true
		}
	}

	suspected := state.ForgottenDeletions(c.facts.Snapshot, c.znodes)
	return slices.DeleteFunc(suspected, func(loss state.Loss) bool { return watched[loss.Topic] })
}

// partitionsWithShortenedLog returns the partitions whose leader restarted with an empty log, or
// whose log ends before a consumer group's committed offset. It ignores out-of-date observations.
func (c *knownCluster) partitionsWithShortenedLog() (partitions []model.TopicPartition) {
	for _, emptyStart := range c.answers().Symptoms.EmptyStarts {
		if c.znodes.IsCurrent(emptyStart) {
			partitions = append(partitions, emptyStart.TopicPartition())
		}
	}
	for _, overrun := range c.answers().Symptoms.Overruns {
		if c.znodes.IsCurrent(overrun.Observed) && c.leaderMayHaveChanged(overrun.TopicPartition()) {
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
