package observe

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file decides how a topic deletion has ended, once its request under /admin/delete_topics is
// gone. If the topic is gone too, the deletion is done. Otherwise state.VanishedRequest decides
// who may have removed the request.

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
	case d.vanishedRequest(cluster, now).MayBeRefusal():
		status.State = DeletionRequestVanished
		status.Inferred = true
		status.Why = WhyRequestVanished
	default:
		status.State = DeletionWithdrawn
		status.Inferred = true
		status.Why = "somebody removed the request, and the topic is still there"
		if d.started {
			status.Why += "; some of its logs may already be deleted. " +
				"Before you start or stop a broker or move the controller, run: " +
				"kstate why topic " + finding.QuoteTopic(status.Topic)
		}
	}
	return status
}

// vanishedRequest returns what is known about the deletion's request, which has just disappeared.
func (d *Deletion) vanishedRequest(cluster *state.Cluster, now int64) state.VanishedRequest {
	controller, exists := cluster.Znode(znode.ControllerPath)
	controller.Missing = !exists
	return state.VanishedRequest{
		CreatedAt:    d.requestedAt,
		PendingFor:   time.Duration(now-d.pendingSince) * time.Millisecond,
		Controller:   controller,
		SeenDeleting: d.deletionEnabledEpoch != 0 && d.deletionEnabledEpoch == d.controllerEpoch,
		Requests:     cluster.Children(znode.DeleteTopicsPath),
	}
}
