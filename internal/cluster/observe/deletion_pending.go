package observe

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file decides the status of a topic deletion whose request under /admin/delete_topics still
// exists. The deletion is either blocked, for example by a dead broker or a reassignment, or it is
// somewhere on its way from queued to done.

// stallMillis is how long an unblocked deletion may show no progress before kstate suspects that a
// broker isn't responding.
const stallMillis = 15_000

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
		d.status.Why = "the replica lists no longer have " + model.NameBrokers(d.awaitedBrokers) +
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
		Why:       describeBlockers(cluster.View(), blockers),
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
