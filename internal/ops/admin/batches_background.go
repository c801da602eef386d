package admin

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// A backgroundRun tracks a batchRun that the dashboard started. The run has its own goroutine, so
// that the dashboard stays responsive and can poll or stop it.
type backgroundRun struct {
	stop            context.CancelCauseFunc // the cause is an *Abandonment if the request is being withdrawn, else nil
	electsUncleanly bool                    // the run includes an unclean election

	done chan struct{} // closed when the run has ended
	err  error         // valid once done is closed

	mu       sync.Mutex
	progress Progress // the latest update; guarded by mu
}

// startBatches starts the plan's batches in the background. It returns as soon as the first step
// has been written, or the run has ended without one. The string is a message for the operator.
func (c *Operation) startBatches() (string, error) {
	ctx, stop := context.WithCancelCause(c.admin.Ctx)
	bg := &backgroundRun{stop: stop, electsUncleanly: c.plan.Leaders.LosesRecords(), done: make(chan struct{})}
	firstWrite := make(chan struct{})
	runner := c.newRun(ctx, RunOptions{
		Timeout: c.admin.dashboardStepTimeout(),
		Wrote:   func() { close(firstWrite) },
		Report:  bg.setProgress,
	})
	bg.progress = Progress{State: "running", Text: awaitingControllerText, Batches: runner.rollout.Progress()}
	c.background = bg
	c.admin.dashboard.lastRun.Store(bg)

	go func() {
		defer stop(nil)
		defer close(bg.done)
		_, bg.err = runner.run()
	}()

	select {
	case <-firstWrite:
	case <-bg.done:
		// An error after the first write is left for poll to report.
		if !runner.wrote && bg.err != nil {
			return "", bg.err
		}
	}

	c.admin.offerOrderSavedBy(c.plan)
	return "requested", nil
}

func (b *backgroundRun) setProgress(p Progress) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.progress = p
}

func (b *backgroundRun) lastProgress() Progress {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.progress
}

func (b *backgroundRun) isOver() bool {
	select {
	case <-b.done:
		return true
	default:
		return false
	}
}

// poll implements Operation.Poll for a batch run. The line shows the run's progress or, once it has
// failed, its error.
func (b *backgroundRun) poll(now time.Time) (state string, line command.PlanLine, done bool) {
	done = b.isOver() // checked first, so that a finished run shows its final progress
	last := b.lastProgress()
	if failed := done && b.err != nil; !failed {
		return last.State, command.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: last.summary()}, done
	}

	message := b.err.Error()
	if commands := last.GiveBackCommands; commands != nil {
		message = fmt.Sprintf("%s. To give the leadership back: %s", message, strings.Join(commands, "; "))
	}
	return last.State, command.PlanLine{At: now.UnixMilli(), Level: model.Warn, Text: message}, done
}

// Batches returns the progress of the dashboard's most recent batch run, or nil if there has been none.
func (a *Administrator) Batches() *command.BatchProgress {
	run := a.dashboard.lastRun.Load()
	if run == nil {
		return nil
	}

	_, line, done := run.poll(time.Now())
	progress := *run.lastProgress().Batches // a copy, because other callers share the original
	progress.Over = done
	if done {
		progress.Result = line.Text
		progress.Level = line.Level
	}
	return &progress
}

// StopBatches tells the batch run in progress to stop after its current batch, and reports whether
// there is such a run. It doesn't wait for the run to end.
func (a *Administrator) StopBatches() bool {
	run := a.dashboard.lastRun.Load()
	if run == nil || run.isOver() {
		return false
	}
	run.stop(nil)
	return true
}

// ElectsUncleanly reports whether a batch run is in progress and includes an unclean election.
func (a *Administrator) ElectsUncleanly() bool {
	run := a.dashboard.lastRun.Load()
	return run != nil && run.electsUncleanly && !run.isOver()
}
