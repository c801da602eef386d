package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

const (
	// defaultStepTimeout is how long the controller may take for a step, unless the operator sets a timeout.
	defaultStepTimeout = time.Minute
	// stopGrace is how long the current batch may still take once the operator has asked to stop.
	stopGrace = 30 * time.Second
)

// A batchRun executes a plan's batches of replica reorders and elections, one after another. Between
// two batches, it pauses and checks that the cluster's health hasn't degraded. Each write or request
// within a batch is a step (see batches_step.go).
//
// If the operator stops the run, it tries to finish the current batch first, so that no partition
// is left with a new replica order but without its election.
type batchRun struct {
	batches *batches
	admin   *Administrator
	planner *Planner // a separate Planner, because the dashboard keeps planning concurrently
	plan    *Plan
	opt     RunOptions

	stopCtx context.Context // cancelled when the operator wants no more batches
	workCtx context.Context // cancelled when kstate stops waiting for the current batch

	// The progress so far.
	rollout         *leaders.Rollout                              // the current batch and each partition's result
	wrote           bool                                          // at least one step has been written or sent
	electionResults map[model.TopicPartition]model.ElectionResult // the controller's responses in this batch, if any
	results         batchRunResults

	health healthCheck
}

// These errors tell conclude why a run has ended early.
var (
	// errUnfinished means that kstate has given up waiting for a step.
	errUnfinished = errors.New("the controller has not finished")
	// errNotFollowed means that the last step is written, and kstate doesn't wait because the timeout is 0.
	errNotFollowed = errors.New("not followed")
	// errInterrupted means that the operator has stopped the run between two batches.
	errInterrupted = errors.New("interrupted")
)

// isPlainElection reports whether the plan only elects leaders, unlike a balance, a drain or a reorder.
func isPlainElection(plan *command.LeaderPlan) bool {
	const noGoal command.LeaderGoal = 0
	return plan.Command.Goal == noGoal && !leaders.Reorders(plan.Changes)
}

// newRun returns a run of the operation's batches. Cancelling stopCtx stops it after the current batch.
func (c *Operation) newRun(stopCtx context.Context, opt RunOptions) *batchRun {
	rollout := leaders.NewRollout(c.plan.What, c.plan.batches.list)
	rollout.OnlyElects = isPlainElection(c.plan.Leaders)

	shared := c.admin.Planner
	return &batchRun{
		batches: c.plan.batches,
		admin:   c.admin,
		planner: &Planner{Source: shared.Source, Name: shared.Name, Settings: shared.Settings, queried: shared.queried},
		plan:    c.plan,
		opt:     opt,
		stopCtx: stopCtx,
		rollout: rollout,
	}
}

// run executes the batches and returns the final report. The report is nil if the run failed before
// it wrote anything, or if it has succeeded so far but doesn't wait for its last step.
func (r *batchRun) run() (*Progress, error) {
	// Save the replica order first, so that the operator can restore it.
	if err := r.plan.saveOrder(); err != nil {
		return nil, err
	}

	// workCtx is cancelled a grace period after stopCtx.
	grace := r.gracePeriod()
	workCtx, cancelWork := context.WithCancel(context.WithoutCancel(r.stopCtx))
	defer cancelWork()
	unregister := context.AfterFunc(r.stopCtx, func() { time.AfterFunc(grace, cancelWork) })
	defer unregister()
	r.workCtx = workCtx

	runErr := r.runBatches()
	if runErr != nil && !r.wrote {
		return nil, runErr
	}
	report, err := r.conclude(runErr)
	r.opt.Report(*report)

	if leftRunning := report.Result == Open && err == nil; leftRunning {
		return nil, nil // the audit log gets no end, because kstate hasn't seen one
	}
	if r.wrote {
		err = errors.Join(err, r.admin.recordEnd(&r.plan.Plan, report.summary()))
	}
	return report, err
}

// gracePeriod returns how long the current batch may still take once the operator has asked to stop.
func (r *batchRun) gracePeriod() time.Duration {
	if len(r.batches.list) == 1 && !leaders.Reorders(r.batches.list[0]) {
		return 0 // nothing follows the first write of a single batch without reorders
	}
	return stopGrace
}

// runBatches runs the batches in order. The error says why it stopped early.
func (r *batchRun) runBatches() (err error) {
	if len(r.batches.list) > 1 {
		if r.health.baseline, err = r.readMonitoredPartitions(); err != nil {
			return err
		}
	}

	for {
		batch := r.rollout.Batch()
		if err := r.runCurrentBatch(); err != nil {
			return err
		}
		if wasLast := r.rollout.Batch() == nil; wasLast {
			return r.recordRemaining()
		}

		r.report("running", r.rollout.Text())
		if takeoverErr := findFailedLeaders(r.results.elections); takeoverErr != nil {
			return takeoverErr // a new leader has failed to take over, so don't give it more
		}

		select {
		case <-r.stopCtx.Done():
		case <-time.After(r.batches.pause):
		}
		if r.stopCtx.Err() != nil {
			return errInterrupted
		}
		if err := r.checkHealth(batch); err != nil {
			return err
		}
	}
}

// recordRemaining rereads the cluster after the last batch, and records in the rollout what is still
// left to do because the cluster has changed during the run.
func (r *batchRun) recordRemaining() error {
	if !r.opt.waitsForOutcome() {
		return nil
	}

	d := r.newStepDraft()
	view, remaining := r.batches.findRemaining(d)
	if d.err != nil {
		return d.failure()
	}
	r.rollout.Review(view)
	r.rollout.RecordLeftOver(r.plan.Leaders, remaining)
	return nil
}

// newStepDraft begins the plan of one step, and checks that no KRaft controller has taken over. The step
// has the number of the whole plan, so that the audit log links their records.
func (r *batchRun) newStepDraft() *draft {
	step := &Plan{effects: newEffects()}
	step.Plan = command.Plan{
		Number:    r.plan.Number,
		What:      r.plan.What,
		Source:    r.plan.Source,
		Context:   r.plan.Context,
		ClusterID: r.plan.ClusterID,
	}
	if !r.wrote {
		step.Expect = r.plan.Expect // the audit log gets it once, for all the steps
	}
	if len(r.batches.list) > 1 {
		finished := r.rollout.Progress().Batch
		step.What = fmt.Sprintf("%s (batch %d of %d)", r.plan.What, finished+1, len(r.batches.list))
	}

	// Sync with ZooKeeper's leader, so that the step's reads are current.
	d := &draft{planner: r.planner, plan: step, cachedReleases: &r.batches.releases}
	d.err = syncZooKeeper(context.WithoutCancel(r.workCtx), r.admin.Conn)
	d.checkController()
	return d
}

// failure returns the failed read or check that prevents a step, or nil.
func (d *draft) failure() error {
	if d.err != nil {
		return source.Unknown(d.err)
	}
	if why := d.plan.Refused(); why != "" {
		return errors.New(why)
	}
	return nil
}

// report sends a progress update to the caller of the run.
func (r *batchRun) report(state, text string) {
	r.opt.Report(Progress{
		State:             state,
		Text:              text,
		Batches:           r.rollout.Progress(),
		hasSeveralBatches: r.batches.hasSeveralRegularBatches(),
	})
}

// stepTimeout returns how long to wait for one step.
func (r *batchRun) stepTimeout() time.Duration { return cmp.Or(r.opt.Timeout, defaultStepTimeout) }
