package replay

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// A partialCluster is a cluster whose state is built up only from recorded changes. A partition is
// added when it is first mentioned.
type partialCluster struct {
	*model.Cluster
	controller   model.ControllerStatus // zero if unknown
	brokersKnown bool                   // the recording has shown which brokers are live

	// expectedDigest is the cluster's digest right after the latest entry was applied. If the
	// digest differs later, something other than a recorded transition has changed the cluster.
	expectedDigest uint32
}

func newPartialCluster() *partialCluster { return &partialCluster{Cluster: model.NewCluster()} }

// leadership implements clusterState.
func (c *partialCluster) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return c.Leadership(tp)
}

// annotate implements clusterState. The history rebuilds a missing moment by applying the recorded
// transitions to an earlier one, so annotate also stores a moment after any other kind of change.
func (c *partialCluster) annotate(r *history.Record, needsMoment bool) {
	r.Digest = c.Digest()
	if !needsMoment && r.Digest == c.expectedDigest {
		return
	}

	// Without a list of the live brokers, a broker that was never mentioned may well be up.
	c.BrokersUnknown = !c.brokersKnown
	r.Before = &history.Moment{View: c.Freeze(), Controller: c.controller, Brokers: history.BrokerStatuses(&c.View)}
	if !c.brokersKnown {
		for i := range r.Before.Brokers {
			r.Before.Brokers[i].State = history.BrokerUnknown
		}
	}
}

// ensurePartition adds tp to the cluster if necessary and ensures that its assignment includes the given brokers.
func (c *partialCluster) ensurePartition(tp model.TopicPartition, brokers ...int32) {
	c.AddTopic(tp.Topic)

	replicas := c.Assignment(tp).Replicas
	missing := model.Without(brokers, replicas)
	if p := c.Partition(tp); p == nil || p.Assignment == nil || len(missing) > 0 {
		c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: slices.Concat(replicas, missing)})
	}
}

// playEntry forwards e to p and applies e's state transition, if any. It returns false if e is past
// the end of the requested time range.
func (c *partialCluster) playEntry(p *Player, e Entry) bool {
	if p.isPastEnd(e.At) {
		p.emit(e) // stops playback
		return false
	}

	c.prepareTransition(e.Step)
	p.emit(e)
	c.Apply(e.Step)
	c.expectedDigest = c.Digest()
	return true
}

// prepareTransition puts a partition or replica in the state from which step moves it, because the
// recording may lack the earlier transitions. It ignores other kinds of steps.
func (c *partialCluster) prepareTransition(step model.Step) {
	switch move := step.(type) {
	case *model.MovePartition:
		c.ensurePartition(move.TopicPartition)
		if c.PartitionState(move.TopicPartition) != move.From {
			c.PutPartitionState(move.TopicPartition, move.From)
		}
	case *model.MoveReplica:
		c.ensurePartition(move.TopicPartition, move.Broker)
		c.PutReplicaState(move.Replica, move.From)
		if move.To == model.NonExistentReplica {
			c.Unassign(move.Replica)
		}
	}
}

// playAndTrackDeletions is like playEntry, but also infers the progress of topic deletions from the
// transitions, for sources that don't record it explicitly.
func (c *partialCluster) playAndTrackDeletions(p *Player, e Entry) {
	if !c.playEntry(p, e) {
		return
	}

	switch move := e.Step.(type) {
	case *model.MovePartition:
		// Only a topic deletion moves a partition to this state.
		if move.To == model.NonExistentPartition {
			c.QueueTopicDeletion(move.Topic)
			c.BeginTopicDeletion(move.Topic)
		}
	case *model.MoveReplica:
		if c.IsQueued(move.Topic) {
			c.trackDeletion(move)
		}
	}
}

// trackDeletion updates a queued topic deletion after a transition of one of the topic's replicas.
func (c *partialCluster) trackDeletion(move *model.MoveReplica) {
	switch move.To {
	case model.ReplicaDeletionIneligible:
		reason := model.ReplicaDeletionFailed
		if move.From == model.OfflineReplica {
			reason = model.OfflineReplicas
		}
		c.MarkIneligible(move.Topic, reason)
	case model.OnlineReplica, model.NonExistentReplica:
		c.ClearIneligible(move.Topic)
		if !c.hasReplicaStates(move.Topic) {
			c.DropTopic(move.Topic)
		}
	}
}

// hasReplicaStates reports whether any replica of a known topic has a state.
func (c *partialCluster) hasReplicaStates(topic string) bool {
	var noneInAnyState [8]int
	return c.Topic(topic).ReplicaCounts != noneInAnyState
}
