package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file finds "last copies": replicas that may hold the only copy of records that their partition's
// leader has lost. Such a replica discards those records as soon as it follows the leader.
//
// Much of the evidence comes from the brokers' responses to kstate's queries (c.answers). An observation in
// a response counts only while it is current, that is, until the partition's state znode changes or its
// topic is marked for deletion.

// lastCopyHolders lists the brokers that may hold a last copy, by partition.
type lastCopyHolders map[model.TopicPartition][]int32

// add appends the brokers that aren't listed for tp yet.
func (h lastCopyHolders) add(tp model.TopicPartition, ids []int32) {
	if unlisted := model.Without(ids, h[tp]); len(unlisted) > 0 {
		h[tp] = append(h[tp], unlisted...)
	}
}

// findLastCopies returns the replicas that may still hold records that their leader has lost. lastCopyHolders
// caches the result.
func (c *knownCluster) findLastCopies() map[model.TopicPartition][]int32 {
	holders := lastCopyHolders{}

	// The brokers' responses show that the leader has lost records.
	for _, tp := range c.partitionsWithShortenedLog() {
		beforeReassignment := c.view.Assignment(tp).Origin()
		outOfSync := model.Without(beforeReassignment, c.view.Partition(tp).ISR())
		holders.add(tp, c.replicasWithOldLog(tp, outOfSync))
	}

	// kstate saw the loss happen. Skip the topics that the controller is still going to delete.
	for _, loss := range c.facts.Losses {
		if loss.Deletion != state.StillQueued {
			holders.add(loss.TopicPartition, c.replicasWithOldLog(loss.TopicPartition, loss.Holders))
		}
	}

	// The znodes suggest that an unfinished topic deletion has emptied the leader. Here a broker that
	// looks healthy counts too, because it may be hanging unnoticed.
	for _, loss := range c.forgottenDeletions() {
		tp := loss.TopicPartition
		holders.add(tp, c.replicasWithOldLog(tp, loss.Holders))
		holders.add(tp, c.brokersThatMayHang(loss.Holders))
	}

	// The leader is recovering from an unclean election.
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leadership != nil && p.Leadership.Recovery == model.Recovering {
			outOfSync := model.Without(p.Assignment.Replicas, p.ISR())
			holders.add(tp, c.replicasWithOldLog(tp, outOfSync))
		}
	}

	// The leader rejects requests for the partition, and other replicas have longer logs.
	for _, leader := range c.answers().IDs() {
		for _, refusal := range c.answers().Brokers[leader].Refusals {
			tp := refusal.TopicPartition()
			longer := c.replicasWithLongerLog(tp, leader)
			if len(longer) > 0 && c.znodes.IsCurrent(refusal.Observed) && !c.justWonCleanElection(tp, leader) {
				holders[tp] = model.Distinct(append(holders[tp], longer...))
			}
		}
	}
	return holders
}

// replicasWithOldLog returns the candidates that may still hold records that tp's leader doesn't have. It omits
// those that are known to be empty or appear to be following the leader.
func (c *knownCluster) replicasWithOldLog(tp model.TopicPartition, candidates []int32) (ids []int32) {
	for _, id := range model.Distinct(candidates) {
		end, known := c.znodes.LogEnd(id, tp)
		isEmpty := known && end == 0
		if !isEmpty && !c.seemsToFollowLeader(tp, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// seemsToFollowLeader reports whether nothing is known to keep a replica from fetching from tp's leader.
func (c *knownCluster) seemsToFollowLeader(tp model.TopicPartition, id int32) bool {
	if c.view.PartitionState(tp) == model.OfflinePartition || !c.hasReplicaOnline(id, tp) {
		return false
	}
	brokerIsHealthy := c.brokerFault(id) == ""
	return brokerIsHealthy && c.stallOf(tp, id) == nil
}

// brokersThatMayHang returns the candidates that aren't known to have heard from the current controller.
func (c *knownCluster) brokersThatMayHang(candidates []int32) (ids []int32) {
	for _, id := range candidates {
		if c.znodes.MayHangSinceFailover(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// partitionsWithShortenedLog returns the partitions whose leader restarted with an empty log (an empty
// start), or whose log ends before a consumer group's committed offset (an overrun).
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

	// An unclean election leaves the leader alone in the ISR.
	mayBeUnclean := len(c.view.Partition(tp).ISR()) == 1 && c.mayAllowUncleanElection(tp.Topic)
	return endOffset > 0 && !mayBeUnclean && c.isStateUpdateRecent(tp)
}

// replicasWithLongerLog returns the replicas of tp whose logs are known to be longer than leader's.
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

// findForgottenDeletions returns the losses that the znodes suggest where a topic deletion was begun but not
// finished, and a new controller has kept the topic. That controller may have elected a replica that had already
// deleted its log. The result omits the deletions that kstate saw happen, which Facts.Losses describes better.
// c.forgottenDeletions caches it.
func (c *knownCluster) findForgottenDeletions() []state.Loss {
	if c.facts.Snapshot == nil {
		return nil
	}

	sawDeletion := map[string]bool{} // by topic
	for _, loss := range c.facts.Losses {
		if loss.Deletion != state.NoDeletion {
			sawDeletion[loss.Topic] = true
		}
	}

	suspected := state.ForgottenDeletions(c.facts.Snapshot, c.znodes)
	return slices.DeleteFunc(suspected, func(loss state.Loss) bool { return sawDeletion[loss.Topic] })
}
