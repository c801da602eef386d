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
)

const (
	// batchTimeout is how long the controller may take for a step, unless the operator says so.
	batchTimeout = time.Minute
	// stopGrace is how long the batch under way may still take once the operator has asked to stop.
	stopGrace = 30 * time.Second
	// A cluster of up to smallCluster partitions is read whole after each batch. A larger one is read whole only so
	// often that this takes one part in fullReadShare of the time.
	smallCluster  = 5000
	fullReadShare = 10
)

// A batchRun executes a plan's batches.
type batchRun struct {
	*batches
	admin   *Administrator
	planner *Planner // a separate Planner, because the dashboard keeps planning concurrently
	plan    *Plan
	opt     RunOptions
	rollout *leaders.Rollout

	stopCtx context.Context // cancelled when the operator wants no more batches
	workCtx context.Context // cancelled when kstate stops waiting for the current batch

	wrote           bool
	electionResults map[model.TopicPartition]model.ElectionResult // the controller's responses for the current batch, if any
	end             Progress
	before          *model.View // the whole cluster before the first batch
	nextFullRead    time.Time   // when to read the whole cluster again
}

// errUnfinished is a step that the controller has not finished in time.
var errUnfinished = errors.New("the controller has not finished")

// errNotFollowed ends a run whose last step is not to be waited for.
var errNotFollowed = errors.New("not followed")

// errInterrupted ends a run between two batches.
var errInterrupted = errors.New("interrupted")

func (c *Operation) newRun(stop context.Context, opt RunOptions) *batchRun {
	p := c.admin.Planner
	rollout := leaders.NewRollout(c.plan.What, c.plan.batches.list)
	rollout.OnlyElects = c.plan.Leaders == nil
	return &batchRun{batches: c.plan.batches, admin: c.admin, plan: c.plan, opt: opt, stopCtx: stop, rollout: rollout,
		planner: &Planner{Source: p.Source, Name: p.Name, Settings: p.Settings, queried: p.queried}}
}

// run returns what Operation.Run does.
func (r *batchRun) run() (*Progress, error) {
	if err := r.plan.saveFile(); err != nil {
		return nil, err
	}
	work, giveUp := context.WithCancel(context.WithoutCancel(r.stopCtx))
	defer giveUp()
	grace := stopGrace
	if len(r.list) == 1 && !leaders.Reorders(r.list[0]) { // nothing follows the first write
		grace = 0
	}
	defer context.AfterFunc(r.stopCtx, func() { time.AfterFunc(grace, giveUp) })()
	r.workCtx = work
	err := r.runAll()
	if err != nil && !r.wrote {
		return nil, err
	}
	err = r.conclude(err)
	r.opt.Tell(r.end)
	if r.end.Result == Open && err == nil { // not followed, so there is no end
		return nil, nil
	}
	if r.wrote {
		err = errors.Join(err, r.admin.Audit.End(&r.plan.Plan, r.admin.Conn.State().SessionID, r.end.State+": "+r.end.Text))
	}
	return &r.end, err
}

// runAll returns why it has not come to the end.
func (r *batchRun) runAll() (err error) {
	if len(r.list) > 1 {
		if r.before, err = r.readAll(); err != nil {
			return err
		}
	}
	for {
		done := r.rollout.Batch()
		if err := r.runBatch(); err != nil {
			return err
		}
		if r.rollout.Batch() == nil {
			return r.checkGoal()
		}
		r.report("running", r.rollout.Text())
		if bad := badLeadersText(r.end.Leads); bad != "" {
			return errors.New(bad)
		}
		select {
		case <-r.stopCtx.Done():
		case <-time.After(r.pause):
		}
		if r.stopCtx.Err() != nil {
			return errInterrupted
		}
		if err := r.checkNotWorse(done); err != nil {
			return err
		}
	}
}

// checkGoal finds what is left to do after the last batch.
func (r *batchRun) checkGoal() error {
	if r.opt.Timeout == 0 {
		return nil
	}
	d := r.newStep()
	now, left := r.remaining(d)
	if d.err != nil {
		return d.failure()
	}
	r.rollout.Review(now)
	r.rollout.RecordLeftOver(r.plan.Leaders, left)
	return nil
}

func (r *batchRun) report(state, text string) {
	r.opt.Tell(Progress{State: state, Text: text, Batches: r.rollout.Progress()})
}

// conclude fills in the end, and returns its error. err is that of runAll.
func (r *batchRun) conclude(err error) error {
	end := &r.end
	end.State, end.Result, end.Text, end.Batches = "partly", Partly, r.rollout.Text(), r.rollout.Progress()
	end.Missed, end.Pending, end.Batches.Over = r.rollout.Misses(), r.rollout.Pending(), true
	_, unknown := errors.AsType[*source.UnknownError](err)
	abandonment, isAbandoning := errors.AsType[*Abandonment](context.Cause(r.stopCtx))
	switch {
	case isAbandoning && !abandonment.await():
		end.Text = fmt.Sprintf("%v; %s", abandonment, end.Text)
		return source.Unknown(errors.New(end.Text))
	case isAbandoning:
		end.State, end.Result, end.Text = "abandoned", Refused, r.rollout.Abandoned()
		return errors.New(end.Text)
	case errors.Is(err, errNotFollowed):
		if end.Text += "; the rest is " + notFollowed; r.rollout.Progress().Batch == 0 {
			end.Text = notFollowed
		}
	case errors.Is(err, errUnfinished):
		end.State, end.Result, end.Text = "running", Open, fmt.Sprintf("%v; %s", err, end.Text)
		if r.stopCtx.Err() != nil {
			return source.Unknown(fmt.Errorf("written, but kstate was stopped before it finished: %s", end.Text))
		}
		return source.Unknown(fmt.Errorf("written, but not finished within %v: %s", r.timeout(), end.Text))
	case errors.Is(err, errInterrupted):
		end.State, end.Text = "stopped", r.rollout.Interrupted()
		return errors.New(end.Text)
	case unknown:
		end.State, end.Result, end.Text = "stopped", Open, r.rollout.Stopped(err.Error())
		return source.Unknown(errors.New(end.Text))
	case err != nil:
		end.State, end.Text = "stopped", r.rollout.Stopped(err.Error())
		return errors.New(end.Text)
	}
	followed, left, badLeaders := err == nil, leaders.Shortfall(r.plan.Leaders), badLeadersText(end.Leads)
	if left != "" {
		end.Text += "; " + left
	}
	if badLeaders != "" {
		end.Text = badLeaders + "; " + end.Text
	}
	switch whole := len(end.Missed) == 0 && left == ""; {
	case whole && !followed:
		end.State, end.Result = "requested", Open
		return nil
	case whole:
		end.State, end.Result = "done", Done
		return r.finishFile()
	case followed && r.rollout.Done() == 0 && badLeaders == "":
		end.State = "refused"
	}
	return errors.New(end.Text)
}

func (r *batchRun) finishFile() error {
	if r.plan.file == nil {
		return nil
	}
	return r.plan.file.Finish()
}

func (r *batchRun) timeout() time.Duration { return cmp.Or(r.opt.Timeout, batchTimeout) }

// newStep begins a step, on current data. It is recorded under the number of its plan.
func (r *batchRun) newStep() *draft {
	p := &r.plan.Plan
	d := &draft{planner: r.planner, cachedRelease: &r.release, plan: &Plan{effects: newEffects(), Plan: model.Plan{Number: p.Number, What: p.What, Source: p.Source, ClusterID: p.ClusterID, Context: p.Context}}}
	if len(r.list) > 1 {
		d.plan.What += fmt.Sprintf(" (batch %d of %d)", r.rollout.Progress().Batch+1, len(r.list))
	}
	d.err = catchUp(context.WithoutCancel(r.workCtx), r.admin.Conn)
	d.checkController()
	return d
}

// failure is why a step can't be taken; nil if it can.
func (d *draft) failure() error {
	if d.err != nil {
		return source.Unknown(d.err)
	}
	if why := d.plan.Refused(); why != "" {
		return errors.New(why)
	}
	return nil
}

func (r *batchRun) readAll() (*model.View, error) {
	began, d := time.Now(), r.newStep()
	v := d.survey(nil, nil).View
	if v.PartitionCount() > smallCluster {
		r.nextFullRead = time.Now().Add((fullReadShare - 1) * time.Since(began))
	}
	return v, d.failure()
}

// checkNotWorse says what has got worse since the run began. It always sees the brokers, the controller and the last batch.
func (r *batchRun) checkNotWorse(last []model.LeaderChange) (err error) {
	var now *model.View
	if time.Now().Before(r.nextFullRead) {
		d := r.newStep()
		now, err = d.surveyOf(partitionsOf(last)).View, d.failure()
	} else {
		now, err = r.readAll()
	}
	if err != nil {
		return err
	}
	if why := leaders.Worse(r.before, now, leaders.Drained(r.before, r.plan.Leaders.Command)...); why != "" {
		return errors.New(why)
	}
	return nil
}
