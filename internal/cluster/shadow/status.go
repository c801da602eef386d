package shadow

// Status describes whether a Shadow is able to follow the controller, and how accurately.
type Status struct {
	Following bool   // the shadow has caught up with the controller and reports its steps
	Why       string // the reason if it isn't following
	Epoch     int32  // the epoch of the controller that it follows

	// Diverged lists the partitions whose state Kafka would not have written, oldest first.
	Diverged []Divergence
}

// Common values of Status.Why.
const (
	whyReading      = "the cluster is being read"
	whyNoController = "no broker is the controller"
	whyCatchingUp   = "kstate is still catching up"
)

// status returns a summary of whether the tracker is following the controller.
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
	return status
}
