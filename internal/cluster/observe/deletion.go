package observe

// The controller keeps the state of a topic deletion in memory, so this file infers it from what
// ZooKeeper shows. A normal deletion leaves these traces:
//
//  1. A client creates the request, a znode under /admin/delete_topics.
//  2. The controller takes the topic's partitions offline, so they lose their leaders.
//  3. Once the brokers have deleted their logs, the controller removes the topic's znodes.
//  4. The controller removes the request.
//
// A dead broker or a reassignment blocks the deletion. If the request disappears while the topic is
// still there, either the controller has refused it or somebody has withdrawn it.
//
// This file collects the traces. deletion_pending.go and deletion_final.go turn them into a status.

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A Deletion tracks the progress of one topic's deletion. Call Poll after each znode change. Also
// call it about once a second, because some states depend on elapsed time. Poll doesn't examine
// other topics' partitions. All times are in Unix milliseconds.
type Deletion struct {
	status      DeletionStatus
	requestedAt int64 // the request's ctime, by ZooKeeper's clock; 0 if it was never seen

	// The topic.
	presence     topicPresence
	czxid        int64           // identifies its znode, to detect a recreated topic
	leaderEpochs map[int32]int32 // by partition, when tracking started

	// The current controller.
	controllerEpoch      int32
	pendingSince         int64   // when kstate first saw the request under this controller
	awaitedBrokers       []int32 // the dead brokers that it was last seen to wait for
	deletionEnabledEpoch int32   // epoch of the last controller that was seen to delete topics, or 0

	// The progress so far.
	started      bool // the controller was seen working on the deletion
	wasBlocked   bool
	fingerprint  int   // changes whenever another partition goes offline; see offlineFingerprint
	lastChangeAt int64 // when the deletion last made progress or was blocked
}

// A topicPresence says what has become of the topic since the request. It only moves forward.
type topicPresence uint8

const (
	topicNeverSeen topicPresence = iota
	topicPresent
	topicGone // even if a new topic has taken its name
)

// FollowDeletion starts tracking a topic whose deletion has been requested. The czxid identifies
// the topic's znode, which may already be gone. Pass 0 if the czxid is unknown (see
// state.Cluster.TopicCzxid).
func FollowDeletion(topic string, czxid int64, cluster *state.Cluster, now int64) *Deletion {
	d := &Deletion{
		status:       DeletionStatus{Topic: topic, State: DeletionQueued},
		czxid:        czxid,
		leaderEpochs: map[int32]int32{},
		pendingSince: now,
		lastChangeAt: now,
	}
	if czxid != 0 {
		d.presence = topicPresent
	}
	if t := cluster.View().Topic(topic); t != nil && t.Known {
		for n, p := range t.Partitions() {
			if p.Leadership != nil {
				d.leaderEpochs[n] = p.Leadership.LeaderEpoch
			}
		}
	}

	d.Poll(cluster, now)
	return d
}

// Status returns the deletion's status as of the last Poll.
func (d *Deletion) Status() DeletionStatus { return d.status }

// Poll updates the deletion's status from cluster. It returns the status and whether it changed.
// Once the deletion is over, the status no longer changes.
func (d *Deletion) Poll(cluster *state.Cluster, now int64) (DeletionStatus, bool) {
	previous := d.status
	if previous.State.Over() {
		return previous, false
	}

	d.trackTopic(cluster)
	d.trackController(cluster, now)
	d.trackProgress(cluster, now)
	if cluster.View().IsQueued(d.status.Topic) {
		d.updatePendingStatus(cluster, now)
	} else {
		d.status = d.finalStatus(cluster, now)
	}
	return d.status, !d.status.equal(previous)
}

// trackTopic notes when the topic first appears, and when it is removed or recreated.
func (d *Deletion) trackTopic(cluster *state.Cluster) {
	name := d.status.Topic
	t := cluster.View().Topic(name)
	exists := t != nil && t.Known

	switch d.presence {
	case topicNeverSeen:
		if exists {
			d.presence = topicPresent
			d.czxid = cluster.TopicCzxid(name)
		}
	case topicPresent:
		if !exists || cluster.TopicCzxid(name) != d.czxid {
			d.presence = topicGone
		}
	}
}

// trackController starts afresh after a failover, because a new controller reads the request anew.
func (d *Deletion) trackController(cluster *state.Cluster, now int64) {
	if epoch := cluster.Controller().Epoch; epoch != d.controllerEpoch {
		d.controllerEpoch = epoch
		d.pendingSince = now
		d.awaitedBrokers = nil
	}
}

// trackProgress notes when the request was made and whether more partitions have gone offline.
func (d *Deletion) trackProgress(cluster *state.Cluster, now int64) {
	if request, ok := cluster.Znode(znode.DeleteTopicPath(d.status.Topic)); ok {
		d.requestedAt = request.Stat.Ctime
	}

	fingerprint, writerEpoch := d.offlineFingerprint(cluster.View())
	d.deletionEnabledEpoch = max(d.deletionEnabledEpoch, writerEpoch)
	if fingerprint != d.fingerprint {
		d.fingerprint = fingerprint
		d.lastChangeAt = now
		if fingerprint > 0 {
			d.started = true
		}
	}
}

// offlineFingerprint returns a number that changes whenever the controller takes one of the topic's
// partitions offline, and the epoch of the newest controller that did so. Both are 0 if no partition
// appears to have been taken offline.
func (d *Deletion) offlineFingerprint(view *model.View) (fingerprint int, writerEpoch int32) {
	t := view.Topic(d.status.Topic)
	if t == nil {
		return 0, 0
	}

	for n, p := range t.Partitions() {
		l := p.Leadership
		if l == nil || l.Leader != model.NoLeader {
			continue
		}

		// The partition has no leader. Attribute that to the deletion if it happened after tracking
		// started, or if a live replica could have been elected.
		initialEpoch, known := d.leaderEpochs[n]
		epochAdvanced := known && l.LeaderEpoch > initialEpoch
		if epochAdvanced || slices.ContainsFunc(l.ISR, view.IsLive) {
			fingerprint += 1 + int(l.LeaderEpoch)
			writerEpoch = max(writerEpoch, l.ControllerEpoch)
		}
	}
	return fingerprint, writerEpoch
}
