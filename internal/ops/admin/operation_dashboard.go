package admin

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These methods implement observe.Operation. The dashboard shows the result of Plan, calls Write once
// the operator has confirmed, and then calls Poll with each new state of the cluster until the change
// is done.

// Plan returns the plan for the operator to confirm.
func (c *Operation) Plan() *model.Plan { return &c.plan.Plan }

// Write rechecks a confirmed plan and then executes it. It returns a message for the operator.
func (c *Operation) Write() (string, error) {
	if err := c.recheck(); err != nil {
		return "", err
	}
	if c.plan.batches != nil {
		return c.startBatches()
	}

	text, err := c.send(c.admin.Ctx)
	if err == nil && c.follower != nil {
		c.admin.dashboard.unfinished.Store(c, nil)
	}
	return text, err
}

// Poll reports the change's progress according to the znodes in s. Once the change has ended, it
// records that in the audit log.
func (c *Operation) Poll(s *state.Cluster, now time.Time) (state string, line model.PlanLine, done bool) {
	if c.background != nil {
		return c.background.poll(now)
	}
	if c.follower == nil {
		return "done", model.PlanLine{At: now.UnixMilli(), Text: "the controller has responded"}, true
	}

	current := c.pollForDashboard(s, now)
	line = model.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: current.summary()}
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

// pollForDashboard polls the follower, and corrects its result where the dashboard knows more than
// the znodes show.
func (c *Operation) pollForDashboard(s *state.Cluster, now time.Time) Progress {
	if withdrawal := c.abandonment.Load().progress(); withdrawal != nil {
		return *withdrawal
	}

	current := c.follower.Poll(s, now)
	if isDeletion := c.plan.Erases; !isDeletion {
		return current
	}

	// A deletion's follower would blame the brokers for the time that passes during a pause.
	isPaused := c.admin.Held.Load()
	if current.Result == Open && isPaused {
		text := "the controller is paused or in slow motion"
		marker, _ := s.Znode(model.DeleteTopicPath(c.plan.Topics[0]))
		if model.IsUnwritten(marker.Path, marker.Stat.Version) {
			text += ", and the request is not written yet"
		}
		return Progress{State: "held", Text: text}
	}
	if current.Blocked {
		current.Text = "the deletion queue shows what is blocking it"
	}
	return current
}
