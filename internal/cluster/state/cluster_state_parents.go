package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A partition's state znode, /brokers/topics/T/partitions/N/state, lies below two znodes that hold
// no data: "partitions" and N. If either of them can't be read, a state that was not found may only
// be hidden. kstate must then treat it as unreadable, because a missing state would mean that the
// partition is new.

// applyPartitionsZnode applies a change to a topic's partitions znode. While that znode is
// unreadable, a partition that appears to have no state znode may still have one.
func (s *Cluster) applyPartitionsZnode(name string, z *model.Znode) {
	entry := s.editTopic(name)
	defer s.dropIfEmpty(entry)

	entry.writtenBelowAt = max(entry.writtenBelowAt, z.Stat.Mtime)
	entry.partitionsCzxid = z.Stat.Czxid
	entry.hasPartitionsZnode = !z.Missing

	previousReason := entry.whyStatesHidden
	entry.whyStatesHidden = ""
	if z.Err != "" {
		entry.whyStatesHidden = "its parent cannot be read: " + z.Err
	}
	if entry.whyStatesHidden == previousReason {
		return
	}

	// The result of stateIfNotFound has changed, so update the partitions without a state znode.
	for n, p := range s.cluster.Topic(name).Partitions() {
		if p.Leadership == nil && p.Unreadable == previousReason {
			s.clearState(entry, n)
		}
	}
}

// hiddenByPartition is the reason given for a state znode whose parent is unreadable.
const hiddenByPartition = "the znode of its partition cannot be read"

// applyPartitionZnode records whether tp has a znode. If that znode is unreadable, its child state
// znode is assumed to be unreadable too, unless the child has already been read.
func (s *Cluster) applyPartitionZnode(tp model.TopicPartition, z *model.Znode) {
	entry := s.editTopic(tp.Topic)
	entry.writtenBelowAt = max(entry.writtenBelowAt, z.Stat.Mtime)
	entry.partitionZnodes = setSortedMember(entry.partitionZnodes, tp.Partition, !z.Missing)

	p := s.cluster.Partition(tp)
	wasHidden := (p != nil && p.Unreadable == hiddenByPartition) ||
		entry.strays[tp.Partition].whyUnreadable == hiddenByPartition
	switch {
	case z.Err != "" && !s.Lookup(znode.TopicPartitionStatePath(tp)).Exists:
		s.hideState(entry, tp.Partition)
	case wasHidden:
		s.clearState(entry, tp.Partition)
	}

	s.dropIfEmpty(entry)
}

// hideState records that the state of partition n can't be read because its parent can't.
func (s *Cluster) hideState(entry *topicEntry, n int32) {
	s.putState(entry, n, decodedState{whyUnreadable: hiddenByPartition, readFailed: true}, true)
}

// clearState records that no state znode was found for partition n.
func (s *Cluster) clearState(entry *topicEntry, n int32) { s.putState(entry, n, decodedState{}, false) }

// setSortedMember adds n to a sorted list or removes n from it, depending on isMember. It returns
// the updated list.
func setSortedMember(list []int32, n int32, isMember bool) []int32 {
	// The numbers usually arrive in order.
	if isMember && (len(list) == 0 || list[len(list)-1] < n) {
		return append(list, n)
	}

	i, found := slices.BinarySearch(list, n)
	switch {
	case isMember && !found:
		return slices.Insert(list, i, n)
	case !isMember && found:
		return slices.Delete(list, i, i+1)
	}
	return list
}
