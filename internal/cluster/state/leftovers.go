package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A partition can be assigned but have no state znode for several reasons. Usually it is new, and
// the controller has yet to create the znode. But somebody may also have removed znodes by hand
// while the brokers kept their logs. The functions in this file tell these cases apart.

// A Leftover classifies the data that brokers still hold for a partition whose state is no longer
// in ZooKeeper.
type Leftover uint8

const (
	// NoLeftover means that there is no sign of such data.
	NoLeftover Leftover = iota
	// LostState is a partition whose state znode was removed or damaged. Its brokers remember a leader
	// epoch, and ignore a controller that starts again from epoch 0.
	LostState
	// EarlierTopic is a partition of a topic that was removed by hand and created again. Its brokers have
	// the logs of the earlier topic, and reject the new topic ID.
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
	case p == nil || p.Assignment == nil || p.Leadership != nil || p.ReadFailed() || v.IsQueued(tp.Topic):
		// The partition doesn't exist, has or may have a valid state, or is being deleted anyway.
		return NoLeftover
	case p.Unreadable != "":
		return LostState
	case s.IsBeingCreated(tp), s.IsAdded(tp), s.unstable.Partition(tp), !s.probablyHasLogs(tp, p):
		// The partition is new, or kept changing while it was read, or there is no sign of any logs.
		return NoLeftover
	}

	// The brokers probably have logs. These belong to this very topic if a controller has already created
	// znodes below it. Without a topic ID, the brokers can't tell it from an earlier topic anyway.
	entry := s.findTopic(tp.Topic)
	wasInitialized := len(entry.partitionZnodes) > 0 || entry.hasPartitionsZnode
	if wasInitialized || v.Topic(tp.Topic).ID.IsZero() {
		return LostState
	}
	return EarlierTopic
}

// IsBeingCreated reports whether tp has no state znode because the controller has not created it yet.
func (s *Cluster) IsBeingCreated(tp model.TopicPartition) bool {
	status := s.backlog.Status(TaskID{Kind: CreateTopic, Topic: tp.Topic})
	isPending := status == InProgress || status == Stuck

	p := s.cluster.Partition(tp)
	lacksStateZnode := p != nil && p.Leadership == nil && p.Unreadable == ""
	return isPending && lacksStateZnode && slices.ContainsFunc(p.Assignment.Replicas, s.cluster.IsLive)
}

// IsNew is like IsBeingCreated but returns false if the creation is stuck.
func (s *Cluster) IsNew(tp model.TopicPartition) bool {
	return s.backlog.Status(TaskID{Kind: CreateTopic, Topic: tp.Topic}) == InProgress && s.IsBeingCreated(tp)
}

// IsAdded reports whether tp was added to an existing topic and has never had a state znode, as far
// as kstate can tell.
func (s *Cluster) IsAdded(tp model.TopicPartition) bool {
	entry := s.findTopic(tp.Topic)
	p := s.cluster.Partition(tp)
	if p == nil || p.Assignment == nil || p.Leadership != nil || !entry.looksAdded(tp.Partition) {
		return false
	}

	// Rule out the signs of an old partition: the controller has ignored it, somebody has deleted
	// znodes below the topic, or a broker has a log for it.
	ignoredByController := s.backlog.Task(TaskID{Kind: CreateTopic, Topic: tp.Topic}).mayBeRecreated
	hadZnodesDeleted := s.pruned[tp.Topic]
	return !ignoredByController && !hadZnodesDeleted && s.brokersHaveLogs(tp, p) != Yes
}

// MayHaveLostState reports whether tp looks newly added but might be an old partition whose znodes
// were removed by hand. The two cases look the same for a topic's highest-numbered partitions.
func (s *Cluster) MayHaveLostState(tp model.TopicPartition) bool {
	sourceShowsDeletions := s.pruned != nil
	return s.IsAdded(tp) && !sourceShowsDeletions && s.brokersHaveLogs(tp, s.cluster.Partition(tp)) != No
}

// looksAdded reports whether partition n appears to have been added after the topic was created. The signs
// are that the topic's znode was rewritten and that only lower-numbered partitions have znodes.
func (te *topicEntry) looksAdded(n int32) bool {
	// A source without zxids may lack versions too, so a rewrite can't be ruled out there.
	mayBeRewritten := te.version > 0 || te.czxid == 0
	return mayBeRewritten && len(te.partitionZnodes) > 0 && te.partitionZnodes[len(te.partitionZnodes)-1] < n
}

// probablyHasLogs reports whether a live broker has a log for tp, a partition with no state znode. If the
// brokers' responses are inconclusive, it assumes that a log exists unless a known problem explains
// the missing znode.
func (s *Cluster) probablyHasLogs(tp model.TopicPartition, p *model.Partition) bool {
	reported := s.brokersHaveLogs(tp, p)
	return reported == Yes || (reported == Undecided && s.canCreateStates(tp.Topic))
}

// brokersHaveLogs reports whether any live replica of tp has a log, based only on the brokers' responses.
func (s *Cluster) brokersHaveLogs(tp model.TopicPartition, p *model.Partition) Verdict {
	verdict := No
	for _, id := range p.Assignment.Replicas {
		if !s.View().IsLive(id) {
			continue
		}
		if _, found := s.answers.Log(id, tp); found {
			return Yes
		}
		if !s.answers.Knows(id, AboutLogs) {
			verdict = Undecided
		}
	}
	return verdict
}

// canCreateStates reports whether the controller should be able to create the topic's partition state
// znodes. It returns false if a known problem would prevent that.
func (s *Cluster) canCreateStates(topic string) bool {
	// There must be a stable controller, and the topic's ACL must let it write.
	if s.Role().Status != model.ControllerActive || s.Writers(znode.TopicPath(topic)) != nil {
		return false
	}

	// If the deletion marker can't be read, the topic may be partly deleted.
	if s.CheckZnode(znode.DeleteTopicPath(topic)) != nil {
		return false
	}

	// If /brokers/topics was recreated after the controller's election, its watch there is gone.
	topicsZnode, _ := s.Znode(znode.TopicsPath)
	electedZxid := s.controller.Stat.Czxid
	if electedZxid > 0 && topicsZnode.Stat.Czxid > electedZxid {
		return false
	}

	// The controller reads new topics together, so one bad topic znode makes it fail for all of them.
	for path := range s.znodeErrors {
		if znode.ParsePath(path).Kind == znode.TopicKind {
			return false
		}
	}
	return true
}
