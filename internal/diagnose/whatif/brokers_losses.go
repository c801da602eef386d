package whatif

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file records the data that the simulated brokers lose: a Loss for a partition whose new leader
// lacks records or may lack them, and the name of a topic whose deletion destroys records.

// recordLoss records a loss in tp. Conditional and definite losses share one list so that callers
// can't overlook either kind.
func (b *brokers) recordLoss(tp model.TopicPartition, loss Loss) {
	loss.TopicPartition = tp
	b.losses = append(b.losses, loss)
}

// recordRiskyLeaders records possible data loss for each partition that the request tells the
// broker to lead. It does so whether or not the broker accepts the request.
func (b *brokers) recordRiskyLeaders(broker int32, request model.ControlRequest) {
	leaderAndIsr, ok := request.(*model.LeaderAndIsrRequest)
	if !ok {
		return
	}
	for i := range leaderAndIsr.Entries {
		entry := &leaderAndIsr.Entries[i]
		if entry.Leadership.Leader == broker {
			b.recordPossibleLoss(entry.TopicPartition, broker, leaderAndIsr.ControllerEpoch)
		}
	}
}

// recordPossibleLoss records a conditional Loss if electing the given leader might lose records in
// tp. It records nothing if the loss is definite or the real controller may skip the election.
func (b *brokers) recordPossibleLoss(tp model.TopicPartition, leader, controllerEpoch int32) {
	if b.maySkipElection(tp, leader, controllerEpoch) {
		return
	}
	condition := b.risks().LossIfElected(tp, leader)
	if condition == state.NoLossCondition || b.checkedForLoss[tp] {
		return
	}
	b.checkedForLoss[tp] = true

	set := b.replicasOf(tp)
	_, isDefinite := set.lossIfLedBy(set.findOrAdd(leader))
	if !isDefinite {
		b.recordLoss(tp, Loss{If: condition})
	}
}

// maySkipElection reports whether the real controller might skip an election that the simulated one
// performs in the given epoch. The real one may still remember a deletion of tp's topic whose
// request was removed. That doubt ends with a failover or an operator's request.
func (b *brokers) maySkipElection(tp model.TopicPartition, leader, controllerEpoch int32) bool {
	afterFailover := controllerEpoch > b.original.View().Epoch
	if afterFailover || b.operatorActed {
		return false
	}
	return b.risks().LossIfElected(tp, leader) != state.NoLossCondition
}

// recordQueuedDeletions records any topic deletions in a request that was sent to an unresponsive
// broker. The topics' data already counts as erased, because the controller will retry until the
// broker receives the request.
func (b *brokers) recordQueuedDeletions(broker int32, request model.ControlRequest) {
	stop, ok := request.(*model.StopReplicaRequest)
	if !ok {
		return
	}
	for _, entry := range stop.Entries {
		set := b.replicasOf(entry.TopicPartition)
		b.recordErasedTopic(set.findOrAdd(broker), entry)
	}
}

// recordErasedTopic records that a topic deletion has destroyed data. It does nothing if r is empty
// or entry isn't part of a topic deletion.
func (b *brokers) recordErasedTopic(r *replica, entry model.StopReplicaEntry) {
	destroysRecords := isTopicDeletion(entry) && r.holds != noRecords
	if destroysRecords && !slices.Contains(b.erasedTopics, entry.Topic) {
		b.erasedTopics = append(b.erasedTopics, entry.Topic)
	}
}
