package admin

import (
	"context"
	"sync"
	"time"

	"kstate/internal/ops/order"
	"kstate/model"
)

// backgroundRun tracks a batch run that the dashboard started on a separate goroutine.
type backgroundRun struct {
	stop    context.CancelCauseFunc
	unclean bool // the run includes an unclean election
	over    chan struct{}

	mu   sync.Mutex
	last Progress
	err  error // valid once over is closed
}

// startBatches returns when the first step is written, or has failed.
func (c *Operation) startBatches() (string, error) {
	ctx, stop := context.WithCancelCause(c.admin.Ctx)
	b, wrote := &backgroundRun{stop: stop, unclean: c.plan.Leaders.LosesRecords(), over: make(chan struct{})}, make(chan struct{})
	run := c.newRun(ctx, RunOptions{Timeout: c.admin.stepTimeout(), Wrote: func() { close(wrote) }, Tell: func(p Progress) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.last = p
	}})
	b.last = Progress{State: "running", Text: awaitsController, Batches: run.rollout.Progress()}
	c.background = b
	c.admin.lastRun.Store(b)
	go func() {
		defer stop(nil)
		defer close(b.over)
		_, b.err = run.run()
	}()
	select {
	case <-wrote:
	case <-b.over:
		if !run.wrote && b.err != nil {
			return "", b.err
		}
	}
	if f := c.plan.file; f != nil {
		c.admin.savedOrder.Store(&model.SavedOrder{What: c.plan.order.What, File: f.Path, Partitions: c.plan.order.Partitions, Earlier: c.admin.SavedOrder()})
	}
	return "requested", nil
}

func (b *backgroundRun) isOver() bool {
	select {
	case <-b.over:
		return true
	default:
		return false
	}
}

// poll is Operation.Poll.
func (b *backgroundRun) poll(now time.Time) (state string, l model.PlanLine, done bool) {
	done = b.isOver()
	b.mu.Lock()
	defer b.mu.Unlock()
	l = model.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: b.last.State + ": " + b.last.Text}
	if done && b.err != nil {
		l.Level, l.Text = model.Warn, b.err.Error()
	}
	return b.last.State, l, done
}

// Batches implements observe.Administrator.
func (a *Administrator) Batches() *model.BatchProgress {
	b := a.lastRun.Load()
	if b == nil {
		return nil
	}
	_, line, over := b.poll(time.Now())
	b.mu.Lock()
	defer b.mu.Unlock()
	p := *b.last.Batches
	if p.Over = over; over {
		p.Result, p.Level = line.Text, line.Level
	}
	return &p
}

// StopBatches implements observe.Administrator.
func (a *Administrator) StopBatches() bool {
	b := a.lastRun.Load()
	if b == nil || b.isOver() {
		return false
	}
	b.stop(nil)
	return true
}

// SavedOrder implements observe.Administrator.
func (a *Administrator) SavedOrder() *model.SavedOrder { return a.savedOrder.Load() }

// orderPeriod is how often the dashboard polls for a replica order saved by another kstate process.
const orderPeriod = 3 * time.Second

// FollowOrders keeps SavedOrder up to date, so that the dashboard can offer to restore the newest saved
// replica order. It polls in the background for files saved by any kstate process until a.Ctx is done.
func (a *Administrator) FollowOrders() {
	id := a.Planner.newDraftAllowingKRaft("", "").plan.ClusterID
	seen := order.NewestPath(id)
	a.savedOrder.Store(order.Newest(id))
	go func() {
		for tick := time.Tick(orderPeriod); ; {
			select {
			case <-a.Ctx.Done():
				return
			case <-tick:
			}
			if path := order.NewestPath(id); path != seen {
				seen = path
				a.savedOrder.Store(order.Newest(id))
			}
		}
	}()
}
