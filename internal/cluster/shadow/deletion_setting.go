package shadow

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// ZooKeeper does not show the real controller's delete.topic.enable, so the tracker guesses it from
// what follows a request to delete a topic:
//
//   - If the controller changes the topic's znodes, deletion is enabled.
//   - If the request disappears and the topic stays as it was, deletion is disabled, unless
//     state.VanishedRequest shows that somebody else removed the request.
//
// The engine, the tracker's copy of the controller, is started with the current guess.

// inferDeletionSetting guesses the controller's delete.topic.enable setting if p is a request to
// delete an existing topic. It looks ahead in the change queue to see what happened next.
func (tr *tracker) inferDeletionSetting(p *pendingChange) {
	topic := p.ref.Topic
	if !p.requestsDeletion() || tr.tree.Find(znode.TopicPath(topic)) == nil {
		return
	}

	controllerChangesTopic := tr.changes.containsFunc(func(later *pendingChange) bool {
		return later.ref.Topic == topic &&
			later.ref.Kind != znode.DeleteTopicKind &&
			isControllerWrite(later, tr.tree.Find(later.Znode.Path))
	})
	if controllerChangesTopic {
		// Deletion is enabled, regardless of any earlier guess. An engine that was started with
		// the wrong setting is replaced once it mispredicts the controller.
		tr.assumptions.deletionDisabled = false
		return
	}

	for _, later := range tr.changes.byPath[p.Znode.Path] {
		if later.Znode.Missing {
			tr.assumeDisabledIfRefused(tr.vanishedRequest(p.Znode, later.seenAt-p.seenAt))
			return
		}
	}
}

// noteDeletionProgress records whether p shows the controller at work on a requested deletion.
func (tr *tracker) noteDeletionProgress(p *pendingChange) {
	if p.ref.Kind != znode.PartitionStateKind || !tr.hasSeen(znode.DeleteTopicPath(p.ref.Topic)) {
		return
	}
	if written, ok := decodeState(p.Znode.Path, p.Znode.Data); ok && written.Leader == model.NoLeader {
		tr.assumptions.deletingEpoch = written.ControllerEpoch
	}
}

// handleRemovedDeletionRequest handles p, the removal of a deletion request whose topic may still exist.
// view is the engine's in-memory state.
func (tr *tracker) handleRemovedDeletionRequest(view *model.View, p *pendingChange) {
	topic := p.ref.Topic
	if !view.IsQueued(topic) || tr.tree.Find(znode.TopicPath(topic)) == nil {
		return
	}

	var pendingMillis int64
	if d := tr.deletions.topics[topic]; d != nil {
		pendingMillis = p.seenAt - d.trackedSince
	}
	request := tr.vanishedRequest(tr.tree.Znode(p.Znode.Path), pendingMillis)

	// The deletion may have begun before the tracker did. It first takes the partitions' leaders away.
	request.SeenDeleting = request.SeenDeleting || tr.hasLeaderlessPartition(view, topic)
	tr.assumeDisabledIfRefused(request)
}

// vanishedRequest returns what is known about a deletion request that disappears after the given time.
func (tr *tracker) vanishedRequest(request model.Znode, pendingMillis int64) state.VanishedRequest {
	vanished := state.VanishedRequest{
		CreatedAt:    request.Stat.Ctime,
		PendingFor:   time.Duration(pendingMillis) * time.Millisecond,
		Controller:   tr.tree.Znode(znode.ControllerPath),
		SeenDeleting: tr.assumptions.deletingEpoch != 0 && tr.assumptions.deletingEpoch == tr.epoch,
	}
	if requests := tr.tree.Find(znode.DeleteTopicsPath); requests != nil {
		for topic := range requests.Children() {
			vanished.Requests = append(vanished.Requests, tr.tree.Znode(znode.DeleteTopicPath(topic)))
		}
	}
	return vanished
}

// hasLeaderlessPartition reports whether a partition of topic has no leader, according to its state
// znode or to view. The view counts only once the engine has been running for a while.
func (tr *tracker) hasLeaderlessPartition(view *model.View, topic string) bool {
	viewCounts := tr.restarts.uptime(tr.clock.now) > deletionOverdueMillis

	for n, p := range view.Topic(topic).Partitions() {
		if viewCounts && p.Leadership != nil && p.Leadership.Leader == model.NoLeader {
			return true
		}

		path := znode.TopicPartitionStatePath(model.TP(topic, n))
		if node := tr.tree.Find(path); node != nil {
			if written, ok := decodeState(path, node.Data); ok && written.Leader == model.NoLeader {
				return true
			}
		}
	}
	return false
}

// assumeDisabledIfRefused restarts the engine with delete.topic.enable=false and notifies the operator
// of the assumption, if the controller may have removed the request.
func (tr *tracker) assumeDisabledIfRefused(request state.VanishedRequest) {
	if tr.assumptions.deletionDisabled || !request.MayBeRefusal() {
		return
	}

	tr.assumptions.deletionDisabled = true
	tr.reportLostDeletions(allTopics)
	tr.deletions.unqueueAll()

	tr.out.notify(tr.clock.now, model.Info, "a request to delete a topic was removed, and the topic is still there: "+
		"kstate assumes that the controller's delete.topic.enable is false")
	tr.restartEngine()
}
