package admin

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
)

// A topic's deletion is requested by creating its marker, /admin/delete_topics/<topic>. If the operator
// steps through the deletion in kstate's own controller, the marker is written only after a further
// confirmation. Until then the deletion is "unwritten", and the cluster's state has a placeholder for
// the marker.

// neverWritten is the final progress of a deletion that ended while it was still unwritten.
var neverWritten = Progress{State: "abandoned", Result: Refused, Text: "the request was never written"}

// pollDeletion returns the progress of a topic's deletion, corrected for what the znodes can't show: that the
// operator is withdrawing the request, or has paused kstate's own controller.
func (op *Operation) pollDeletion(s *state.Cluster, now time.Time) Progress {
	// Remember whether the marker is a placeholder, because that can't be seen once it is gone.
	for _, topic := range op.plan.Topics {
		if marker, exists := s.Znode(znode.DeleteTopicPath(topic)); exists {
			op.markerIsUnwritten = znode.IsUnwritten(marker.Path, marker.Stat.Version)
		}
	}

	if withdrawal := op.withdrawalProgress(); withdrawal != nil {
		return *withdrawal
	}
	return op.correctDeletionProgress(op.follower.Poll(s, now))
}

// withdrawalProgress returns the progress of the operator's attempt to withdraw the deletion from
// ZooKeeper. It returns nil if there is no such attempt, or if it has failed.
func (op *Operation) withdrawalProgress() *Progress {
	withdrawal := op.withdrawalAttempt.Load().progress()
	if withdrawal == nil || !op.markerIsUnwritten {
		return withdrawal
	}

	// An unwritten deletion has nothing in ZooKeeper, so don't speak of withdrawing it.
	if !withdrawal.hasResult() {
		return new(op.pausedDeletionProgress())
	}
	return new(neverWritten)
}

// correctDeletionProgress returns the progress to show for a deletion, given what the znodes show.
func (op *Operation) correctDeletionProgress(observed Progress) Progress {
	// A placeholder that has vanished looks like a marker that the controller or a client has deleted.
	if observed.Result == Refused && op.markerIsUnwritten {
		return neverWritten
	}

	// During a pause, the observed progress would blame the brokers for the delay.
	isPaused := op.admin.PausedOrSlowed.Load()
	if isPaused && !observed.hasResult() {
		return op.pausedDeletionProgress()
	}

	if observed.Blocked {
		observed.Text = "the deletion queue shows what is blocking it"
	}
	return observed
}

// pausedDeletionProgress describes a deletion that is waiting for kstate's own controller to continue.
func (op *Operation) pausedDeletionProgress() Progress {
	if op.markerIsUnwritten {
		return Progress{State: "held", Text: "the request is not written yet"}
	}
	return Progress{State: "held", Text: "step or resume to go on"}
}
