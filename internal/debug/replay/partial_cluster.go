package replay

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// A partialCluster rebuilds a cluster from recorded transitions of the controller's partition and
// replica state machines, such as those in state-change.log. It is partial because it knows only the
// partitions and replicas that the recording has mentioned so far.
type partialCluster struct {
	*model.Cluster
	controller   model.ControllerStatus // zero if unknown
	brokersKnown bool                   // the recording has shown which brokers are live

	// expectedDigest is the cluster's checksum right after the latest entry was applied. If the
	// checksum differs later, something other than a recorded transition has changed the cluster.
	expectedDigest uint32
}

func newPartialCluster() *partialCluster { return &partialCluster{Cluster: model.NewCluster()} }

// playEntry emits e to p and then applies e.Step, if that is a state transition. If e is past the
// end of the requested time range, playEntry stops playback instead and returns false.
func (c *partialCluster) playEntry(p *Player, e Entry) bool {
	if p.isPastEnd(e.At) {
		p.stopEarly()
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
			// Kafka removes the replica from the assignment before it logs this transition.
			c.Unassign(move.Replica)
		}
	}
}

// ensurePartition adds tp to the cluster if it is new, and adds any of the brokers that its
// assignment lacks.
func (c *partialCluster) ensurePartition(tp model.TopicPartition, brokers ...int32) {
	c.AddTopic(tp.Topic)

	p := c.Partition(tp)
	hasAssignment := p != nil && p.Assignment != nil
	replicas := c.Assignment(tp).Replicas
	missing := model.Without(brokers, replicas)
	if !hasAssignment || len(missing) > 0 {
		c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: slices.Concat(replicas, missing)})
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
		if c.IsQueued(move.Topic) { // for deletion
			c.trackDeletion(move)
		}
	}
}

// trackDeletion updates a queued topic deletion after a transition of one of the topic's replicas.
func (c *partialCluster) trackDeletion(move *model.MoveReplica) {
	switch move.To {
	case model.ReplicaDeletionIneligible:
		if move.From == model.OfflineReplica {
			c.MarkIneligible(move.Topic, model.OfflineReplicas) // the replica's deletion never started
		} else {
			c.MarkIneligible(move.Topic, model.ReplicaDeletionFailed)
		}
	case model.OnlineReplica, model.NonExistentReplica:
		c.ClearIneligible(move.Topic)
		if !c.hasReplicaStates(move.Topic) {
			c.DropTopic(move.Topic) // its last replica is gone
		}
	}
}

// hasReplicaStates reports whether any replica of a known topic has a state.
func (c *partialCluster) hasReplicaStates(topic string) bool {
	countsByState := c.Topic(topic).ReplicaCounts
	return slices.Max(countsByState[:]) > 0
}

// leadership implements clusterState.
func (c *partialCluster) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return c.Leadership(tp)
}

// annotate implements clusterState. It stores the cluster's checksum in r, and a snapshot of the
// cluster too if the caller needs one or if the cluster has changed other than by a transition. The
// history couldn't reproduce such a change, because it rebuilds a missing snapshot by applying the
// recorded transitions to an earlier one.
func (c *partialCluster) annotate(r *history.Record, needsSnapshot bool) {
	r.Digest = c.Digest()
	changedOtherwise := r.Digest != c.expectedDigest
	if needsSnapshot || changedOtherwise {
		r.Before = c.takeSnapshot()
	}
}

func (c *partialCluster) takeSnapshot() *history.Moment {
	// Without a list of the live brokers, a broker that was never mentioned may well be up.
	c.BrokersUnknown = !c.brokersKnown
	view := c.Freeze()

	brokers := history.BrokerStatuses(&c.View)
	if !c.brokersKnown {
		for i := range brokers {
			brokers[i].State = history.BrokerUnknown
		}
	}
	return &history.Moment{View: view, Controller: c.controller, Brokers: brokers}
}
