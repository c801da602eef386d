package hold

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file finds the pending requests that could lose records, by electing a leader from outside the ISR.
// They are a reason to drop the pending step when a pause ends without the operator (see dropsOnRelease).

// findLossyElections returns the partitions that could lose records in a requested election. This
// includes elections that a requested reassignment would trigger. It ignores requests that have
// already been written to ZooKeeper.
func (h *Hold) findLossyElections() (partitions []model.TopicPartition) {
	for _, q := range h.Events() {
		r := h.requestOf(q)
		if h.isUndecidedElection(r) && r.strategy == model.OfflineUncleanStrategy {
			partitions = append(partitions, r.partitions...)
		}
		if r.is(electionRequest) && q.Seq == h.engine.EventSeq() {
			partitions = append(partitions, h.uncleanChoices()...)
		}

		if reassignment, ok := q.Event.(*model.ApiPartitionReassignment); ok {
			for _, target := range reassignment.Request.Partitions {
				if h.invitesUncleanElection(target) {
					partitions = append(partitions, target.TopicPartition)
				}
			}
		}
	}
	return partitions
}

// uncleanChoices returns the partitions whose chosen but unwritten leader is not in the ISR.
func (h *Hold) uncleanChoices() (partitions []model.TopicPartition) {
	for _, choice := range h.work.unwrittenChoices {
		if choice.Verdict.Unclean {
			partitions = append(partitions, choice.TopicPartition)
		}
	}
	return partitions
}

// invitesUncleanElection reports whether a reassignment could cause an empty replica to be elected
// leader. This can happen if it adds a replica to a partition with no live in-sync replica, and the
// topic allows unclean elections.
func (h *Hold) invitesUncleanElection(to model.ReassignmentTarget) bool {
	p := h.engine.View().Partition(to.TopicPartition)
	if p == nil || p.Assignment == nil {
		return false // A client can name a partition that doesn't exist.
	}

	addsReplica := len(model.Without(to.Target, p.Assignment.Replicas)) > 0
	hasReplicaInSync := slices.ContainsFunc(p.ISR(), h.isRegistered)
	return addsReplica && !hasReplicaInSync && h.allowsUnclean(h.znode(znode.TopicConfigPath(to.Topic)))
}
