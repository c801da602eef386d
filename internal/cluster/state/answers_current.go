package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// The brokers' answers get older while the znodes keep changing. A broker's answer applies until
// the broker stops, and its report on a partition until that partition's state changes.

// BrokerAnswers returns all the broker responses. They may be older than the znodes, so use
// Cluster.Answer and Cluster.IsCurrent to check that they still apply.
func (s *Cluster) BrokerAnswers() BrokerAnswers { return s.answers }

// Answer returns the responses from broker id. It returns nil if the broker was not queried or has
// since stopped or restarted.
func (s *Cluster) Answer(id int32) *BrokerAnswer {
	b := s.answers.Brokers[id]
	registration, isRegistered := s.registered[id]
	if b == nil || !isRegistered || registration.Epoch != b.Epoch {
		return nil
	}
	return b
}

// IsCurrent reports whether an observation is still valid, meaning that the partition's state znode is
// unchanged and its topic is not queued for deletion.
func (s *Cluster) IsCurrent(o Observed) bool {
	l := s.cluster.Leadership(o.TopicPartition())
	return l != nil && l.PartitionEpoch == o.Version && !s.cluster.IsQueued(o.Topic)
}

// Disputes lists the partitions for which every broker's metadata disagrees with ZooKeeper. Each
// entry holds the brokers' version. It omits an entry if the controller or the partition has
// changed since the brokers were queried.
func (s *Cluster) Disputes() []ReportedPartition {
	if s.controllerChanged() {
		return nil
	}
	isOutdated := func(p ReportedPartition) bool { return !s.IsCurrent(p.Observed) }
	return slices.DeleteFunc(slices.Clone(s.answers.Disputes), isOutdated)
}

// controllerChanged reports whether a new controller is known to have been elected since the
// brokers were queried.
func (s *Cluster) controllerChanged() bool {
	return s.epochKnown && s.answers.ControllerEpoch != s.cluster.Epoch
}

// StaleOn returns the stale partition metadata that broker id is serving to its clients.
func (s *Cluster) StaleOn(id int32) (list []ReportedPartition) {
	if b := s.Answer(id); b != nil {
		for _, reported := range b.Stale {
			if s.IsCurrent(reported.Observed) {
				list = append(list, reported)
			}
		}
	}
	return list
}

// OtherController reports whether broker id is telling its clients the wrong controller ID. If so,
// it also returns that ID.
func (s *Cluster) OtherController(id int32) (named int32, other bool) {
	b := s.Answer(id)
	if b == nil || b.OtherController == nil || s.controllerChanged() {
		return 0, false
	}
	return *b.OtherController, true
}

// IsStale reports whether broker id is serving stale partition metadata or naming the wrong controller.
func (s *Cluster) IsStale(id int32) bool {
	if _, namesWrongController := s.OtherController(id); namesWrongController {
		return true
	}

	b := s.Answer(id)
	return b != nil && slices.ContainsFunc(b.Stale, func(p ReportedPartition) bool { return s.IsCurrent(p.Observed) })
}

// IsStray reports whether tp is not assigned to the given broker, so that any log the broker has
// for tp is a stray. It returns false if the topic's znode can't be read.
func (s *Cluster) IsStray(broker int32, tp model.TopicPartition) bool {
	t := s.cluster.Topic(tp.Topic)
	topicUnreadable := t != nil && t.Unreadable != ""
	if topicUnreadable || s.CheckZnode(znode.TopicsPath) != nil {
		return false
	}
	return !membersOf(s.cluster.Partition(tp)).hosts(broker)
}
