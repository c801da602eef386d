package state

import (
	"slices"

	"kstate/model"
)

// Leftover is what the brokers still have of a partition whose state ZooKeeper no longer shows.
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

// Leftover tells what the brokers have of a partition without a usable state znode. If they were not
// asked, it follows from the controller: one that works gives a new partition its state at once, unless it
// remembers the partition as online.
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

// IsBeingCreated tells that a partition has no state because the controller has not come to it yet.
func (s *Cluster) IsBeingCreated(tp model.TopicPartition) bool {
	status := s.backlog.Status(TaskID{Kind: CreateTopic, Topic: tp.Topic})
	p := s.cluster.Partition(tp)
	return (status == InProgress || status == Stuck) && p != nil && p.Leadership == nil && p.Unreadable == "" &&
		slices.ContainsFunc(p.Assignment.Replicas, s.cluster.IsLive)
}

// IsNew is IsBeingCreated, as long as that is in progress.
func (s *Cluster) IsNew(tp model.TopicPartition) bool {
	return s.backlog.Status(TaskID{Kind: CreateTopic, Topic: tp.Topic}) == InProgress && s.IsBeingCreated(tp)
}

// IsAdded tells that a partition without a state was added to an existing topic, at whatever time, and that nothing
// shows it to have had a state before.
func (s *Cluster) IsAdded(tp model.TopicPartition) bool {
	te := s.entry(tp.Topic)
	p := s.cluster.Partition(tp)
	if p == nil || p.Assignment == nil || p.Leadership != nil || !te.looksAdded(tp.Partition) {
		return false
	}
	passedOver := s.backlog.Task(TaskID{Kind: CreateTopic, Topic: tp.Topic}).mayBeRecreated
	return !passedOver && !s.pruned[tp.Topic] && s.brokersHaveLogs(tp, p) != Yes
}

// MayHaveLostState tells that an added partition can't be told from a last one whose znodes were removed by hand.
func (s *Cluster) MayHaveLostState(tp model.TopicPartition) bool {
	return s.IsAdded(tp) && s.pruned == nil && s.brokersHaveLogs(tp, s.cluster.Partition(tp)) != No
}

// looksAdded tells that the topic's znode has been written again, and that only partitions before this one have znodes.
func (te *topic) looksAdded(n int32) bool {
	rewritten := te.version > 0 || te.czxid == 0 // a source without transaction ids may lack versions too
	return rewritten && len(te.znodes) > 0 && te.znodes[len(te.znodes)-1] < n
}

// hasLogs tells whether a broker that is up has a log of a partition that has no state znode.
func (s *Cluster) hasLogs(tp model.TopicPartition, p *model.Partition) bool {
	told := s.brokersHaveLogs(tp, p)
	return told == Yes || told == Undecided && s.createsStates(tp.Topic)
}

// brokersHaveLogs is hasLogs by their answers alone.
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

// createsStates tells whether nothing else explains why the controller has given a topic no state.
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

// KeptISR says who may count as in sync if the deletion of a partition is cancelled. Once that has begun,
// the brokers that were up may have deleted their records. The ISR is empty if all were up.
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
