package replay

import (
	"slices"

	"kstate/model"
)

// A partialCluster is a cluster whose state is built up only from recorded changes. A partition is
// added when it is first mentioned.
type partialCluster struct {
	*model.Cluster
	controller     model.ControllerStatus // zero if it is not known
	brokersKnown   bool                   // the live brokers are known
	expectedDigest uint32                 // the digest, if nothing but the last transition has changed the cluster
}

func newPartialCluster() *partialCluster { return &partialCluster{Cluster: model.NewCluster()} }

func (s *partialCluster) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return s.Leadership(tp)
}

func (s *partialCluster) annotate(r *model.Record, needed bool) {
	if r.Digest = s.Digest(); !needed && r.Digest == s.expectedDigest {
		return
	}
	s.Unlisted = !s.brokersKnown // then a broker that was never named is not known to be down
	r.Before = &model.Moment{View: s.Freeze(), Controller: s.controller, Brokers: s.BrokerStatuses()}
	for i := 0; i < len(r.Before.Brokers) && !s.brokersKnown; i++ {
		r.Before.Brokers[i].State = model.BrokerUnknown
	}
}

// ensurePartition adds tp to the cluster if necessary and ensures that its assignment includes the given brokers.
func (s *partialCluster) ensurePartition(tp model.TopicPartition, brokers ...int32) {
	s.AddTopic(tp.Topic)
	a := s.Assignment(tp)
	if p, more := s.Partition(tp), model.Without(brokers, a.Replicas); p == nil || p.Assignment == nil || len(more) > 0 {
		s.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: slices.Concat(a.Replicas, more)})
	}
}

// playEntry forwards e to p and applies e's state transition, if any. Before forwarding, it puts the
// partition or replica in the transition's starting state. It returns false if e is past the end of
// the requested time range.
func (s *partialCluster) playEntry(p *Player, e Entry) bool {
	if p.to != 0 && e.At > p.to {
		p.emit(e)
		return false
	}
	switch m := e.Step.(type) {
	case *model.MovePartition:
		if s.ensurePartition(m.TopicPartition); s.PartitionState(m.TopicPartition) != m.From {
			s.PutPartitionState(m.TopicPartition, m.From)
		}
	case *model.MoveReplica:
		s.ensurePartition(m.TopicPartition, m.Broker)
		if s.PutReplicaState(m.Replica, m.From); m.To == model.NonExistentReplica {
			s.Unassign(m.Replica)
		}
	}
	p.emit(e)
	s.Apply(e.Step)
	s.expectedDigest = s.Digest()
	return true
}

// playAndTrackDeletions is like pass, but also infers the progress of topic deletions from the transitions, for
// sources that don't record it explicitly.
func (s *partialCluster) playAndTrackDeletions(p *Player, e Entry) {
	if !s.playEntry(p, e) {
		return
	}
	switch m := e.Step.(type) {
	case *model.MovePartition:
		if m.To == model.NonExistentPartition { // only a deletion does that
			s.QueueTopicDeletion(m.Topic)
			s.BeginTopicDeletion(m.Topic)
		}
	case *model.MoveReplica:
		s.followDeletion(m)
	}
}

func (s *partialCluster) followDeletion(m *model.MoveReplica) {
	switch {
	case !s.IsQueued(m.Topic):
	case m.To == model.ReplicaDeletionIneligible && m.From == model.OfflineReplica:
		s.MarkIneligible(m.Topic, model.OfflineReplicas)
	case m.To == model.ReplicaDeletionIneligible:
		s.MarkIneligible(m.Topic, model.ReplicaDeletionFailed)
	case m.To == model.OnlineReplica || m.To == model.NonExistentReplica:
		if s.ClearIneligible(m.Topic); s.Topic(m.Topic).ReplicaCounts == [8]int{} {
			s.DropTopic(m.Topic)
		}
	}
}
