package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

const (
	// pollPeriod is how often kstate checks whether the controller has finished a step.
	pollPeriod = 20 * time.Millisecond
	// reorderTries is how often a reorder is made anew because one of its topics has just changed.
	reorderTries = 3
	// changedSincePlan is the error of a partition that was left out of its batch.
	changedSincePlan = "CHANGED_SINCE_PLAN"
)

// A batchState holds the latest state of the current batch's partitions and a draft plan for its next step.
type batchState struct {
	*draft
	leaders.Cluster
}

func (r *batchRun) readState() (batchState, error) {
	d := r.newStep()
	c := d.surveyOf(partitionsOf(r.rollout.Batch()))
	return batchState{d, c}, d.failure()
}

// runBatch reorders, elects, and notes what has come of it.
func (r *batchRun) runBatch() error {
	r.electionResults = map[model.TopicPartition]model.ElectionResult{}
	if err := r.checkTargets(true); err != nil {
		return err
	}
	now, err := r.reorder()
	if batch := r.rollout.Batch(); err == nil && leaders.Reorders(batch) && leaders.Elects(batch) { // the reorder has taken a while
		err = r.checkTargets(false)
	}
	for i := 0; err == nil && i < len(leaders.Elections); i++ {
		now, err = r.elect(now, leaders.Elections[i])
	}
	if err != nil {
		return err
	}
	var leads []ElectionOutcome
	timeout := leadTimeout
	for _, c := range r.rollout.Batch() {
		if c.Election != 0 {
			leads = append(leads, r.outcomeOf(now.View, &c))
		}
		if c.Reorders() {
			timeout += reorderDelay
		}
	}
	r.admin.verifyLeaders(r.workCtx, r.planner.brokerResponses(), leads, timeout)
	for i := range leads {
		if o := &leads[i]; o.Error == notServing || o.Error == notAnswering {
			r.rollout.Drop(o.TopicPartition, o.Why)
		}
	}
	r.end.Leads = append(r.end.Leads, leads...)
	r.rollout.EndBatch(now.View)
	return nil
}

// checkTargets asks the new leaders of the batch whether they are still there: ZooKeeper shows a killed broker as
// up, and as in sync, until its session ends. With fetching, they must also keep up with the old leaders; right
// after a reorder, healthy followers pause too.
func (r *batchRun) checkTargets(fetching bool) error {
	if !r.admin.canQueryBrokers() {
		return nil
	}
	why := r.admin.leaderChecker().Lost(r.workCtx, r.planner.brokerResponses(), leaders.Targets(r.rollout.Batch()))
	if why == "" && fetching {
		why = r.admin.leaderChecker().NotFetching(r.workCtx, r.planner.brokerResponses(), r.rollout.Batch())
	}
	switch {
	case why == "":
		return nil
	case r.wrote:
		return errors.New(why)
	default:
		return errors.New("nothing was written because " + why)
	}
}

// reorder returns the batch as it is afterwards.
func (r *batchRun) reorder() (now batchState, err error) {
	for try := 1; ; try++ {
		if now, err = r.readState(); err != nil {
			return now, err
		}
		list := r.rollout.ToReorder(now.Cluster)
		if len(list) == 0 {
			return now, nil
		}
		now.requestReorder(now.View, list, r.via)
		err = r.send(now.draft, func() (string, error) { return r.askReorder(list) })
		if e, ok := errors.AsType[*WriteError](err); ok && e.Op.Kind == model.OpCheck && !e.Unknown && try < reorderTries {
			continue
		}
		if err != nil {
			return now, err
		}
		return r.await(model.ReassignPartitionsPath, !leaders.Elects(r.rollout.Batch()))
	}
}

func (r *batchRun) askReorder(list []model.PartitionReassignment) (string, error) {
	results, err := r.admin.reassign(r.workCtx, leaders.ReorderRequest(list).Partitions)
	accepted := 0
	for _, result := range results {
		if result.Error == model.ErrNone {
			accepted++
			continue
		}
		r.end.Denied = append(r.end.Denied, result)
		r.rollout.Drop(result.TopicPartition, "the controller rejected the new order: "+result.Error.String())
	}
	return fmt.Sprintf("%d of %d accepted", accepted, len(results)), err
}

// elect returns the batch as it is afterwards.
func (r *batchRun) elect(now batchState, s model.Strategy) (batchState, error) {
	list := r.rollout.ToElect(now.View, s)
	if len(list) == 0 {
		return now, nil
	}
	now.requestElection(s, list, r.via)
	if err := r.send(now.draft, func() (string, error) { return r.askElection(s, list) }); err != nil {
		return now, err
	}
	return r.await(model.PreferredReplicaElectionPath, true)
}

func (r *batchRun) askElection(s model.Strategy, list []model.TopicPartition) (string, error) {
	results, err := r.admin.electLeaders(r.workCtx, electionRequest(s, list))
	var failed []string
	for _, result := range results {
		if r.electionResults[result.TopicPartition] = result; result.Error != model.ErrNone {
			failed = append(failed, result.TopicPartition.String()+" "+result.Error.String())
		}
	}
	text := fmt.Sprintf("%d of %d elected", len(results)-len(failed), len(results))
	if len(failed) > 0 {
		text += "; " + model.FirstOf(failed, maxListed, ", ")
	}
	return text, err
}

// send records a step, and writes it or calls ask.
func (r *batchRun) send(d *draft, ask func() (string, error)) error {
	if err := d.failure(); err != nil {
		return err
	}
	d.plan.laterStep = r.wrote
	step := &Operation{admin: r.admin, plan: d.plan}
	if r.via != "" {
		step.request = func(context.Context) (string, error) { return ask() }
	} else {
		d.requireSameEpoch()
	}
	if _, err := step.send(r.workCtx); err != nil {
		return err
	}
	if !r.wrote {
		r.wrote = true
		r.opt.Wrote()
		r.report("running", awaitsController)
	}
	return nil
}

// await waits until the controller has handled a step, and returns the batch as it is then. last tells that no
// step of the batch follows.
//
// The controller answers a request, or removes its znode, after all that it writes for it.
func (r *batchRun) await(path string, last bool) (batchState, error) {
	if r.via != "" {
		return r.readState()
	}
	if p := r.rollout.Progress(); last && r.opt.Timeout == 0 && p.Batch == p.Of-1 {
		return batchState{}, errNotFollowed
	}
	ctx, cancel := context.WithTimeout(r.workCtx, r.timeout())
	defer cancel()
	switch gone, err := awaitGone(ctx, r.planner.Source, path); {
	case err != nil:
		return batchState{}, err
	case !gone:
		return batchState{}, fmt.Errorf("%w the request in %s", errUnfinished, path)
	}
	return r.readState()
}

// awaitGone waits until a znode is gone, or ctx ends.
func awaitGone(ctx context.Context, from Source, path string) (gone bool, err error) {
	for {
		result := from.Do(&model.Call{Purpose: "follow", Ops: []model.Op{{Kind: model.OpExists, Path: path}}})
		code := result.Code
		if len(result.Ops) == 1 {
			code = result.Ops[0].Code
		}
		switch code {
		case model.CodeNoNode:
			return true, nil
		case model.CodeOK, model.CodeSessionExpired: // the next session may see the end
		default:
			return false, source.Unknown(fmt.Errorf("cannot read %s: %s", path, code))
		}
		select {
		case <-ctx.Done():
			if code == model.CodeSessionExpired { // even if there is a new session by now, it has not read the znode
				return false, source.Unknown(errDisconnected)
			}
			return false, nil
		case <-time.After(pollPeriod):
		}
	}
}

// outcomeOf is how a partition stands after its election. The znodes decide, because the controller may answer
// REQUEST_TIMED_OUT although it has elected a leader, if its own metadata cache is late.
func (r *batchRun) outcomeOf(v *model.View, c *model.LeaderChange) ElectionOutcome {
	o := ElectionOutcome{TopicPartition: c.TopicPartition, Leader: model.NoLeader, ISR: []int32{}}
	if l := v.Leadership(c.TopicPartition); l != nil {
		o.Leader, o.ISR = l.Leader, l.ISR
	}
	said := r.electionResults[c.TopicPartition]
	switch dropped, missed := r.rollout.Dropped(c.TopicPartition), leaders.Missed(v, c); {
	case dropped != "":
		o.Error, o.Why = changedSincePlan, dropped
	case missed == "" && said.Error == model.ErrRequestTimedOut:
		o.Why = "according to the state znode; the controller did not respond in time"
	case missed == "":
	case said.Error != model.ErrNone:
		o.Error, o.Why = said.Error.String(), missed
	case len(v.Assignment(c.TopicPartition).Replicas) == 0:
		o.Error, o.Why = model.ErrUnknownTopicOrPartition.String(), missed
	case c.Election == model.PreferredStrategy:
		o.Error, o.Why = model.ErrPreferredLeaderNotAvailable.String(), missed
	default:
		o.Error, o.Why = model.ErrEligibleLeadersNotAvailable.String(), missed
	}
	return o
}

// awaitsController is the progress right after the first write.
const awaitsController = "waiting for the controller"
