package observe

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
)

// A deletionWatch tracks all topic deletions in progress and reports each change in their status.
// Its maps are keyed by topic, and times are in Unix milliseconds.
type deletionWatch struct {
	cluster *state.Cluster
	report  func(status DeletionStatus, now int64)

	followed        map[string]*Deletion
	needsPoll       map[string]bool // followed topics that a change has affected since the last pollDue
	recentlyRemoved map[string]removedTopic

	// unrequested holds the deletions whose request has vanished. A controller that had read the request
	// keeps the topic queued, and may still delete it.
	unrequested map[string]*Deletion

	// deletionEnabledEpoch is the last controller epoch in which a deletion was seen to advance, which
	// proves delete.topic.enable=true for that controller. The watch shares it among the Deletions.
	deletionEnabledEpoch int32
}

// A removedTopic records a topic that disappeared before any deletion request was seen. A fast
// deletion can finish before kstate reads the request, so kstate may see the request late or see
// only its removal.
type removedTopic struct {
	czxid     int64
	removedAt int64
}

// lateRequestMillis is how long a removedTopic is remembered.
const lateRequestMillis = 5_000

func newDeletionWatch(cluster *state.Cluster, report func(DeletionStatus, int64)) deletionWatch {
	return deletionWatch{
		cluster:         cluster,
		report:          report,
		followed:        map[string]*Deletion{},
		needsPoll:       map[string]bool{},
		recentlyRemoved: map[string]removedTopic{},
		unrequested:     map[string]*Deletion{},
	}
}

func (w *deletionWatch) isFollowed(topic string) bool { return w.followed[topic] != nil }

// followExisting starts tracking the deletions that were requested before kstate started.
func (w *deletionWatch) followExisting(now int64) {
	for topic := range w.cluster.View().TopicsToBeDeleted.All() {
		w.follow(topic, now)
	}
}

// follow starts tracking the deletion of topic, and reports its first status.
func (w *deletionWatch) follow(topic string, now int64) {
	if w.isFollowed(topic) {
		return
	}

	czxid := w.cluster.TopicCzxid(topic)
	if czxid == 0 {
		czxid = w.recentlyRemoved[topic].czxid
	}
	delete(w.recentlyRemoved, topic)
	delete(w.unrequested, topic)

	deletion := FollowDeletion(topic, czxid, w.cluster, now)
	if !deletion.Status().State.Over() {
		w.followed[topic] = deletion
	}
	w.report(deletion.Status(), now)
}

// noteTopicRemoved remembers a removed topic in case its deletion request is seen later. It must be
// called before the removal is applied to the cluster, while the topic's czxid is still known.
func (w *deletionWatch) noteTopicRemoved(topic string, now int64) {
	if czxid := w.cluster.TopicCzxid(topic); czxid != 0 && !w.isFollowed(topic) {
		w.recentlyRemoved[topic] = removedTopic{czxid: czxid, removedAt: now}
	}
}

// noteChange updates the tracked deletions after a znode was written or deleted. It reports the
// start and end of a deletion immediately. For other changes, which can arrive by the thousand, it
// only flags the topic for the next pollDue.
func (w *deletionWatch) noteChange(ref znode.Ref, deleted bool, now int64) {
	switch ref.Kind {
	case znode.DeleteTopicKind:
		// After a fast deletion, the removal of the request may be the first sign of it.
		_, topicWasRemoved := w.recentlyRemoved[ref.Topic]
		if !deleted || topicWasRemoved {
			w.follow(ref.Topic, now)
		} else {
			w.pollRemovedRequest(ref.Topic, now)
		}
	case znode.TopicKind:
		w.poll(ref.Topic, now)
		w.finishUnrequested(ref.Topic, now)
	case znode.PartitionStateKind:
		if w.isFollowed(ref.Topic) {
			w.needsPoll[ref.Topic] = true
		}
	case znode.BrokerKind, znode.ControllerEpochKind:
		for topic := range w.followed {
			w.needsPoll[topic] = true
		}
	}
}

// pollRemovedRequest polls the deletion of a topic whose request has just disappeared.
func (w *deletionWatch) pollRemovedRequest(topic string, now int64) {
	// The latest progress of other deletions helps to tell who removed the request.
	if w.isFollowed(topic) && w.cluster.View().KnowsTopic(topic) {
		for _, other := range slices.Sorted(maps.Keys(w.needsPoll)) {
			if other != topic {
				w.poll(other, now)
			}
		}
	}
	w.poll(topic, now)
}

// finishUnrequested reports a deletion as done if its topic has gone after its request did, and under
// the same controller.
func (w *deletionWatch) finishUnrequested(topic string, now int64) {
	deletion := w.unrequested[topic]
	if deletion == nil || w.cluster.TopicCzxid(topic) == deletion.czxid {
		return
	}

	delete(w.unrequested, topic)
	if deletion.controllerEpoch == w.cluster.Controller().Epoch {
		delete(w.recentlyRemoved, topic) // no late request is to be expected
		w.report(DeletionStatus{Topic: topic, State: DeletionDone, Why: WhyDone(w.cluster, topic)}, now)
	}
}

// pollDue polls the deletions whose znodes have changed or whose status may change over time. It
// also forgets the topics that were removed too long ago.
func (w *deletionWatch) pollDue(now int64) {
	for _, topic := range slices.Sorted(maps.Keys(w.followed)) {
		current := w.followed[topic].Status().State
		mayStall := current == DeletionRunning || current == DeletionRetrying
		if w.needsPoll[topic] || mayStall {
			w.poll(topic, now)
		}
	}
	clear(w.needsPoll)

	maps.DeleteFunc(w.recentlyRemoved, func(_ string, t removedTopic) bool {
		return now-t.removedAt > lateRequestMillis
	})
}

// poll updates the deletion of topic, if it is being followed, and reports any new status.
func (w *deletionWatch) poll(topic string, now int64) {
	deletion := w.followed[topic]
	if deletion == nil {
		return
	}

	deletion.deletionEnabledEpoch = max(deletion.deletionEnabledEpoch, w.deletionEnabledEpoch)
	status, changed := deletion.Poll(w.cluster, now)
	w.deletionEnabledEpoch = deletion.deletionEnabledEpoch
	if !changed {
		return
	}

	if status.State.Over() {
		delete(w.followed, topic)
	}
	if status.State == DeletionWithdrawn || status.State == DeletionRequestVanished {
		w.unrequested[topic] = deletion
	}
	w.report(status, now)
}
