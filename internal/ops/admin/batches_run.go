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
	// batchTimeout is how long the controller may take for a step, unless the operator sets a timeout.
	batchTimeout = time.Minute
	// stopGrace is how long the current batch may still take once the operator has asked to stop.
	stopGrace = 30 * time.Second

	// A cluster of up to smallCluster partitions is read in full after each batch. In a larger one,
	// full reads are spaced out so that they take only 1/fullReadShare of the time.
	smallCluster  = 5000
	fullReadShare = 10
)

// A batchRun executes a plan's batches, one after another. Between two batches, it pauses and checks
// that the cluster's health hasn't degraded. The steps within a batch are in batches_step.go,
// and the final report is in batches_report.go.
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
	rollout         *leaders.Rollout                              // tracks the current batch and each partition's result
	wrote           bool                                          // at least one step has been written or sent
	electionResults map[model.TopicPartition]model.ElectionResult // the controller's responses for the current batch, if any
	unproven        []int32                                       // the new leaders whose proof was inconclusive
	final           Progress                                      // the report at the end of the run

	health healthCheck
}

// healthCheck holds the state of the check that runs between two batches.
type healthCheck struct {
	baseline     *model.View // the result of readWatched before the first batch
	nextFullRead time.Time   // when to read the whole cluster again
}

// These errors tell conclude why a run has ended early.
var (
	errUnfinished  = errors.New("the controller has not finished") // kstate has stopped waiting for a step
	errNotFollowed = errors.New("not followed")                    // the last step is written, and the timeout is 0
	errInterrupted = errors.New("interrupted")                     // the operator has stopped the run between two batches
)

func (c *Operation) newRun(stopCtx context.Context, opt RunOptions) *batchRun {
	rollout := leaders.NewRollout(c.plan.What, c.plan.batches.list)
	rollout.OnlyElects = c.plan.Leaders == nil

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

// run executes the batches. Its results are those of Operation.Run.
func (r *batchRun) run() (*Progress, error) {
	if err := r.plan.saveOrder(); err != nil {
		return nil, err
	}

	// workCtx ends a grace period after stopCtx. A single batch without reorders needs no grace,
	// because nothing follows its first write.
	grace := stopGrace
	if len(r.batches.list) == 1 && !leaders.Reorders(r.batches.list[0]) {
		grace = 0
	}
	workCtx, giveUp := context.WithCancel(context.WithoutCancel(r.stopCtx))
	defer giveUp()
	unregister := context.AfterFunc(r.stopCtx, func() { time.AfterFunc(grace, giveUp) })
	defer unregister()
	r.workCtx = workCtx

	runErr := r.runBatches()
	if runErr != nil && !r.wrote {
		return nil, runErr
	}
	err := r.conclude(runErr)
	r.opt.Report(r.final)

	if r.final.Result == Open && err == nil {
		return nil, nil // the run wasn't followed, so there is no end to record
	}
	if r.wrote {
		err = errors.Join(err, r.admin.recordEnd(&r.plan.Plan, r.final.summary()))
	}
	return &r.final, err
}

// runBatches runs the batches in order. The error says why it stopped early.
func (r *batchRun) runBatches() (err error) {
	if len(r.batches.list) > 1 {
		if r.health.baseline, err = r.readWatched(); err != nil {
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
		if unserved := unservedIn(r.final.Leads); unserved != nil {
			return unserved
		}

		select {
		case <-r.stopCtx.Done():
		case <-time.After(r.batches.pause):
		}
		if r.stopCtx.Err() != nil {
			return errInterrupted
		}
		if err := r.checkNotWorse(batch); err != nil {
			return err
		}
	}
}

// recordRemaining rereads the cluster after the last batch, and records in the rollout what is still
// left to do.
func (r *batchRun) recordRemaining() error {
	if !r.opt.waitsForOutcome() {
		return nil
	}

	d := r.newStep()
	v, remaining := r.batches.findRemaining(d)
	if d.err != nil {
		return d.failure()
	}
	r.rollout.Review(v)
	r.rollout.RecordLeftOver(r.plan.Leaders, remaining)
	return nil
}

// checkNotWorse returns an error that says what has degraded since the run began, if anything has.
// Between two full reads, it sees only the brokers, the controller and the last batch.
func (r *batchRun) checkNotWorse(lastBatch []command.LeaderChange) (err error) {
	var current *model.View
	if time.Now().Before(r.health.nextFullRead) {
		d := r.newStep()
		current = d.surveyPartitions(partitionsOfChanges(lastBatch)).View
		err = d.failure()
	} else {
		current, err = r.readWatched()
	}
	if err != nil {
		return err
	}

	drained := leaders.Drained(r.health.baseline, r.plan.Leaders.Command)
	if why := leaders.Worse(r.health.baseline, current, drained...); why != "" {
		return errors.New(why)
	}
	return nil
}

// readWatched reads the partitions whose health the run watches. A large change watches the whole cluster, and
// schedules the next full read if that is large too. Any other watches only its own partitions.
func (r *batchRun) readWatched() (*model.View, error) {
	began := time.Now()
	d := r.newStep()
	if !r.batches.isLarge() {
		own := partitionsOfChanges(r.plan.Leaders.Changes)
		return d.surveyPartitions(own).View, d.failure()
	}

	v := d.surveyAll().View
	if v.PartitionCount() > smallCluster {
		readTime := time.Since(began)
		r.health.nextFullRead = time.Now().Add((fullReadShare - 1) * readTime)
	}
	return v, d.failure()
}

// newStep begins the draft of a step, based on current data. The step has the number of the whole
// plan, so that the audit log links their records.
func (r *batchRun) newStep() *draft {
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
		step.What += fmt.Sprintf(" (batch %d of %d)", r.rollout.Progress().Batch+1, len(r.batches.list))
	}

	d := &draft{planner: r.planner, plan: step, cachedReleases: &r.batches.releases}
	d.err = catchUp(context.WithoutCancel(r.workCtx), r.admin.Conn)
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

func (r *batchRun) report(state, text string) {
	r.opt.Report(Progress{State: state, Text: text, Batches: r.rollout.Progress(), isLarge: r.batches.isLarge()})
}

// stepTimeout returns how long to wait for one step.
func (r *batchRun) stepTimeout() time.Duration { return cmp.Or(r.opt.Timeout, batchTimeout) }
