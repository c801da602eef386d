package admin

import (
	"context"
	"errors"
	"slices"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

// stopGrace is how long the current batch may still take once the operator has asked to stop.
const stopGrace = 30 * time.Second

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
	workCtx context.Context // cancelled a grace period later, to give up on the current batch; set by run

	// The progress so far.
	rollout           *leaders.Rollout                              // the current batch and each partition's result
	wrote             bool                                          // at least one step has been written or sent
	electionResponses map[model.TopicPartition]model.ElectionResult // the controller's responses in this batch, if any
	results           batchRunResults

	health healthCheck
}

// errInterrupted means that the operator has stopped the run between two batches.
var errInterrupted = errors.New("interrupted")

// newBatchRun returns a run of the operation's batches. Cancelling stopCtx stops it after the current batch.
func (op *Operation) newBatchRun(stopCtx context.Context, opt RunOptions) *batchRun {
	rollout := leaders.NewRollout(op.plan.What, op.plan.batches.list)
	rollout.OnlyElects = isPlainElection(op.plan.Leaders)

	shared := op.admin.Planner
	planner := &Planner{
		Znodes:         shared.Znodes,
		ClusterName:    shared.ClusterName,
		Settings:       shared.Settings,
		queriedCluster: shared.queriedCluster,
	}
	return &batchRun{
		batches: op.plan.batches,
		admin:   op.admin,
		planner: planner,
		plan:    op.plan,
		opt:     opt,
		stopCtx: stopCtx,
		rollout: rollout,
	}
}

// isPlainElection reports whether the plan only elects leaders, unlike a balance, a drain or a reorder.
func isPlainElection(plan *command.LeaderPlan) bool {
	hasGoal := plan.Command.Goal != 0
	return !hasGoal && !leaders.Reorders(plan.Changes)
}

// run executes the batches and returns the final report. The report is nil if the run failed before
// it wrote anything, or if it has succeeded so far but doesn't wait for its last step.
func (r *batchRun) run() (*Progress, error) {
	// Save the replica order first, so that the operator can restore it.
	if err := r.plan.saveOrder(); err != nil {
		return nil, err
	}

	workCtx, release := withGracePeriod(r.stopCtx, r.gracePeriod())
	defer release()
	r.workCtx = workCtx

	err := r.runBatches()
	if err != nil && !r.wrote {
		return nil, err
	}

	// The canaries come first, so the batches aren't in partition order.
	slices.SortFunc(r.results.elections, func(a, b ElectionOutcome) int { return a.Compare(b.TopicPartition) })
	return r.conclude(r.ending(err))
}

// conclude publishes the run's ending to the order file, the caller and the audit log. It returns the results of run.
func (r *batchRun) conclude(ending runEnding) (*Progress, error) {
	err := ending.err
	if file := r.plan.election.orderFile; file != nil && ending.status == runDone {
		err = file.Finish()
	}

	report := r.finalReport(ending)
	r.opt.Report(*report)
	if ending.status == runNotAwaited {
		return nil, nil // the audit log gets no end, because kstate hasn't seen one
	}

	if r.wrote { // otherwise the audit log has no record of this run
		err = errors.Join(err, r.admin.recordEnd(&r.plan.Plan, report.summary()))
	}
	return report, err
}

// withGracePeriod returns a context that is cancelled a grace period after parent, or as soon as release is called.
func withGracePeriod(parent context.Context, grace time.Duration) (ctx context.Context, release func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	unregister := context.AfterFunc(parent, func() { time.AfterFunc(grace, cancel) })
	return ctx, func() {
		unregister()
		cancel()
	}
}

// gracePeriod returns stopGrace, or 0 if the run has nothing to finish after a stop.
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

	for i, batch := range r.batches.list {
		if i > 0 {
			if err := r.pauseAfter(r.batches.list[i-1]); err != nil {
				return err
			}
		}

		after, err := r.runBatch(batch)
		if err != nil {
			return err
		}
		r.recordOutcomes(after, batch)
		r.rollout.EndBatch(after)
	}
	return r.recordRemaining()
}

// pauseAfter waits between two batches. It returns an error if the run must not go on with the next one.
func (r *batchRun) pauseAfter(finished []command.LeaderChange) error {
	r.reportRunning(r.rollout.Text())
	if failed := findFailedLeaders(r.results.elections); failed != nil {
		return failed // a new leader has failed to take over, so don't give it more
	}

	select {
	case <-r.stopCtx.Done():
	case <-time.After(r.batches.pause):
	}
	if r.stopCtx.Err() != nil {
		return errInterrupted
	}
	return r.checkHealth(finished)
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

// reportRunning sends a progress update to the caller of the run.
func (r *batchRun) reportRunning(text string) {
	r.opt.Report(Progress{
		State:             runInProgress.state,
		Text:              text,
		Batches:           r.rollout.Progress(),
		hasSeveralBatches: r.batches.hasSeveralRegularBatches(),
	})
}
