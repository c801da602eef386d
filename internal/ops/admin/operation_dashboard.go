package admin

import (
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// These methods implement observe.Operation. The dashboard shows the result of Plan, calls Write once
// the operator has confirmed, and then calls Poll with each new state of the cluster until the change
// is done.

// Plan returns the plan for the operator to confirm.
func (c *Operation) Plan() *command.Plan { return &c.plan.Plan }

// Write rechecks a confirmed plan and then executes it. It returns a message for the operator, such
// as "written" or "3 of 3 accepted".
func (c *Operation) Write() (string, error) {
	if err := c.recheck(); err != nil {
		return "", err
	}
	if c.plan.batches != nil {
		return c.startBatches()
	}

	text, err := c.send(c.admin.Ctx)
	if err != nil {
		return text, err
	}
	if end := c.rejected(); end != nil {
		return "", errors.New(end.Text)
	}

	// A cancellation takes effect at once, so there is no need to wait before removing the throttle.
	if c.plan.reassignment.onlyCancels && c.plan.throttle.cleansUp {
		if err := c.removeThrottle().Err; err != nil {
			text = fmt.Sprintf("%s, but the throttle could not be removed: %v", text, err)
		}
	}
	if c.follower != nil {
		c.admin.dashboard.unfinished.Store(c, nil)
	}
	return text, nil
}

// Poll reports the change's progress according to the znodes in s. The status is a word such as
// "running" or "done". Once the change has ended, Poll records that in the audit log.
func (c *Operation) Poll(s *state.Cluster, now time.Time) (status string, line command.PlanLine, done bool) {
	if c.background != nil { // Write has started batches, which track their own progress
		return c.background.poll(now)
	}
	if c.follower == nil { // there is nothing to wait for
		text := "the controller has responded"
		if c.wroteThrottle {
			text = "the brokers have been notified"
		}
		return "done", command.PlanLine{At: now.UnixMilli(), Text: text}, true
	}

	current := c.pollForDashboard(s, now)
	line = command.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: current.summary()}
	if current.Result == Open {
		return current.State, line, false
	}

	// The change has ended.
	if current.Result == Partly || current.Result == Refused {
		line.Level = model.Warn
	}
	c.admin.dashboard.unfinished.Delete(c)
	if err := c.admin.recordEnd(c.Plan(), line.Text); err != nil {
		line.Level = model.Error
		line.Text += "; " + err.Error()
	}
	return current.State, line, true
}

// pollForDashboard returns the progress that the znodes show, corrected for what they can't show:
// that the operator is withdrawing the request, or has paused kstate's own controller.
func (c *Operation) pollForDashboard(s *state.Cluster, now time.Time) Progress {
	isDeletion := c.plan.Erases
	if isDeletion {
		c.trackDeletionMarker(s)
	}
	if withdrawal := c.withdrawalProgress(); withdrawal != nil {
		return *withdrawal
	}

	observed := c.follower.Poll(s, now)
	if isDeletion {
		return c.correctDeletionProgress(observed)
	}
	return observed
}

// A topic's deletion is requested by creating its marker, /admin/delete_topics/<topic>. If the operator
// steps through the deletion in kstate's own controller, the marker is written only after a further
// confirmation. Until then the deletion is "unwritten", and the cluster's state has a placeholder for
// the marker.

// neverWritten is the final progress of a deletion that ended while it was still unwritten.
var neverWritten = Progress{State: "abandoned", Result: Refused, Text: "the request was never written"}

// trackDeletionMarker sets c.markerIsUnwritten according to the deletion's marker in s. If the marker is gone,
// c.markerIsUnwritten keeps its value.
func (c *Operation) trackDeletionMarker(s *state.Cluster) {
	for _, topic := range c.plan.Topics {
		if marker, exists := s.Znode(znode.DeleteTopicPath(topic)); exists {
			c.markerIsUnwritten = znode.IsUnwritten(marker.Path, marker.Stat.Version)
		}
	}
}

// withdrawalProgress returns the progress of the operator's attempt to withdraw the request from
// ZooKeeper. It returns nil if there is no such attempt, or if it has failed.
func (c *Operation) withdrawalProgress() *Progress {
	withdrawal := c.abandonment.Load().progress()
	if withdrawal == nil || !c.markerIsUnwritten {
		return withdrawal
	}

	// An unwritten deletion has nothing in ZooKeeper, so don't speak of withdrawing it.
	if withdrawal.Result == Open {
		return new(c.pausedDeletionProgress())
	}
	return new(neverWritten)
}

// correctDeletionProgress returns the progress to show for a deletion, given what the znodes show.
func (c *Operation) correctDeletionProgress(observed Progress) Progress {
	// A placeholder that has vanished looks like a marker that the controller or a client has deleted.
	if observed.Result == Refused && c.markerIsUnwritten {
		return neverWritten
	}

	// During a pause, the observed progress would blame the brokers for the delay.
	isPaused := c.admin.PausedOrSlowed.Load()
	if observed.Result == Open && isPaused {
		return c.pausedDeletionProgress()
	}

	if observed.Blocked {
		observed.Text = "the deletion queue shows what is blocking it"
	}
	return observed
}

// pausedDeletionProgress describes a deletion that is waiting for kstate's own controller to continue.
func (c *Operation) pausedDeletionProgress() Progress {
	if c.markerIsUnwritten {
		return Progress{State: "held", Text: "the request is not written yet"}
	}
	return Progress{State: "held", Text: "step or resume to go on"}
}
