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

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	// refusalMillis is the time allowed for a controller with delete.topic.enable=false to remove a
	// request, which it does at once. A request that lasted longer was removed by somebody else.
	refusalMillis = 5_000
	// stallMillis is how long an unblocked deletion may show no progress before kstate suspects
	// that a broker isn't responding.
	stallMillis = 15_000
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
	controllerEpoch int32
	pendingSince    int64   // when kstate first saw the request under this controller
	awaitedBrokers  []int32 // the dead brokers that it was last seen to wait for
	enabledEpoch    int32   // epoch of the last controller that was seen to delete topics, or 0

	// The progress so far.
	started      bool // the controller was seen working on the deletion
	wasBlocked   bool
	fingerprint  int   // the last result of offlineFingerprint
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
	if cluster.View().IsQueued(d.status.Topic) {
		d.trackProgress(cluster, now)
		d.updatePendingStatus(cluster, now)
	} else {
		d.status = d.finalStatus(cluster, now)
	}
	return d.status, !d.status.equal(previous)
}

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

func (d *Deletion) trackController(cluster *state.Cluster, now int64) {
	if epoch := cluster.Controller().Epoch; epoch != d.controllerEpoch {
		d.controllerEpoch = epoch
		d.pendingSince = now
		d.awaitedBrokers = nil
	}
}

// trackProgress notes when the request was made and whether more partitions have gone offline.
func (d *Deletion) trackProgress(cluster *state.Cluster, now int64) {
	if request, ok := cluster.Znode(model.DeleteTopicPath(d.status.Topic)); ok {
		d.requestedAt = request.Stat.Ctime
	}

	fingerprint, writerEpoch := d.offlineFingerprint(cluster.View())
	d.enabledEpoch = max(d.enabledEpoch, writerEpoch)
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

// updatePendingStatus sets the status of a deletion whose request still exists.
func (d *Deletion) updatePendingStatus(cluster *state.Cluster, now int64) {
	d.awaitedBrokers = model.Without(d.awaitedBrokers, cluster.View().Live())
	reasons := cluster.IneligibleReasons(d.status.Topic)

	switch {
	case d.presence != topicGone && len(reasons) > 0:
		d.markBlocked(cluster, reasons, now)

	case d.presence != topicGone && len(d.awaitedBrokers) > 0:
		// Somebody has taken the dead brokers out of the replica lists. The controller doesn't watch
		// those lists, so it is still waiting.
		d.status.Inferred = true
		d.status.Why = "the replica lists no longer have " + state.NameBrokers(d.awaitedBrokers) +
			", but only a new controller will read that edit"

	default:
		// If the previous poll found the deletion blocked, the time since then is not a stall.
		if d.status.isBlocked() {
			d.lastChangeAt = now
		}
		d.status = d.unblockedStatus(cluster, now)
	}
}

// markBlocked records that the topic is ineligible for deletion for the given reasons.
func (d *Deletion) markBlocked(cluster *state.Cluster, reasons []model.IneligibleReason, now int64) {
	topic := d.status.Topic
	blockers := cluster.Blockers(topic)

	d.wasBlocked = true
	d.lastChangeAt = now
	d.status = DeletionStatus{
		Topic:     topic,
		State:     DeletionWaiting,
		Reasons:   reasons,
		BlockedBy: cluster.BlockedBy(topic),
		Why:       describeBlockers(blockers),
	}

	// During a reassignment, the controller itself may take dead brokers out of the replica lists.
	if t := cluster.View().Topic(topic); t != nil && t.Reassigning > 0 {
		d.awaitedBrokers = nil
	} else {
		d.awaitedBrokers = model.Distinct(slices.Concat(d.awaitedBrokers, downBrokersOf(blockers)))
	}
}

// unblockedStatus returns the status of a deletion that is still requested and has no known blocker.
func (d *Deletion) unblockedStatus(cluster *state.Cluster, now int64) DeletionStatus {
	status := DeletionStatus{Topic: d.status.Topic, State: DeletionQueued}
	switch {
	case d.presence == topicGone && cluster.IsStranded(status.Topic):
		status.State = DeletionRunning
		status.Why = "the topic's znodes were removed while its deletion was blocked; the request is still there"
	case d.presence == topicGone:
		status.State = DeletionRunning
		status.Why = "the topic is gone; its config and the request will be removed next"
	case d.presence == topicNeverSeen:
		status.Why = "there is no such topic"
	case d.started && now-d.lastChangeAt >= stallMillis:
		status.State = DeletionWaiting
		status.Inferred = true
		status.Why = "a broker has not deleted its replica for a long time; it may not be responding"
	case d.wasBlocked:
		status.State = DeletionRetrying
		status.Inferred = true
		status.Why = "nothing is blocking it any more"
	case d.started:
		status.State = DeletionRunning
		status.Why = "the replicas are offline; ZooKeeper does not show whether their logs are deleted yet"
	}
	return status
}

// finalStatus returns the status of a deletion whose request no longer exists.
func (d *Deletion) finalStatus(cluster *state.Cluster, now int64) DeletionStatus {
	status := DeletionStatus{Topic: d.status.Topic}
	switch {
	case d.presence == topicGone:
		status.State = DeletionDone
		status.Why = WhyDone(cluster, status.Topic)
	case d.presence == topicNeverSeen:
		status.State = DeletionRefused
		status.Why = "there is no such topic"
	case d.status.isBlocked() && d.status.Reasons[0] == model.DeleteTopicDisabled:
		_, setting := cluster.DeletionSwitch()
		status.State = DeletionRefused
		status.Why = "the controller's " + setting + " is false"
	case now-d.pendingSince < refusalMillis && !d.controllerRuledOut(cluster):
		status.State = DeletionDropped
		status.Inferred = true
		status.Why = WhyDropped
	default:
		status.State = DeletionWithdrawn
		status.Inferred = true
		status.Why = "somebody removed the request, and the topic is still there"
		if d.started {
			status.Why += "; some of its logs may already be deleted. " +
				"Before you start or stop a broker or move the controller, run: " +
				"kstate why topic " + model.QuoteTopic(status.Topic) + " --ask-brokers"
		}
	}
	return status
}

// controllerRuledOut reports whether someone other than the controller must have removed the
// deletion request. This is the case if there is no controller or if the controller is known to
// have deletion enabled.
func (d *Deletion) controllerRuledOut(cluster *state.Cluster) bool {
	seenDeleting := d.enabledEpoch != 0 && d.enabledEpoch == d.controllerEpoch
	if cluster.Controller().Status == model.ControllerAbsent || seenDeleting {
		return true
	}

	// A controller with deletion disabled removes every request. So deletion is enabled if this
	// controller has left an older request in place for long enough.
	controller, _ := cluster.Znode(model.ControllerPath)
	for topic := range cluster.View().TopicsToBeDeleted.All() {
		other, ok := cluster.Znode(model.DeleteTopicPath(topic))
		if !ok {
			continue
		}
		toleratedSince := max(other.Stat.Ctime, controller.Stat.Ctime)
		if d.requestedAt-toleratedSince >= refusalMillis {
			return true
		}
	}
	return false
}
