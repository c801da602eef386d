package admin

import (
	"context"
	"errors"
	"fmt"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// This file runs one batch of leader changes. A batch has up to three steps:
//
//  1. A reorder, which is a reassignment that only changes the order of each partition's replicas. It
//     comes first, because a preferred election picks the first replica.
//  2. A preferred election.
//  3. An unclean election.
//
// Each step is planned from a fresh read of the batch's partitions, sent, and awaited before the next one
// begins. It reaches the controller as a znode if batches.via is viaZooKeeper, and as a request otherwise.
// The waiting is in batches_await.go.

const (
	// maxReorderAttempts is how often a reorder is attempted if its topics keep changing before the write.
	maxReorderAttempts = 3
	// awaitingControllerText is the progress text right after the first write.
	awaitingControllerText = "waiting for the controller"
)

// runBatch reorders the replicas of the rollout's current batch and elects its leaders. It returns the state
// of the batch's partitions afterwards.
func (r *batchRun) runBatch(batch []command.LeaderChange) (*model.View, error) {
	r.electionResponses = map[model.TopicPartition]model.ElectionResult{}
	if err := r.checkNewLeaders(batch); err != nil {
		return nil, err
	}

	next, err := r.reorder(batch)
	if err != nil {
		return nil, err
	}

	// A reorder takes a while, so check the new leaders again before electing them. Don't check that
	// they fetch, because even healthy followers pause right after a reorder.
	electsAfterReorder := leaders.Reorders(batch) && leaders.Elects(batch)
	if electsAfterReorder && r.admin.canQueryBrokers() {
		if err := r.checkNewLeadersRespond(batch); err != nil {
			return nil, err
		}
	}

	for _, strategy := range leaders.Elections {
		next, err = r.elect(next, strategy)
		if err != nil {
			return nil, err
		}
	}
	return next.cluster.View, nil
}

// A batchStep is a step that has read the batch's partitions, and is ready to be planned.
type batchStep struct {
	cluster leaders.Cluster // what it has read
	draft   *draft          // its plan, whose writes depend on the znode versions that it has read
}

// beginStep reads the current batch's partitions for the next step.
func (r *batchRun) beginStep() (batchStep, error) {
	d := r.newStepDraft()
	cluster := d.surveyPartitions(partitionsOfChanges(r.rollout.Batch()))
	return batchStep{cluster: cluster, draft: d}, d.failure()
}

// newStepDraft syncs with ZooKeeper's leader, so that reads are current, and checks that no KRaft controller
// has taken over. If either fails, the draft's failure method says so.
func (r *batchRun) newStepDraft() *draft {
	d := &draft{planner: r.planner, plan: r.newStepPlan(), cachedReleases: &r.batches.releases}
	d.err = syncZooKeeper(context.WithoutCancel(r.workCtx), r.admin.Conn)
	d.checkController()
	return d
}

// newStepPlan returns an empty plan for one step. It has the number of the whole plan, so that the audit log
// links their records.
func (r *batchRun) newStepPlan() *Plan {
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
	return step
}

// reorder changes the replica orders of the batch, if it needs that, and returns the next step.
func (r *batchRun) reorder(batch []command.LeaderChange) (batchStep, error) {
	for attempt := 1; ; attempt++ {
		step, err := r.beginStep()
		if err != nil {
			return batchStep{}, err
		}
		reorders := r.rollout.ToReorder(step.cluster)
		if len(reorders) == 0 {
			return step, nil
		}

		step.draft.requestReorder(step.cluster.View, reorders, r.batches.via)
		err = r.sendStep(step.draft, func() (string, error) { return r.sendReorderRequest(reorders) })
		if isVersionConflict(err) && attempt < maxReorderAttempts {
			continue // a znode has changed since it was read, and nothing was written
		}
		if err != nil {
			return batchStep{}, err
		}

		if err := r.awaitReorder(batch); err != nil {
			return batchStep{}, err
		}
		return r.beginStep()
	}
}

// isVersionConflict reports whether a transaction has certainly failed at one of its version checks.
func isVersionConflict(err error) bool {
	failure, ok := errors.AsType[*WriteError](err)
	return ok && failure.Op.Kind == model.OpCheck && !failure.Unknown
}

// sendReorderRequest asks the controller for a reorder, and drops the partitions that it rejects
// from the batch. It returns a summary for the audit log.
func (r *batchRun) sendReorderRequest(reorders []znode.PartitionReassignment) (string, error) {
	results, err := r.admin.alterReassignments(r.workCtx, leaders.ReorderRequest(reorders).Partitions)
	accepted := 0
	for _, result := range results {
		if result.Error == model.ErrNone {
			accepted++
			continue
		}
		r.results.rejectedReorders = append(r.results.rejectedReorders, result)
		r.rollout.Drop(result.TopicPartition, "the controller rejected the new order: "+result.Error.String())
	}
	return fmt.Sprintf("%d of %d accepted", accepted, len(results)), err
}

// elect uses step for the batch's elections with one strategy, if it has any, and returns the next step.
func (r *batchRun) elect(step batchStep, strategy model.Strategy) (batchStep, error) {
	partitions := r.rollout.ToElect(step.cluster.View, strategy)
	if len(partitions) == 0 {
		return step, nil
	}

	step.draft.requestElection(strategy, partitions, r.batches.via)
	err := r.sendStep(step.draft, func() (string, error) { return r.sendElectionRequest(strategy, partitions) })
	if err != nil {
		return batchStep{}, err
	}

	if err := r.awaitElection(); err != nil {
		return batchStep{}, err
	}
	return r.beginStep()
}

// sendElectionRequest asks the controller for an election and stores its results. It returns a
// summary for the audit log, such as "2 of 3 elected; orders-0 PREFERRED_LEADER_NOT_AVAILABLE".
func (r *batchRun) sendElectionRequest(strategy model.Strategy, partitions []model.TopicPartition) (string, error) {
	results, err := r.admin.electLeaders(r.workCtx, electionRequest(strategy, partitions))
	var failures []string
	for _, result := range results {
		r.electionResponses[result.TopicPartition] = result
		if result.Error != model.ErrNone {
			failures = append(failures, result.TopicPartition.String()+" "+result.Error.String())
		}
	}

	summary := fmt.Sprintf("%d of %d elected", len(results)-len(failures), len(results))
	if len(failures) > 0 {
		summary += "; " + text.FirstOf(failures, maxListed, ", ")
	}
	return summary, err
}

// sendStep records a step in the audit log and carries it out. It writes the draft's znodes if the
// run goes through ZooKeeper, and calls sendRequest otherwise.
func (r *batchRun) sendStep(d *draft, sendRequest func() (string, error)) error {
	if err := d.failure(); err != nil {
		return err
	}

	d.plan.isPartlyWritten = r.wrote
	op := &Operation{admin: r.admin, plan: d.plan}
	if r.batches.via == viaZooKeeper {
		d.requireSameEpoch()
	} else {
		op.callController = func(context.Context) (string, error) { return sendRequest() }
	}
	if _, err := op.send(r.workCtx); err != nil {
		return err
	}

	if !r.wrote {
		r.wrote = true
		r.opt.Wrote() // tells the caller that the change has begun
		r.reportRunning(awaitingControllerText)
	}
	return nil
}
