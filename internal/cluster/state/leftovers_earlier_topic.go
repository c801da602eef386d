package state

import (
	"slices"

	"kstate/model"
)

// MayReplaceEarlierTopic reports whether tp has no state znode yet and the brokers may still have
// logs from an earlier topic with the same name.
func (s *Cluster) MayReplaceEarlierTopic(tp model.TopicPartition) bool {
	p := s.View().Partition(tp)
	if p == nil || p.Assignment == nil || p.Leadership != nil || p.ReadFailed() || s.View().IsQueued(tp.Topic) {
		return false
	}
	if leftover := s.Leftover(tp); leftover != NoLeftover {
		return leftover == EarlierTopic
	}

	// Leftover looks only at the live replicas, but other brokers may have logs too. Suspect that if
	// nothing else explains why the controller has not created the state znode.
	isExplained := s.IsAdded(tp) ||
		s.unstable.Partition(tp) ||
		!slices.ContainsFunc(p.Assignment.Replicas, s.View().IsLive)
	return !isExplained && s.canCreateStates(tp.Topic) && s.anyMayHaveLog(tp)
}

// anyMayHaveLog reports whether any broker may have a log for tp. It also checks brokers that are
// not replicas, because an earlier topic with the same name may have had a different assignment.
func (s *Cluster) anyMayHaveLog(tp model.TopicPartition) bool {
	v := s.View()
	brokers := slices.Concat(v.Live(), v.Assignment(tp).Replicas)
	return slices.ContainsFunc(brokers, func(id int32) bool {
		_, hasLog := s.answers.Log(id, tp)
		listsAllLogs := v.IsLive(id) && s.answers.Knows(id, AboutLogs) && !s.answers.Brokers[id].HasFailedDir()
		return hasLog || !listsAllLogs
	})
}
