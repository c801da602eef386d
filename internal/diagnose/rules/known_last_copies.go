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
type lastCopyHolders = map[model.TopicPartition][]int32

// findLastCopies returns the replicas that may still hold records that their leader has lost.
func (c *knownCluster) findLastCopies() lastCopyHolders {
	holders := lastCopyHolders{}

	// The brokers' responses show that the leader has lost records.
	for _, tp := range c.partitionsWithShortenedLog() {
		originalReplicas := c.view.Assignment(tp).Origin() // those that a reassignment isn't adding
		c.addPossibleHolders(holders, tp, model.Without(originalReplicas, c.view.Partition(tp).ISR()))
	}

	// kstate saw the loss happen. Skip the topics that the controller is still going to delete.
	for _, loss := range c.facts.Losses {
		if loss.Deletion != state.StillQueued {
			c.addPossibleHolders(holders, loss.TopicPartition, loss.Holders)
		}
	}

	// The znodes suggest that an unfinished topic deletion has emptied the leader.
	for _, loss := range c.forgottenDeletions() {
		c.addHoldersAfterDeletion(holders, loss)
	}

	// The leader is recovering from an unclean election.
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leadership != nil && p.Leadership.Recovery == model.Recovering {
			c.addPossibleHolders(holders, tp, model.Without(p.Assignment.Replicas, p.ISR()))
		}
	}

	// The leader rejects requests for the partition, and other replicas have longer logs.
	for _, leader := range c.answers().IDs() {
		c.addHoldersAheadOfLeader(holders, leader)
	}
	return holders
}

// addPossibleHolders adds the candidates that may still have their old log of tp, unless they are already listed.
func (c *knownCluster) addPossibleHolders(holders lastCopyHolders, tp model.TopicPartition, candidates []int32) {
	for _, id := range candidates {
		if !slices.Contains(holders[tp], id) && c.mayKeepOldLog(tp, id) {
			holders[tp] = append(holders[tp], id)
		}
	}
}

// addHoldersAfterDeletion adds the replicas that may still have the records that an unfinished topic deletion
// removed from the leader.
func (c *knownCluster) addHoldersAfterDeletion(holders lastCopyHolders, loss state.Loss) {
	tp := loss.TopicPartition
	c.addPossibleHolders(holders, tp, loss.Holders)

	// A broker that looks healthy also counts if nothing shows that it has heard from the current controller.
	for _, id := range model.Without(loss.Holders, holders[tp]) {
		if c.znodes.MayHangSinceFailover(id) {
			holders[tp] = append(holders[tp], id)
		}
	}
}

// addHoldersAheadOfLeader adds the replicas whose logs are longer than leader's, for each partition that leader
// has been elected for but isn't serving.
func (c *knownCluster) addHoldersAheadOfLeader(holders lastCopyHolders, leader int32) {
	for _, refusal := range c.answers().Brokers[leader].Refusals {
		tp := refusal.TopicPartition()
		longer := c.replicasWithLongerLog(tp, leader)
		if len(longer) > 0 && c.znodes.IsCurrent(refusal.Observed) && !c.justWonCleanElection(tp, leader) {
			holders[tp] = model.Distinct(append(holders[tp], longer...))
		}
	}
}

// mayKeepOldLog reports whether a replica may still hold records that tp's leader doesn't have. It
// returns false if the replica is known to be empty or appears to be following the leader.
func (c *knownCluster) mayKeepOldLog(tp model.TopicPartition, id int32) bool {
	if end, known := c.znodes.LogEnd(id, tp); known && end == 0 {
		return false
	}

	const includeShuttingDown = false
	return c.view.PartitionState(tp) == model.OfflinePartition ||
		!c.view.IsReplicaOnline(id, tp, includeShuttingDown) ||
		c.brokerFault(id) != "" ||
		c.stallOf(tp, id) != nil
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
	wasClean := len(c.view.Partition(tp).ISR()) != 1 || !c.mayAllowUncleanElection(tp.Topic)
	return endOffset > 0 && wasClean && c.isStateUpdateRecent(tp)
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
