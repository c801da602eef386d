package admin

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// The rollback of a migration to KRaft is complete only once a broker is the controller again and every partition
// has a leader. This file makes a plan wait for that, which is called following it.

// followRollback makes the plan wait for a controller whose epoch is above the given one.
func (d *draft) followRollback(epoch int32) {
	d.plan.Follow = "the cluster until a broker is the controller and every partition has a leader"
	d.plan.WatchedSubtrees = []string{znode.TopicsPath}
	d.plan.followerFactory = func() Follower { return &rollbackFollower{epoch: epoch} }
}

// planNothingToRollBack completes a rollback plan that has nothing to write. An earlier rollback may not have taken
// effect yet, so the plan still waits if no broker is the controller. Once one is, the cluster looks like one that
// was never migrated, so partitions without a leader only get a warning.
func (d *draft) planNothingToRollBack() {
	d.surveyAll() // reads the cluster into d.lastSurvey
	follower := &rollbackFollower{epoch: anyEpoch}
	current := follower.Poll(d.lastSurvey.cluster, time.Time{})

	switch {
	case current.Result == Done:
		d.plan.Nothing = nothingToRollBack
	case current.Blocked: // some partitions have no leader
		d.plan.Nothing = nothingToRollBack
		d.warn("%s. See: kstate audit", current.Text)
	default: // no broker is the controller yet
		d.plan.Nothing = fmt.Sprintf("%s, but %s", nothingToRollBack, current.Text)
		d.followRollback(anyEpoch)
	}
}

// A rollbackFollower reports the progress of a rollback from successive states of the cluster.
type rollbackFollower struct {
	epoch int32 // the new controller's epoch must be higher
}

func (f *rollbackFollower) Poll(s *state.Cluster, _ time.Time) Progress {
	c := s.Controller()
	if c.Status != model.ControllerActive || c.Epoch <= f.epoch {
		return Progress{State: "running", Text: "no broker is the controller yet"}
	}

	total := s.View().PartitionCount()
	online := s.View().PartitionCounts[model.OnlinePartition]
	if online < total {
		status := fmt.Sprintf("broker %d is the controller, epoch %d; %d of %s have a live leader",
			c.ID, c.Epoch, online, text.Plural(total, "partition"))
		return Progress{State: "running", Blocked: true, Text: status}
	}

	status := fmt.Sprintf("broker %d is the controller, epoch %d; every partition has a leader", c.ID, c.Epoch)
	return Progress{State: "done", Result: Done, Text: status}
}
