package admin

import (
	"errors"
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

// Write rechecks a confirmed plan and then executes it. It returns a message for the operator.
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

	if c.plan.throttle.cleansUp && c.plan.reassignment.onlyCancels {
		if cleanUp := c.removeThrottle(); cleanUp.Err != nil {
			text += ", but the throttle could not be removed: " + cleanUp.Err.Error()
		}
	}
	if c.follower != nil {
		c.admin.dashboard.unfinished.Store(c, nil)
	}
	return text, nil
}

// Poll reports the change's progress according to the znodes in s. Once the change has ended, it
// records that in the audit log.
func (c *Operation) Poll(s *state.Cluster, now time.Time) (state string, line command.PlanLine, done bool) {
	if c.background != nil {
		return c.background.poll(now)
	}
	if c.follower == nil && c.wroteThrottle {
		return "done", command.PlanLine{At: now.UnixMilli(), Text: "the brokers have been notified"}, true
	}
	if c.follower == nil {
		return "done", command.PlanLine{At: now.UnixMilli(), Text: "the controller has responded"}, true
	}

	current := c.pollForDashboard(s, now)
	line = command.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: current.summary()}
	if current.Result == Open {
		return current.State, line, false
	}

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

// neverWritten is the end of a stepped deletion whose marker did not reach ZooKeeper.
var neverWritten = Progress{State: "abandoned", Result: Refused, Text: "the request was never written"}

// pollForDashboard polls the follower, and corrects its result where the dashboard knows more than
// the znodes show.
func (c *Operation) pollForDashboard(s *state.Cluster, now time.Time) Progress {
	c.noteMarker(s)
	if withdrawal := c.withdrawalProgress(); withdrawal != nil {
		return *withdrawal
	}

	current := c.follower.Poll(s, now)
	if isDeletion := c.plan.Erases; !isDeletion {
		return current
	}

	// The follower takes a stand-in that has vanished for a request that the controller or a client has removed.
	if current.Result == Refused && c.isUnwritten {
		return neverWritten
	}

	// A deletion's follower would blame the brokers for the time that passes during a pause.
	isPaused := c.admin.Held.Load()
	if current.Result == Open && isPaused {
		return c.heldProgress()
	}
	if current.Blocked {
		current.Text = "the deletion queue shows what is blocking it"
	}
	return current
}

// noteMarker records whether a deletion's marker is only a stand-in. Once the marker is gone, the last answer holds.
func (c *Operation) noteMarker(s *state.Cluster) {
	if isDeletion := c.plan.Erases; !isDeletion {
		return
	}

	for _, topic := range c.plan.Topics {
		if marker, exists := s.Znode(znode.DeleteTopicPath(topic)); exists {
			c.isUnwritten = znode.IsUnwritten(marker.Path, marker.Stat.Version)
		}
	}
}

// withdrawalProgress is Abandonment.progress, except that a request that was never written has nothing to withdraw.
func (c *Operation) withdrawalProgress() *Progress {
	withdrawal := c.abandonment.Load().progress()
	if withdrawal == nil || !c.isUnwritten {
		return withdrawal
	}

	if withdrawal.Result == Open {
		return new(c.heldProgress())
	}
	return new(neverWritten)
}

// heldProgress describes a deletion that is waiting for kstate's own controller to continue.
func (c *Operation) heldProgress() Progress {
	text := "step or resume to go on"
	if c.isUnwritten {
		text = "the request is not written yet"
	}
	return Progress{State: "held", Text: text}
}
