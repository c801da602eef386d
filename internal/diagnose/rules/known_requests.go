package rules

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file reads the two znodes under /admin in which tools request preferred leader elections and
// reassignments from the controller.

// readElectionRequest returns the partitions listed in /admin/preferred_replica_election and reports
// whether the znode could be read. It returns an error if the znode's data is invalid.
func (c *knownCluster) readElectionRequest() (partitions []model.TopicPartition, found bool, err error) {
	z, found := c.readZnode(znode.PreferredReplicaElectionPath)
	if !found {
		return nil, false, nil
	}

	partitions, err = znode.DecodePreferredReplicaElection(z.Path, z.Data)
	if err != nil {
		return partitions, true, err
	}

	// Like Kafka, the decoder takes data that isn't JSON for an empty request, so check for that separately.
	return partitions, true, znode.WhyNotJSON(z.Path, z.Data)
}

// partitionsInElectionRequest returns the set of partitions listed in /admin/preferred_replica_election.
func (c *knownCluster) partitionsInElectionRequest() map[model.TopicPartition]bool {
	partitions, _, _ := c.readElectionRequest() // the ElectionUnparsable rule reports any error
	requested := make(map[model.TopicPartition]bool, len(partitions))
	for _, tp := range partitions {
		requested[tp] = true
	}
	return requested
}

// readReassignmentRequest returns the reassignments listed in /admin/reassign_partitions and reports whether
// the znode could be read. It returns an error if the znode's data is invalid.
func (c *knownCluster) readReassignmentRequest() (list []znode.PartitionReassignment, found bool, err error) {
	z, found := c.readZnode(znode.ReassignPartitionsPath)
	if !found {
		return nil, false, nil
	}

	list, err = znode.DecodeReassignPartitions(z.Path, z.Data)
	return list, true, err
}

// partitionsInReassignmentRequest returns the set of partitions listed in /admin/reassign_partitions.
func (c *knownCluster) partitionsInReassignmentRequest() map[model.TopicPartition]bool {
	reassignments, _, _ := c.readReassignmentRequest() // the ReassignmentUnparsable rule reports any error
	requested := make(map[model.TopicPartition]bool, len(reassignments))
	for _, r := range reassignments {
		requested[r.TopicPartition] = true
	}
	return requested
}

// isOrWillBeReassigned reports whether tp is being reassigned or has a pending reassignment request, which the
// next controller would start.
func (c *knownCluster) isOrWillBeReassigned(tp model.TopicPartition) bool {
	return c.view.Assignment(tp).IsBeingReassigned() || c.inReassignmentRequest()[tp]
}

// isObsoleteReassignment reports whether the entry for tp in /admin/reassign_partitions refers to a
// partition that no longer exists or has since been recreated.
func (c *knownCluster) isObsoleteReassignment(tp model.TopicPartition) bool {
	if c.view.Partition(tp) == nil {
		return true
	}
	return c.znodes.OutlivedByMoveRequest(tp) // the entry was meant for an earlier topic with the same name
}
