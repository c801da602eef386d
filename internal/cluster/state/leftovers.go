package state

import (
	"slices"

	"kstate/model"
)

// A Leftover classifies the data that brokers still hold for a partition whose state is no longer
// in ZooKeeper.
type Leftover uint8

const (
	NoLeftover Leftover = iota
	// LostState is a partition whose state znode was removed or damaged. Its brokers remember a leader
	// epoch, and ignore a controller that begins at 0 again.
	LostState
	// EarlierTopic is a partition of a topic that was removed by hand and created again. Its brokers have
	// the logs of the earlier topic, and refuse another topic id.
	EarlierTopic
)

// Leftover classifies the data that brokers still hold for a partition that has no usable state
// znode. If the brokers were not queried, the missing znode itself serves as evidence. A working
// controller creates that znode immediately unless it remembers the partition as online.
// Kafka: ZkPartitionStateMachine.doHandleStateChanges.
func (s *Cluster) Leftover(tp model.TopicPartition) Leftover {
	v := s.View()
	p := v.Partition(tp)
	switch {
	case p == nil || p.Assignment == nil || p.Leadership != nil || p.IsUnseen() || v.IsQueued(tp.Topic):
		return NoLeftover
	case p.Unreadable != "":
		return LostState
	case s.IsBeingCreated(tp), s.IsAdded(tp), s.unstable.Partition(tp), !s.hasLogs(tp, p):
		return NoLeftover
	case len(s.entry(tp.Topic).znodes) > 0 || s.entry(tp.Topic).hadPartitions || v.Topic(tp.Topic).ID.IsZero():
		return LostState
	}
	return EarlierTopic
}

// IsBeingCreated reports whether tp has no state znode because the controller has not created it yet.
func (s *Cluster) IsBeingCreated(tp model.TopicPartition) bool {
	status := s.backlog.Status(TaskID{Kind: CreateTopic, Topic: tp.Topic})
	p := s.cluster.Partition(tp)
	return (status == InProgress || status == Stuck) && p != nil && p.Leadership == nil && p.Unreadable == "" &&
		slices.ContainsFunc(p.Assignment.Replicas, s.cluster.IsLive)
}

// IsNew is like IsBeingCreated but returns false if the creation is stuck.
func (s *Cluster) IsNew(tp model.TopicPartition) bool {
	return s.backlog.Status(TaskID{Kind: CreateTopic, Topic: tp.Topic}) == InProgress && s.IsBeingCreated(tp)
}

// IsAdded reports whether tp was added to an existing topic and has never had a state znode, as far
// as kstate can tell.
func (s *Cluster) IsAdded(tp model.TopicPartition) bool {
	te := s.entry(tp.Topic)
	p := s.cluster.Partition(tp)
	if p == nil || p.Assignment == nil || p.Leadership != nil || !te.looksAdded(tp.Partition) {
		return false
	}
	passedOver := s.backlog.Task(TaskID{Kind: CreateTopic, Topic: tp.Topic}).mayBeRecreated
	return !passedOver && !s.pruned[tp.Topic] && s.brokersHaveLogs(tp, p) != Yes
}

// MayHaveLostState reports whether tp looks newly added but might be an old partition whose znodes
// were removed by hand. The two cases look the same for a topic's highest-numbered partitions.
func (s *Cluster) MayHaveLostState(tp model.TopicPartition) bool {
	return s.IsAdded(tp) && s.pruned == nil && s.brokersHaveLogs(tp, s.cluster.Partition(tp)) != No
}

// looksAdded reports whether partition n appears to have been added after the topic was created. The signs
// are that the topic's znode was rewritten and that only lower-numbered partitions have znodes.
func (te *topic) looksAdded(n int32) bool {
	rewritten := te.version > 0 || te.czxid == 0 // a source without transaction ids may lack versions too
	return rewritten && len(te.znodes) > 0 && te.znodes[len(te.znodes)-1] < n
}

// hasLogs reports whether a live broker has a log for tp, a partition with no state znode. If the
// brokers' responses are inconclusive, it assumes that a log exists unless a known problem explains
// the missing znode.
func (s *Cluster) hasLogs(tp model.TopicPartition, p *model.Partition) bool {
	told := s.brokersHaveLogs(tp, p)
	return told == Yes || told == Undecided && s.createsStates(tp.Topic)
}

// brokersHaveLogs reports whether any live replica of tp has a log, based only on the brokers' responses.
func (s *Cluster) brokersHaveLogs(tp model.TopicPartition, p *model.Partition) Verdict {
	told := No
	for _, id := range p.Assignment.Replicas {
		if !s.View().IsLive(id) {
			continue
		}
		if _, found := s.answers.Log(id, tp); found {
			return Yes
		}
		if !s.answers.Knows(id, AboutLogs) {
			told = Undecided
		}
	}
	return told
}

// createsStates reports whether the controller should be able to create the topic's partition state
// znodes. It returns false if a known problem would prevent that.
func (s *Cluster) createsStates(topic string) bool {
	if s.Role().Status != model.ControllerActive || s.Writers(model.TopicPath(topic)) != nil {
		return false
	}
	if s.CheckZnode(model.DeleteTopicPath(topic)) != nil {
		return false // it may be half deleted
	}
	parent, _ := s.Znode(model.TopicsPath)
	if topics, took := parent.Stat.Czxid, s.controller.Stat.Czxid; took > 0 && topics > took {
		return false // its watch is gone
	}
	for path := range s.znodeErrors {
		if model.ParsePath(path).Kind == model.TopicZnode {
			return false // it reads new topics together, and fails at this one
		}
	}
	return true
}

// KeptISR returns the ISR that a partition should have if its topic's deletion is cancelled. It
// also reports whether the deletion has begun. If so, the ISR excludes the live brokers, which may
// already have deleted their records. The ISR may be empty.
func KeptISR(l *model.LeaderAndIsr, replicas, live []int32) (isr []int32, begun bool) {
	const bare = 1 // the controller takes all others out of the ISR
	if l.Leader != model.NoLeader || len(l.ISR) > bare {
		return slices.Clone(l.ISR), false
	}
	if inSync := model.Without(l.ISR, live); len(inSync) > 0 {
		return inSync, true
	}
	return model.Without(replicas, live), true
}
