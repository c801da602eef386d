package observe

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file decides how a topic deletion has ended, once its request under /admin/delete_topics is
// gone. If the topic is gone too, the deletion is done. Otherwise ZooKeeper does not show who removed
// the request, so the timing decides: a controller with deletion disabled removes it at once.

// refusalMillis is the time allowed for a controller with delete.topic.enable=false to remove a
// request. A request that lasted longer was removed by somebody else.
const refusalMillis = 5_000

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
	case now-d.pendingSince < refusalMillis && !d.removedByOtherClient(cluster):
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
				"kstate why topic " + model.QuoteTopic(status.Topic)
		}
	}
	return status
}

// removedByOtherClient reports whether someone other than the controller must have removed the
// deletion request. This is the case if there is no controller or if the controller is known to
// have deletion enabled.
func (d *Deletion) removedByOtherClient(cluster *state.Cluster) bool {
	seenDeleting := d.deletionEnabledEpoch != 0 && d.deletionEnabledEpoch == d.controllerEpoch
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
