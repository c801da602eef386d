package shadow

import "kstate/model"

// Status describes whether a Shadow is able to follow the controller, and how accurately.
type Status struct {
	Following bool   // the shadow has caught up with the controller and reports its steps
	Why       string // the reason if it isn't following
	Epoch     int32  // the epoch of the controller that it follows

	// Diverged lists the partitions whose state Kafka would not have written, oldest first.
	Diverged []Divergence

	// Deleting counts the replicas of each topic that is being deleted, indexed by
	// model.ReplicaState.
	Deleting map[string][8]int
}

// Common values of Status.Why.
const (
	whyReading      = "the cluster is being read"
	whyNoController = "no broker is the controller"
	whyCatchingUp   = "kstate is still catching up"
)

// status returns a summary of whether the tracker is following the controller and how far its topic
// deletions have progressed.
func (tr *tracker) status() Status {
	status := Status{
		Following: tr.run.isRunning() && !tr.run.catchingUp,
		Epoch:     tr.epoch,
		Diverged:  tr.out.divergences(),
	}

	_, _, hasController := tr.controller()
	switch {
	case !tr.synced:
		status.Why = whyReading
	case tr.obstacle.exists():
		status.Why = tr.obstacle.reason
	case !tr.run.isRunning() && !hasController:
		status.Why = whyNoController
	case !status.Following:
		status.Why = whyCatchingUp
	}

	if status.Following {
		status.Deleting = deletionProgress(tr.run.engine.View())
	}
	return status
}

// deletionProgress returns the value of Status.Deleting for the controller state in view. It
// returns nil if no topic is being deleted.
func deletionProgress(view *model.View) map[string][8]int {
	var counts map[string][8]int
	for name := range view.TopicsToBeDeleted.All() {
		topic := view.Topic(name)
		if topic == nil {
			continue
		}
		if counts == nil {
			counts = map[string][8]int{}
		}
		counts[name] = topic.ReplicaCounts
	}
	return counts
}
