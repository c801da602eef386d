package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A partition exists in the model.Cluster only while its topic's assignment lists it, but its state
// znode may arrive earlier or stay longer. Such a state is called a stray. It is kept in
// topicEntry.strays, and moves to the model.Cluster if the partition is assigned later.

// setAssignment replaces the topic's partitions with the given list, which must be sorted by
// partition number.
func (s *Cluster) setAssignment(entry *topicEntry, listed []znode.PartitionAssignment) {
	for _, n := range unlistedPartitions(s.cluster.Topic(entry.name), listed) {
		s.unassign(entry, n)
	}

	// Reserve room for the partitions' znodes, which usually arrive next.
	entry.partitionZnodes = slices.Grow(entry.partitionZnodes, max(0, len(listed)-len(entry.partitionZnodes)))
	for i := range listed {
		s.assignPartition(entry, &listed[i])
	}
}

// unlistedPartitions returns the partitions of t that are missing from listed, which must be sorted
// by partition number.
func unlistedPartitions(t *model.Topic, listed []znode.PartitionAssignment) []int32 {
	var unlisted []int32
	for n := range t.Partitions() {
		// Both sequences are sorted, so each search can start where the previous one ended.
		for len(listed) > 0 && listed[0].Partition < n {
			listed = listed[1:]
		}
		if len(listed) == 0 || listed[0].Partition != n {
			unlisted = append(unlisted, n)
		}
	}
	return unlisted
}

// assignPartition adds a partition to a topic or updates its replicas.
func (s *Cluster) assignPartition(entry *topicEntry, listed *znode.PartitionAssignment) {
	tp := model.TP(entry.name, listed.Partition)
	p := s.cluster.Partition(tp)
	wasAssigned := p != nil && p.Assignment != nil
	if wasAssigned && p.Assignment.Equal(listed.ReplicaAssignment) {
		return
	}

	before := membersOf(p)
	if wasAssigned {
		s.dropOtherReplicas(tp, p, listed.Replicas)
	}
	s.cluster.UpdateAssignment(tp, listed.ReplicaAssignment)
	s.cluster.SetReassigning(tp, listed.IsBeingReassigned())

	// A new partition takes over what is already known about its state.
	state, hasStray := entry.strays[listed.Partition]
	if !wasAssigned && (hasStray || entry.whyStatesHidden != "") {
		delete(entry.strays, listed.Partition)
		s.setAssignedState(entry, tp, state)
	}

	s.markOldMove(tp)
	s.updatePartitionStates(tp)
	s.updateServingCounts(tp, before)
}

// dropOtherReplicas removes the state of any replica of p whose broker is not in the given list.
func (s *Cluster) dropOtherReplicas(tp model.TopicPartition, p *model.Partition, replicas []int32) {
	for _, r := range slices.Clone(p.Replicas) {
		if !slices.Contains(replicas, r.Broker) {
			s.cluster.RemoveReplicaState(model.Replica{TopicPartition: tp, Broker: r.Broker})
		}
	}
}

// unassign removes partition n from a topic but keeps its state as a stray.
func (s *Cluster) unassign(entry *topicEntry, n int32) {
	tp := model.TP(entry.name, n)
	p := s.cluster.Partition(tp)
	before := membersOf(p)

	// Recover the value that setAssignedState was given.
	state := decodedState{
		leadership:     p.Leadership,
		whyUnreadable:  p.Unreadable,
		readFailed:     p.ReadFailed(),
		ignoredByKafka: p.Unreadable != "" && p.State == model.NewPartition,
	}
	if state != (decodedState{}) && state != entry.stateIfNotFound() {
		entry.keepStrayState(n, state)
	}

	s.cluster.DropPartition(tp)
	s.updateServingCounts(tp, before)
}
