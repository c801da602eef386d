package admin

import (
	"context"
	"strings"
	"sync"
	"time"

	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
)

// A backgroundRun tracks a batch run that the dashboard started. The run has its own goroutine, so
// that the dashboard stays responsive and can poll or stop it.
type backgroundRun struct {
	stop    context.CancelCauseFunc // the cause is an *Abandonment or nil
	unclean bool                    // the run includes an unclean election

	over chan struct{} // closed when the run has ended
	err  error         // valid once over is closed

	mu   sync.Mutex
	last Progress // guarded by mu
}

// startBatches starts the plan's batches in the background. It returns as soon as the first step
// has been written, or the run has ended without one.
func (c *Operation) startBatches() (string, error) {
	a := c.admin
	ctx, stop := context.WithCancelCause(a.Ctx)
	b := &backgroundRun{stop: stop, unclean: c.plan.Leaders.LosesRecords(), over: make(chan struct{})}
	firstWrite := make(chan struct{})
	run := c.newRun(ctx, RunOptions{
		Timeout: a.dashboardStepTimeout(),
		Wrote:   func() { close(firstWrite) },
		Report:  b.setProgress,
	})
	b.last = Progress{State: "running", Text: awaitingControllerText, Batches: run.rollout.Progress()}
	c.background = b
	a.dashboard.lastRun.Store(b)

	go func() {
		defer stop(nil)
		defer close(b.over)
		_, b.err = run.run()
	}()
	select {
	case <-firstWrite:
	case <-b.over:
		if !run.wrote && b.err != nil {
			return "", b.err
		}
	}

	// The run has saved the previous replica order, so the dashboard can offer to restore it.
	if election := &c.plan.election; election.orderFile != nil {
		a.dashboard.savedOrder.Store(&command.SavedOrder{
			What:       election.previousOrder.What,
			File:       election.orderFile.Path,
			Partitions: election.previousOrder.Partitions,
			Earlier:    a.SavedOrder(),
		})
	}
	return "requested", nil
}

func (b *backgroundRun) setProgress(p Progress) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last = p
}

func (b *backgroundRun) lastProgress() Progress {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.last
}

func (b *backgroundRun) isOver() bool {
	select {
	case <-b.over:
		return true
	default:
		return false
	}
}

// poll implements Operation.Poll for a batch run.
func (b *backgroundRun) poll(now time.Time) (state string, line command.PlanLine, done bool) {
	done = b.isOver() // checked first, so that a finished run shows its final progress
	last := b.lastProgress()

	line = command.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: last.summary()}
	if done && b.err != nil {
		line.Level = model.Warn
		line.Text = b.err.Error()
		if last.GiveBack != nil {
			line.Text += ". To give the leadership back: " + strings.Join(last.GiveBack, "; ")
		}
	}
	return last.State, line, done
}

// Batches implements observe.Administrator.
func (a *Administrator) Batches() *command.BatchProgress {
	b := a.dashboard.lastRun.Load()
	if b == nil {
		return nil
	}

	_, line, done := b.poll(time.Now())
	p := *b.lastProgress().Batches
	p.Over = done
	if done {
		p.Result = line.Text
		p.Level = line.Level
	}
	return &p
}

// StopBatches implements observe.Administrator.
func (a *Administrator) StopBatches() bool {
	b := a.dashboard.lastRun.Load()
	if b == nil || b.isOver() {
		return false
	}
	b.stop(nil)
	return true
}

// SavedOrder implements observe.Administrator.
func (a *Administrator) SavedOrder() *command.SavedOrder { return a.dashboard.savedOrder.Load() }

// orderPeriod is how often the dashboard polls for a replica order saved by another kstate process.
const orderPeriod = 3 * time.Second

// FollowOrders keeps SavedOrder up to date, so that the dashboard can offer to restore the newest saved
// replica order. It polls in the background for files saved by any kstate process until a.Ctx is done.
func (a *Administrator) FollowOrders() {
	clusterID := a.Planner.newDraftAllowingKRaft("", "").plan.ClusterID // the draft serves only to read the ID
	newest := order.NewestVersion(clusterID)
	a.dashboard.savedOrder.Store(order.Newest(clusterID))
	go a.pollOrders(clusterID, newest)
}

// pollOrders updates SavedOrder whenever the cluster's newest order file is no longer the loaded one.
// That is also how the dashboard learns that a run has finished, whichever process started it.
func (a *Administrator) pollOrders(clusterID string, loaded order.Version) {
	tick := time.Tick(orderPeriod)
	for {
		select {
		case <-a.Ctx.Done():
			return
		case <-tick:
		}

		if newest := order.NewestVersion(clusterID); newest != loaded {
			loaded = newest
			a.dashboard.savedOrder.Store(order.Newest(clusterID))
		}
	}
}
