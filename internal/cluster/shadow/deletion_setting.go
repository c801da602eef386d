package shadow

import "kstate/model"

// ZooKeeper does not show the real controller's delete.topic.enable, so the tracker guesses it from
// what follows a request to delete a topic:
//
//   - If the controller changes the topic's znodes, deletion is enabled.
//   - If the request disappears at once and the topic stays as it was, deletion is disabled.
//
// The engine, the tracker's copy of the controller, is started with the current guess.

// inferDeletionSetting guesses the controller's delete.topic.enable setting if p is a request to
// delete an existing topic. It looks ahead in the change queue to see what happened next.
func (tr *tracker) inferDeletionSetting(p *pendingChange) {
	topic := p.ref.Topic
	if !p.requestsDeletion() || tr.tree.Find(model.TopicPath(topic)) == nil {
		return
	}

	controllerChangesTopic := tr.changes.containsFunc(func(later *pendingChange) bool {
		return later.ref.Topic == topic &&
			later.ref.Kind != model.DeleteTopicZnode &&
			isControllerWrite(later, tr.tree.Find(later.Znode.Path))
	})
	requestDisappears := tr.changes.deletes(p.Znode.Path)

	switch {
	case controllerChangesTopic:
		// Deletion is enabled, regardless of any earlier guess. An engine that was started with
		// the wrong setting is replaced once it mispredicts the controller.
		tr.assumptions.deletionDisabled = false
	case requestDisappears && !tr.assumptions.deletionDisabled:
		tr.assumeDeletionDisabled()
	}
}

// handleRemovedDeletionRequest handles a deletion request that has disappeared while its topic
// still exists. It assumes that the controller discarded the request because deletion is disabled,
// unless the deletion had begun. In that case another client must have removed the request. view is
// the engine's in-memory state, and seenAt is when the request was seen to disappear.
func (tr *tracker) handleRemovedDeletionRequest(view *model.View, topic string, seenAt int64) {
	if !view.IsQueued(topic) || tr.tree.Find(model.TopicPath(topic)) == nil || tr.assumptions.deletionDisabled {
		return
	}

	// A controller that discards a request does so at once.
	if d := tr.deletions.topics[topic]; d != nil && seenAt-d.trackedSince > awaitMillis {
		return
	}
	// A deletion begins by taking the partitions' leaders away.
	if tr.hasLeaderlessPartition(view, topic) {
		return
	}
	tr.assumeDeletionDisabled()
}

// hasLeaderlessPartition reports whether a partition of topic has no leader, according to its state
// znode or to view. The view counts only once the engine has been running for a while.
func (tr *tracker) hasLeaderlessPartition(view *model.View, topic string) bool {
	viewCounts := tr.restarts.uptime(tr.clock.now) > deletionOverdueMillis

	for n, p := range view.Topic(topic).Partitions() {
		if viewCounts && p.Leadership != nil && p.Leadership.Leader == model.NoLeader {
			return true
		}

		path := model.TopicPartitionStatePath(model.TP(topic, n))
		if node := tr.tree.Find(path); node != nil {
			if state, ok := decodeState(path, node.Data); ok && state.Leader == model.NoLeader {
				return true
			}
		}
	}
	return false
}

// assumeDeletionDisabled restarts the engine with delete.topic.enable=false and notifies the
// operator of the assumption.
func (tr *tracker) assumeDeletionDisabled() {
	tr.assumptions.deletionDisabled = true
	tr.reportLostDeletions(allTopics)
	tr.deletions.unqueueAll()

	tr.out.notify(tr.clock.now, model.Info, "a request to delete a topic was removed, and the topic is still there: "+
		"kstate assumes that the controller's delete.topic.enable is false")
	tr.restartEngine()
}
