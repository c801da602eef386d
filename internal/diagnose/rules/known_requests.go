package rules

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file reads the requests for preferred elections and reassignments ("moves") under /admin.

// requestedElection returns the partitions listed in /admin/preferred_replica_election and reports
// whether the znode could be read. It returns an error if the znode's data is invalid.
func (c *knownCluster) requestedElection() (partitions []model.TopicPartition, found bool, err error) {
	z, found := c.readZnode(znode.PreferredReplicaElectionPath)
	if !found {
		return nil, false, nil
	}

	partitions, err = znode.DecodePreferredReplicaElection(z.Path, z.Data)
	if err == nil {
		// Like Kafka, the decoder treats data that isn't JSON as an empty request.
		err = znode.WhyNotJSON(z.Path, z.Data)
	}
	return partitions, true, err
}

// findElecting returns the set of partitions with a pending preferred leader election request.
func (c *knownCluster) findElecting() map[model.TopicPartition]bool {
	partitions, _, _ := c.requestedElection()
	electing := make(map[model.TopicPartition]bool, len(partitions))
	for _, tp := range partitions {
		electing[tp] = true
	}
	return electing
}

// requestedMoves returns the reassignments listed in /admin/reassign_partitions and reports whether
// the znode could be read. It returns an error if the znode's data is invalid.
func (c *knownCluster) requestedMoves() (moves []znode.PartitionReassignment, found bool, err error) {
	z, found := c.readZnode(znode.ReassignPartitionsPath)
	if !found {
		return nil, false, nil
	}
	moves, err = znode.DecodeReassignPartitions(z.Path, z.Data)
	return moves, true, err
}

// findMovesRequested returns the set of partitions listed in /admin/reassign_partitions.
func (c *knownCluster) findMovesRequested() map[model.TopicPartition]bool {
	moves, _, _ := c.requestedMoves()
	requested := make(map[model.TopicPartition]bool, len(moves))
	for _, m := range moves {
		requested[m.TopicPartition] = true
	}
	return requested
}

// isMoving reports whether tp is being reassigned or has a pending reassignment request, which the
// next controller would start.
func (c *knownCluster) isMoving(tp model.TopicPartition) bool {
	return c.view.Assignment(tp).IsBeingReassigned() || c.movesRequested()[tp]
}

// isObsoleteEntry reports whether the entry for tp in /admin/reassign_partitions refers to a
// partition that no longer exists or has since been recreated.
func (c *knownCluster) isObsoleteEntry(tp model.TopicPartition) bool {
	return c.view.Partition(tp) == nil || c.znodes.OutlivedByMoveRequest(tp)
}
