package state

import (
	"kstate/model"
	"kstate/model/znode"
)

// applyState applies a change to a partition's state znode.
func (s *Cluster) applyState(tp model.TopicPartition, z *model.Znode) {
	state, err := decodeState(z)
	if err != nil && z.Err == "" {
		s.recordError(z.Path, err)
	}

	// A state that seems to be missing may just be hidden by an unreadable parent.
	exists := !z.Missing
	if z.Missing && s.znodeErrors[znode.ParentPath(z.Path)].ReadFailed {
		state = decodedState{whyUnreadable: hiddenByPartition, readFailed: true}
		exists = true
	}

	// Record when the state was written, as evidence of the controller's activity.
	entry := s.editTopic(tp.Topic)
	entry.writtenBelowAt = max(entry.writtenBelowAt, z.Stat.Mtime)
	entry.stateZxid = max(entry.stateZxid, z.Stat.Mzxid)
	if l := state.leadership; l != nil && z.Stat.Mzxid > s.stateZxidByLeader[l.Leader] {
		s.stateZxidByLeader[l.Leader] = z.Stat.Mzxid
	}

	s.putState(entry, tp.Partition, state, exists)
}

// putState replaces the state of partition n, where exists is false if no state znode was found. If
// the partition is not in the topic's assignment, its state is kept in entry.strays until it is.
func (s *Cluster) putState(entry *topicEntry, n int32, state decodedState, exists bool) {
	tp := model.TP(entry.name, n)
	p := s.cluster.Partition(tp)
	if p == nil || p.Assignment == nil {
		delete(entry.strays, n)
		if exists {
			entry.keepStrayState(n, state)
		}
		s.dropIfEmpty(entry)
		return
	}

	before := membersOf(p)
	s.setAssignedState(entry, tp, state)

	// Before Kafka 2.4, the progress of a reassignment is inferred from the ISR.
	if s.moveTargets[tp] != nil {
		s.markOldMove(tp)
		s.updateDeletionEligibility(entry)
	}

	s.updatePartitionStates(tp)
	s.updateServingCounts(tp, before)
}

// setAssignedState stores a decoded state znode for tp, which must be in its topic's assignment. If
// the znode has no leadership data, it also sets the partition's model.PartitionState. It can do so
// because that state then doesn't depend on which brokers are live.
func (s *Cluster) setAssignedState(entry *topicEntry, tp model.TopicPartition, state decodedState) {
	if state == (decodedState{}) {
		state = entry.stateIfNotFound()
	}

	p := s.cluster.Partition(tp)
	if p.Leadership != state.leadership {
		s.cluster.PutLeadership(tp, state.leadership)
	}

	switch {
	case p.Unreadable == state.whyUnreadable:
		// The partition's error, if any, is up to date.
	case state.readFailed:
		s.cluster.SetReadFailed(tp, state.whyUnreadable)
	default:
		s.cluster.SetUnreadable(tp, state.whyUnreadable)
	}

	// Kafka treats the partition as new if the znode is missing or its content is ignored.
	partitionState := model.NewPartition
	if state.whyUnreadable != "" && !state.ignoredByKafka {
		partitionState = model.NoPartitionState
	}
	if state.leadership == nil && p.State != partitionState {
		s.cluster.PutPartitionState(tp, partitionState)
	}
}
