package shadow

import (
	"maps"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// deletionAssumptions holds what the tracker has inferred about the real controller's topic
// deletions. It is stored outside the engine (the tracker's copy of the controller) so that it
// survives engine restarts. The zero value assumes that deletion is enabled and that every deletion
// proceeds normally.
type deletionAssumptions struct {
	deletionDisabled bool // the controller has delete.topic.enable=false

	// beganEarly holds the topics whose deletion began before the engine learned of it. The engine
	// doesn't know how far they have come, so the real controller's writes may differ from its own.
	beganEarly topicSet

	// overdue holds the topics whose deletion is taking so long that the brokers are no longer
	// assumed to have responded.
	overdue topicSet
}

// A topicSet is a set of topic names. The zero value is empty and ready to use.
type topicSet map[string]bool

func (s *topicSet) add(topic string) {
	if *s == nil {
		*s = topicSet{}
	}
	(*s)[topic] = true
}

func (a *deletionAssumptions) deletionBeganEarly(topic string) bool { return a.beganEarly[topic] }
func (a *deletionAssumptions) markDeletionBeganEarly(topic string)  { a.beganEarly.add(topic) }

func (a *deletionAssumptions) isOverdue(topic string) bool { return a.overdue[topic] }
func (a *deletionAssumptions) markOverdue(topic string)    { a.overdue.add(topic) }

// forget discards the assumptions about a topic whose deletion has ended.
func (a *deletionAssumptions) forget(topic string) {
	delete(a.beganEarly, topic)
	delete(a.overdue, topic)
}

// resetForNewEngine records which topic deletions are already under way when a new engine starts.
func (a *deletionAssumptions) resetForNewEngine(tree *znodes.Tree, changes *changeQueue, mode startMode) {
	// A newly elected controller starts each deletion from scratch, and so does the engine.
	if mode == reportTakeover {
		a.beganEarly = nil
		a.overdue = nil
		return
	}

	// Keep a topic only if a change to its request is still queued, so that the new engine has yet
	// to see it.
	maps.DeleteFunc(a.beganEarly, func(topic string, _ bool) bool {
		return !changes.has(model.DeleteTopicPath(topic))
	})

	// A controller that was already running has begun every deletion that is requested in the tree.
	if requests := tree.Find(model.DeleteTopicsPath); requests != nil {
		for topic := range requests.Children() {
			a.markDeletionBeganEarly(topic)
		}
	}
}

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
