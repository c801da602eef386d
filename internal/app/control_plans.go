package app

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// In control mode, the operator changes the cluster in the same way as in admin mode: a command
// produces a plan, which is carried out once the operator confirms it. This file connects the
// planning to the dashboard, and control_engine.go connects it to kstate's own controller.

// followPeriod is how often control mode polls the progress of the changes it has made.
const followPeriod = 250 * time.Millisecond

// withPlans returns a Screen that shows the controller's session together with the operator's plans.
func (c *Control) withPlans(ctx context.Context, m *mirror) Screen {
	session := c.Session()
	commands := newCommandQueue(ctx)
	plans := observe.NewAdministration(c.admin, observe.AdminHost{
		CurrentCluster: m.currentCluster,
		Notice:         session.Notify,
		Changed:        session.Redraw,
		Remark:         func(r *model.Remarked) { session.Input(r) },
	})

	loop := &planLoop{control: c, session: session, mirror: m, plans: plans, out: make(chan frame.Frame, 1)}
	go loop.run(ctx, commands)
	return Screen{Frames: loop.out, Submit: commands.submit}
}

// A planLoop sits between the dashboard and the session. It adds the plans to each frame, and
// handles the commands that concern plans.
type planLoop struct {
	control *Control
	session *debugger.Session
	mirror  *mirror // must be locked while plans reads the cluster from it
	plans   *observe.Administration
	out     chan frame.Frame
}

func (l *planLoop) run(ctx context.Context, commands *commandQueue) {
	tick := time.NewTicker(followPeriod)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case f := <-l.session.Frames():
			l.forwardFrame(f)
		case s := <-commands.pending:
			l.handleCommand(s)
		case result := <-l.plans.Results():
			l.plans.HandleResult(result)
			l.control.setPlansUnderWay(l.plans.UnderWay())
		case <-tick.C:
			l.mirror.mu.Lock()
			l.plans.Follow()
			l.mirror.mu.Unlock()
			l.control.setPlansUnderWay(l.plans.UnderWay())
		}
	}
}

func (l *planLoop) forwardFrame(f frame.Frame) {
	// Waiting doesn't show whether the controller is paused, because it occurs both when the
	// operator takes a single step and when the controller runs freely.
	if f.Run != frame.Waiting {
		pausedOrSlowed := f.Run == frame.Paused || f.Pace > 0
		l.control.admin.PausedOrSlowed.Store(pausedOrSlowed)
	}

	l.plans.Attach(&f)
	f.ReachedBy = l.control.traffic.reachedBy()
	sendLatest(l.out, f)
}

func (l *planLoop) handleCommand(s command.Submission) {
	l.mirror.mu.Lock()
	handled := l.plans.Command(s)
	l.mirror.mu.Unlock()
	l.control.setPlansUnderWay(l.plans.UnderWay())

	_, isConsent := s.Command.(command.Consent)
	switch {
	case !handled:
		l.session.Submit(s)
	case isConsent:
		// The session needs it too, because it ends a pause once the plans that were confirmed during
		// that pause have finished.
		l.session.Submit(command.WithoutReply(s.Command))
	default:
		l.session.RecordCommand(s.Command)
	}
}

// setPlansUnderWay makes the numbers of the unfinished plans available to the session, and wakes it
// if they have changed.
func (c *Control) setPlansUnderWay(numbers []uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Equal(numbers, c.plansUnderWay) {
		c.plansUnderWay = numbers
		c.Session().Redraw()
	}
}

func (c *Control) isUnderWay(plan uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.plansUnderWay, plan)
}
