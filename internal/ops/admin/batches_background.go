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
	stop            context.CancelCauseFunc // the cause is a *runAbandonedError, or nil for a plain stop
	electsUncleanly bool                    // the run includes an unclean election

	done chan struct{} // closed when the run has ended
	err  error         // valid once done is closed

	mu       sync.Mutex
	progress Progress // the latest update; guarded by mu
}

// startBatches starts the plan's batches in the background. It returns as soon as the first step
// has been written, or the run has ended without one.
func (op *Operation) startBatches() (message string, err error) {
	ctx, stop := context.WithCancelCause(op.admin.Ctx)
	bg := &backgroundRun{stop: stop, electsUncleanly: op.plan.Leaders.LosesRecords(), done: make(chan struct{})}
	firstWrite := make(chan struct{})
	run := op.newBatchRun(ctx, RunOptions{
		Timeout: op.admin.dashboardStepTimeout(),
		Wrote:   func() { close(firstWrite) },
		Report:  bg.setProgress,
	})
	bg.progress = Progress{State: runInProgress.state, Text: awaitingControllerText, Batches: run.rollout.Progress()}
	op.background = bg
	op.admin.dashboard.lastRun.Store(bg)

	go func() {
		defer stop(nil)
		defer close(bg.done)
		_, bg.err = run.run()
	}()

	select {
	case <-firstWrite:
	case <-bg.done:
		// An error after the first write is left for poll to report.
		if bg.err != nil && !isChannelClosed(firstWrite) {
			return "", bg.err
		}
	}

	op.admin.offerOrderSavedBy(op.plan)
	return "requested", nil
}

// dashboardStepTimeout returns how long the dashboard waits for one step of a batched change. It is long
// with an Engine, because the operator may have paused it.
func (a *Administrator) dashboardStepTimeout() time.Duration {
	if a.Engine != nil {
		return time.Hour
	}
	return defaultStepTimeout
}

func (bg *backgroundRun) setProgress(p Progress) {
	bg.mu.Lock()
	defer bg.mu.Unlock()
	bg.progress = p
}

func (bg *backgroundRun) lastProgress() Progress {
	bg.mu.Lock()
	defer bg.mu.Unlock()
	return bg.progress
}

func (bg *backgroundRun) isOver() bool { return isChannelClosed(bg.done) }

func isChannelClosed(ch <-chan struct{}) bool {
	select {
	case <-ch:
		return true
	default:
		return false
	}
}

// poll implements Operation.Poll for a batch run.
func (bg *backgroundRun) poll(now time.Time) (state string, line command.PlanLine, done bool) {
	done = bg.isOver() // checked first, so that a finished run shows its final progress
	last := bg.lastProgress()
	line = command.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: last.summary()}
	if done {
		line.Level, line.Text = bg.finalMessage()
	}
	return last.State, line, done
}

// finalMessage tells the operator how the run has ended. The run must be over.
func (bg *backgroundRun) finalMessage() (model.Level, string) {
	last := bg.lastProgress()
	switch {
	case bg.err == nil:
		return model.Info, last.summary()
	case len(last.GiveBackCommands) == 0:
		return model.Warn, bg.err.Error()
	default:
		commands := strings.Join(last.GiveBackCommands, "; ")
		return model.Warn, fmt.Sprintf("%v. To give the leadership back: %s", bg.err, commands)
	}
}

// Batches returns the progress of the dashboard's most recent batch run, or nil if there has been none.
func (a *Administrator) Batches() *command.BatchProgress {
	bg := a.dashboard.lastRun.Load()
	if bg == nil {
		return nil
	}

	done := bg.isOver()
	progress := *bg.lastProgress().Batches // a copy, because other callers share the original
	progress.Over = done
	if done {
		progress.Level, progress.Result = bg.finalMessage()
	}
	return &progress
}

// StopBatches tells the batch run in progress to stop after its current batch, and reports whether
// there is such a run. It doesn't wait for the run to end.
func (a *Administrator) StopBatches() bool {
	bg := a.dashboard.activeRun()
	if bg == nil {
		return false
	}
	bg.stop(nil)
	return true
}

// ElectsUncleanly reports whether a batch run is in progress and includes an unclean election.
func (a *Administrator) ElectsUncleanly() bool {
	bg := a.dashboard.activeRun()
	return bg != nil && bg.electsUncleanly
}
