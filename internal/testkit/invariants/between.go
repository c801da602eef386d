package invariants

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// checkBetweenEvents checks the invariants that an active controller's in-memory state must satisfy
// between events.
func (c *Checker) checkBetweenEvents(view *model.View) {
	for topic := range view.Entries() {
		c.checkTopic(view, topic)
	}
	c.checkMetrics(view)
	c.checkDeletions(view)

	if c.hadFault() {
		return
	}
	const entriesToList = 1
	if unsent := c.engine.OpenRequests(entriesToList); unsent != nil {
		c.report(invBatchesAreEmpty, "the batch of %s is not empty", unsent.Machine)
	}
	if !c.epochChanged(view) {
		c.checkFailedReplicas(view)
	}
}

// checkTopic checks a topic's state znodes and the states of its partitions and replicas.
func (c *Checker) checkTopic(view *model.View, topic *model.Topic) {
	for number, p := range topic.Entries() {
		if p.Leadership != nil && p.Assignment != nil {
			c.checkStateZnode(model.TP(topic.Name, number), p.Leadership.PartitionEpoch)
		}
	}

	// A topic that was deleted without the controller's involvement leaves stale states behind.
	if !topic.Known || c.ghostTopics[topic.Name] {
		return
	}
	for number, p := range topic.Partitions() {
		tp := model.TP(topic.Name, number)
		c.checkPartition(view, tp, p)
		if !c.hadFault() {
			c.checkFaultFreePartition(view, tp, p)
		}
	}
}

// checkPartition checks the invariants of a partition's states that hold even after a fault.
func (c *Checker) checkPartition(view *model.View, tp model.TopicPartition, p *model.Partition) {
	if p.State == model.OnlinePartition && p.Leadership == nil {
		c.report(invOnlineHasLeadership, "%s is online without a leadership record", tp)
	}

	for _, replica := range p.Replicas {
		isBeingDeleted := replica.State == model.ReplicaDeletionStarted ||
			replica.State == model.ReplicaDeletionSuccessful
		if isBeingDeleted && !view.IsQueued(tp.Topic) {
			c.report(invDeletedReplicaIsQueued, "replica %d of %s is in %s, its topic is not queued",
				replica.Broker, tp, replica.State)
		}
	}
}

// checkFaultFreePartition checks the invariants of a partition's states that hold only until a fault.
func (c *Checker) checkFaultFreePartition(view *model.View, tp model.TopicPartition, p *model.Partition) {
	if p.State == model.NewPartition {
		c.checkNewPartition(view, tp, p)
	}
	if p.State != model.NonExistentPartition && view.TopicsWithDeletionStarted.Has(tp.Topic) {
		c.report(invStartedHasNoPartitions, "%s is in %s, the deletion of its topic has started", tp, p.State)
	}

	// If a reassignment fails because a state znode is missing, the replicas that it adds get no state.
	for _, broker := range p.Assignment.Replicas {
		replica, _ := p.Replica(broker)
		if replica.State == model.NoReplicaState && !slices.Contains(p.Assignment.Adding, broker) {
			c.report(invReplicaHasState, "replica %d of %s has no state", broker, tp)
		}
	}

	if c.epochChanged(view) {
		c.checkPartitionAfterFailover(view, tp, p)
	}
}

// checkNewPartition checks that this controller has not given a new partition a leader yet.
func (c *Checker) checkNewPartition(view *model.View, tp model.TopicPartition, p *model.Partition) {
	if p.Leadership != nil {
		c.report(invNewHasNoLeadership, "%s is new and has a leadership record", tp)
		return
	}

	state, _, ok := c.readStateZnode(znode.TopicPartitionStatePath(tp))
	if ok && state.ControllerEpoch == view.Epoch {
		c.report(invNewHasNoLeadership, "%s is new and has a znode of this controller: %s", tp, state)
	}
}

// checkPartitionAfterFailover checks that a partition is online exactly if its leader is.
func (c *Checker) checkPartitionAfterFailover(view *model.View, tp model.TopicPartition, p *model.Partition) {
	// A reassignment may leave its partition without a leader, even if it has just ended.
	if view.IsQueued(tp.Topic) || p.Reassigning || c.event.reassigned[tp] {
		return
	}

	leaderIsOnline := p.Leadership != nil && view.IsReplicaOnline(p.Leadership.Leader, tp, excludeShuttingDown)
	partitionIsOnline := p.State == model.OnlinePartition
	if leaderIsOnline != partitionIsOnline {
		c.report(invOnlineAfterFailover, "%s is in %s after the controller started, its leader is %d",
			tp, p.State, p.Leader())
	}
}

// checkMetrics recounts the offline and imbalanced partitions, and compares the results with the
// controller's counters.
func (c *Checker) checkMetrics(view *model.View) {
	var offline, imbalanced int
	for topic := range view.Entries() {
		for _, p := range topic.Entries() {
			if p.State == model.OfflinePartition && !view.TopicsWithDeletionStarted.Has(topic.Name) {
				offline++
			}
			if !view.IsQueued(topic.Name) && isImbalanced(p) {
				imbalanced++
			}
		}
	}

	if offline != view.OfflinePartitionCount && !c.hadFault() {
		c.report(invOfflineCount, "%d partitions are offline, the counter says %d", offline, view.OfflinePartitionCount)
	}
	if imbalanced != view.PreferredReplicaImbalanceCount {
		c.report(invImbalanceCount, "%d partitions are not led by their preferred replica, the counter says %d",
			imbalanced, view.PreferredReplicaImbalanceCount)
	}
}

// isImbalanced reports whether p is not led by its preferred (first) replica. If a reassignment is
// still adding that replica, p counts as imbalanced once the replica is in the ISR.
func isImbalanced(p *model.Partition) bool {
	if p.Leadership == nil || p.Assignment == nil || len(p.Assignment.Replicas) == 0 {
		return false
	}

	preferred := p.Assignment.Replicas[0]
	if slices.Contains(p.Assignment.Adding, preferred) {
		return slices.Contains(p.Leadership.ISR, preferred)
	}
	return p.Leadership.Leader != preferred
}

// checkDeletions checks that the in-memory state of topic deletions is consistent.
func (c *Checker) checkDeletions(view *model.View) {
	for topic := range view.TopicsWithDeletionStarted.All() {
		if !view.IsQueued(topic) {
			c.report(invStartedIsQueued, "the deletion of %s has started, it is not queued", topic)
		}
	}
	if c.engine.Config().DeleteTopicEnable {
		return
	}

	// With deletion disabled, the controller must remove each request in /admin/delete_topics that
	// it has listed. A request that it saw disappear is exempt, because somebody else has recreated it.
	if queued := view.TopicsToBeDeleted.Len(); queued > 0 {
		c.report(invDeletionDisabled, "%d topics are queued, deletion is disabled", queued)
	}
	for _, topic := range c.event.deleteMarkers {
		path := znode.DeleteTopicPath(topic)
		if c.znodeExists(path) && !c.event.missingPaths[path] && !c.hadFault() {
			c.report(invDeletionDisabled, "the marker of %s is still there, deletion is disabled", topic)
		}
	}
}

// checkFailedReplicas checks that a replica is in the OfflineReplica state if its broker or log
// directory failed during this event. Topics that are deleted or being deleted are exempt.
func (c *Checker) checkFailedReplicas(view *model.View) {
	for topic := range c.before.Topics() {
		isQueued := c.before.IsQueued(topic.Name) || view.IsQueued(topic.Name)
		isDeleted := !view.KnowsTopic(topic.Name) || c.ghostTopics[topic.Name]
		if isQueued || isDeleted {
			continue
		}

		for number, p := range topic.Partitions() {
			for _, broker := range p.Assignment.Replicas {
				replica := model.Replica{TopicPartition: model.TP(topic.Name, number), Broker: broker}
				if hasFailed(replica, c.before, view) && view.ReplicaState(replica) != model.OfflineReplica {
					c.report(invFailedReplicaIsOffline, "replica %s is in %s, its broker or log directory is gone",
						replica, view.ReplicaState(replica))
				}
			}
		}
	}
}

// hasFailed reports whether a replica that existed before an event, and is still assigned after it,
// has lost its broker or log directory in between.
func hasFailed(replica model.Replica, before, after *model.View) bool {
	if !isAvailable(replica, before) || isAvailable(replica, after) {
		return false
	}

	oldState := before.ReplicaState(replica)
	existed := oldState != model.NoReplicaState && oldState != model.NonExistentReplica
	return existed && slices.Contains(after.Assignment(replica.TopicPartition).Replicas, replica.Broker)
}

// isAvailable reports whether a replica's broker is registered and its log directory works.
func isAvailable(replica model.Replica, view *model.View) bool {
	return view.IsLiveOrShuttingDown(replica.Broker) && !view.OnOfflineDir(replica.Broker, replica.TopicPartition)
}
