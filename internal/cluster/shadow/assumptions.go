package shadow

import (
	"maps"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// deletionAssumptions holds what the tracker has inferred about the real controller's topic
// deletions. It is stored outside the engine so that it survives engine restarts. The zero value
// assumes that deletion is enabled and that every deletion proceeds normally.
type deletionAssumptions struct {
	deletionDisabled bool // the controller has delete.topic.enable=false
	// early has the topics whose deletion began before the engine learned of it. The engine does not know how far
	// they are, so the real controller's writes to them may differ from its own.
	early map[string]bool
	// doubted has the topics whose deletion takes so long that the brokers are no longer assumed to have answered.
	doubted map[string]bool
}

func (a *deletionAssumptions) deletionBeganEarly(topic string) bool { return a.early[topic] }

func (a *deletionAssumptions) isOverdue(topic string) bool { return a.doubted[topic] }

func (a *deletionAssumptions) markDeletionBeganEarly(topic string) {
	a.early = withTopic(a.early, topic)
}

func (a *deletionAssumptions) markOverdue(topic string) { a.doubted = withTopic(a.doubted, topic) }

// withTopic adds topic to set and returns the set, allocating it if it is nil.
func withTopic(set map[string]bool, topic string) map[string]bool {
	if set == nil {
		set = map[string]bool{}
	}
	set[topic] = true
	return set
}

// forget discards the assumptions about a topic whose deletion has ended.
func (a *deletionAssumptions) forget(topic string) {
	delete(a.early, topic)
	delete(a.doubted, topic)
}

// resetForNewEngine records which topic deletions were already under way when a new engine started. If the real
// controller was already running (joinsRunning), every requested deletion counts as under way. If it has just
// been elected, none does, because a new controller starts each deletion from scratch.
func (a *deletionAssumptions) resetForNewEngine(tree *znodes.Tree, changes *changeQueue, mode startMode) {
	if mode == reportTakeover {
		a.early = nil
		a.doubted = nil
		return
	}
	// A request that is queued, and not yet in the tree, stays early: the new engine has yet to come to it.
	maps.DeleteFunc(a.early, func(topic string, _ bool) bool { return changes.oldestOf(model.DeleteTopicPath(topic)) == nil })
	if requests := tree.Find(model.DeleteTopicsPath); requests != nil {
		for topic := range requests.Children() {
			a.markDeletionBeganEarly(topic)
		}
	}
}

// inferDeletionSetting guesses the controller's delete.topic.enable setting if p is a topic
// deletion request. It looks ahead in the change queue to see what happened next. If the request
// disappears and the topic is untouched, deletion is probably disabled. If the controller modifies
// the topic, deletion is enabled, regardless of any earlier guess.
func (tr *tracker) inferDeletionSetting(p *pendingChange) {
	if p.ref.Kind != model.DeleteTopicZnode || p.Znode.Missing || tr.tree.Find(model.TopicPath(p.ref.Topic)) == nil {
		return
	}
	touched := tr.changes.containsFunc(func(o *pendingChange) bool {
		return o.ref.Topic == p.ref.Topic && o.ref.Kind != model.DeleteTopicZnode && isControllerWrite(o, tr.tree.Find(o.Znode.Path))
	})
	gone := tr.changes.containsFunc(func(o *pendingChange) bool { return o.Znode.Path == p.Znode.Path && o.Znode.Missing })
	switch {
	case tr.assumptions.deletionDisabled && touched:
		tr.assumptions.deletionDisabled = false // the engine starts again once it sees that it was wrong
	case !tr.assumptions.deletionDisabled && gone && !touched:
		tr.assumeDeletionDisabled()
	}
}

// handleRemovedDeletionRequest handles a deletion request that has disappeared while its topic still
// exists. It normally assumes that the controller discarded the request because deletion is
// disabled. However, it does nothing if the request had been pending for a while or a partition has
// lost its leader. Either sign means that the deletion had begun, so another client must have
// removed the request. v is the engine's view of the cluster.
func (tr *tracker) handleRemovedDeletionRequest(v *model.View, topic string, seenAt int64) {
	if !v.IsQueued(topic) || tr.tree.Find(model.TopicPath(topic)) == nil || tr.assumptions.deletionDisabled {
		return
	}
	if d := tr.deletions.topics[topic]; d != nil && seenAt-d.trackedSince > awaitMillis {
		return // a controller that refuses a request does so at once
	}
	for n, p := range v.Topic(topic).Partitions() {
		if p.Leadership != nil && p.Leadership.Leader == model.NoLeader && tr.restarts.uptime(tr.clock.now) > deletionOverdueMillis {
			return // the deletion has begun
		}
		if l := tr.tree.Find(model.TopicPartitionStatePath(model.TP(topic, n))); l != nil {
			if st, ok, err := model.DecodePartitionState("", l.Data); err == nil && ok && st.Leader == model.NoLeader {
				return
			}
		}
	}
	tr.assumeDeletionDisabled()
}

// assumeDeletionDisabled restarts the engine with delete.topic.enable=false and notifies the
// operator of the assumption.
func (tr *tracker) assumeDeletionDisabled() {
	tr.assumptions.deletionDisabled = true
	tr.reportLostDeletions(func(string) bool { return true })
	tr.deletions.unqueueAll()
	tr.out.notify(tr.clock.now, model.Info, "a request to delete a topic was removed, and the topic is still there: kstate assumes that the controller's delete.topic.enable is false")
	tr.restartEngine()
}
