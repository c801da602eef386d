package whatif

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Loss describes the records that a partition loses when its new leader doesn't have them.
//
// A loss is definite if the simulated logs show it, as after an unclean election. It is conditional
// if the election looks clean but is safe only under an assumption that ZooKeeper can't confirm,
// such as that an interrupted topic deletion hasn't already emptied the new leader's log.
type Loss struct {
	model.TopicPartition
	All bool    // the new leader has no records at all
	On  []int32 // the brokers that had the lost records, or may have

	// AtLeast is how many more records the longest known log had than the leader's. It is 0 if the
	// offsets are unknown.
	AtLeast int64

	If state.LossCondition // state.NoLossCondition if the loss is definite
}

// IsCertain reports whether the loss is definite rather than conditional.
func (l Loss) IsCertain() bool { return l.If == state.NoLossCondition }

// Condition returns an "if" clause, with a leading space, that says when the losses will occur. It
// returns "" if losses is empty or any loss is definite.
func Condition(losses []Loss) string {
	if len(losses) == 0 || slices.ContainsFunc(losses, Loss.IsCertain) {
		return ""
	}

	var possible state.PossibleLosses
	for _, l := range losses {
		possible.Add(l.If, l.Topic)
	}
	return " " + possible.Text()
}

// QueryCouldSettle reports whether querying the brokers could confirm or rule out any of the
// conditional losses. It returns false if the brokers have already been queried.
func QueryCouldSettle(losses []Loss, cluster *state.Cluster) bool {
	dependsOnLiveBrokers := func(l Loss) bool { return l.If == state.IfRequestRemoved || l.If == state.IfRecreated }
	return !cluster.BrokerAnswers().Asked() && slices.ContainsFunc(losses, dependsOnLiveBrokers)
}

// partitionsOf returns the distinct partitions of losses, in order of first appearance.
func partitionsOf(losses []Loss) (partitions []model.TopicPartition) {
	seen := map[model.TopicPartition]bool{}
	for i := range losses {
		tp := losses[i].TopicPartition
		if !seen[tp] {
			seen[tp] = true
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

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
