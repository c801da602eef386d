package state

import "kstate/model"

// The states of partitions and replicas, such as OnlinePartition, exist only in the controller's
// memory. A Cluster infers them from the state znodes and from which brokers are live.

// updatePartitionStates recomputes the states of tp and its replicas from the set of live brokers.
func (s *Cluster) updatePartitionStates(tp model.TopicPartition) {
	p := s.cluster.Partition(tp)
	for _, broker := range p.Assignment.Replicas {
		state := s.inferReplicaState(tp, broker)
		if r, ok := p.Replica(broker); !ok || r.State != state {
			s.cluster.PutReplicaState(model.Replica{TopicPartition: tp, Broker: broker}, state)
			p = s.cluster.Partition(tp) // the write may have replaced p with a copy
		}
	}

	if state := s.inferPartitionState(p); p.State != state {
		s.cluster.PutPartitionState(tp, state)
	}
}

// inferReplicaState returns the state of a broker's replica of tp, or NoReplicaState if it is unknown.
func (s *Cluster) inferReplicaState(tp model.TopicPartition, broker int32) model.ReplicaState {
	switch {
	case s.cluster.OnOfflineDir(broker, tp):
		return model.OfflineReplica
	case s.cluster.IsLive(broker):
		return model.OnlineReplica
	case !s.cluster.ShowsWhoIsDown():
		return model.NoReplicaState
	}
	return model.OfflineReplica
}

// inferPartitionState returns the state that p should have, or NoPartitionState if it is unknown.
func (s *Cluster) inferPartitionState(p *model.Partition) model.PartitionState {
	hasLeader := p.Leader() >= 0
	switch {
	case hasLeader && s.cluster.IsLive(p.Leader()):
		return model.OnlinePartition
	case s.znodesMayBeStale() && p.Unreadable == "":
		// A KRaft controller has taken over, so the znode may be stale.
		return model.NoPartitionState
	case hasLeader && s.cluster.BrokersUnknown && !s.infersLivenessFromStates():
		// The list of brokers is unavailable, so the leader may well be up.
		return model.NoPartitionState
	case p.Leadership == nil:
		// setAssignedState has chosen the state. Undo only a NoPartitionState that dates from a time
		// when the znodes were stale.
		if p.State == model.NoPartitionState && p.Unreadable == "" {
			return model.NewPartition
		}
		return p.State
	}
	return model.OfflinePartition
}
