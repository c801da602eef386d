package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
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

const (
	// requestPollInterval is how often kstate checks whether the controller has finished a step.
	requestPollInterval = 20 * time.Millisecond
	// maxReorderAttempts is how often a reorder is attempted if its topics keep changing before the write.
	maxReorderAttempts = 3
	// awaitingControllerText is the progress text right after the first write.
	awaitingControllerText = "waiting for the controller"
)

// runCurrentBatch reorders the replicas of the current batch, elects its leaders and records the results.
func (r *batchRun) runCurrentBatch() error {
	r.electionResults = map[model.TopicPartition]model.ElectionResult{}
	if err := r.checkNewLeaders(); err != nil {
		return err
	}

	current, err := r.reorder()
	if err != nil {
		return err
	}

	// A reorder takes a while, so check the new leaders again before electing them. Don't check that
	// they fetch, because even healthy followers pause right after a reorder.
	batch := r.rollout.Batch()
	electsAfterReorder := leaders.Reorders(batch) && leaders.Elects(batch)
	if electsAfterReorder && r.admin.canQueryBrokers() {
		if err := r.checkNewLeadersRespond(); err != nil {
			return err
		}
	}

	for _, strategy := range leaders.Elections {
		current, err = r.elect(current, strategy)
		if err != nil {
			return err
		}
	}

	r.recordOutcomes(current.cluster.View)
	r.rollout.EndBatch(current.cluster.View)
	return nil
}

// checkNewLeaders checks that the batch's new leaders respond and keep fetching from the old ones. It
// does nothing if kstate can't query the brokers.
func (r *batchRun) checkNewLeaders() error {
	if !r.admin.canQueryBrokers() {
		return nil
	}
	if err := r.checkNewLeadersRespond(); err != nil {
		return err
	}

	problem := r.admin.activeLeaderChecker().NotFetching(r.workCtx, r.planner.brokerResponses(), r.rollout.Batch())
	if problem != "" {
		return r.unfitLeaderError(problem)
	}
	return nil
}

// checkNewLeadersRespond checks that the batch's new leaders still respond. ZooKeeper shows a killed
// broker as up and in sync until its session ends.
func (r *batchRun) checkNewLeadersRespond() error {
	newLeaders := leaders.Targets(r.rollout.Batch())
	problem := r.admin.activeLeaderChecker().Lost(r.workCtx, r.planner.brokerResponses(), newLeaders)
	if problem != "" {
		return r.unfitLeaderError(problem)
	}
	return nil
}

// unfitLeaderError returns the error that stops the run. The problem is a clause about one new leader.
func (r *batchRun) unfitLeaderError(problem string) error {
	if r.wrote {
		return errors.New(problem)
	}
	return fmt.Errorf("nothing was written because %s", problem)
}

// A batchState is the result of one read of the current batch's partitions.
type batchState struct {
	cluster  leaders.Cluster
	nextStep *draft // made that read, so its writes can depend on the znode versions that it saw
}

// readBatchState reads the current batch's partitions, and begins the plan of its next step.
func (r *batchRun) readBatchState() (batchState, error) {
	d := r.newStepDraft()
	cluster := d.surveyPartitions(partitionsOfChanges(r.rollout.Batch()))
	return batchState{cluster: cluster, nextStep: d}, d.failure()
}

// reorder changes the replica orders of the batch, if it needs that, and returns its state afterwards.
func (r *batchRun) reorder() (batchState, error) {
	for attempt := 1; ; attempt++ {
		current, err := r.readBatchState()
		if err != nil {
			return batchState{}, err
		}
		reorders := r.rollout.ToReorder(current.cluster)
		if len(reorders) == 0 {
			return current, nil
		}

		current.nextStep.requestReorder(current.cluster.View, reorders, r.batches.via)
		err = r.sendStep(current.nextStep, func() (string, error) {
			return r.sendReorderRequest(reorders)
		})
		if isVersionConflict(err) && attempt < maxReorderAttempts {
			continue // a znode has changed since it was read, and nothing was written
		}
		if err != nil {
			return batchState{}, err
		}

		isFinalStep := !leaders.Elects(r.rollout.Batch())
		if isFinalStep && r.skipsFinalWait() {
			return batchState{}, errNotFollowed
		}
		return r.awaitStep(znode.ReassignPartitionsPath)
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

// elect runs the batch's elections with one strategy, if it has any, and returns its state afterwards.
func (r *batchRun) elect(current batchState, strategy model.Strategy) (batchState, error) {
	partitions := r.rollout.ToElect(current.cluster.View, strategy)
	if len(partitions) == 0 {
		return current, nil
	}

	current.nextStep.requestElection(strategy, partitions, r.batches.via)
	err := r.sendStep(current.nextStep, func() (string, error) {
		return r.sendElectionRequest(strategy, partitions)
	})
	if err != nil {
		return batchState{}, err
	}

	if r.skipsFinalWait() {
		return batchState{}, errNotFollowed
	}
	return r.awaitStep(znode.PreferredReplicaElectionPath)
}

// sendElectionRequest asks the controller for an election and stores its results. It returns a
// summary for the audit log, such as "2 of 3 elected; orders-0 PREFERRED_LEADER_NOT_AVAILABLE".
func (r *batchRun) sendElectionRequest(strategy model.Strategy, partitions []model.TopicPartition) (string, error) {
	results, err := r.admin.electLeaders(r.workCtx, electionRequest(strategy, partitions))
	var failures []string
	for _, result := range results {
		r.electionResults[result.TopicPartition] = result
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

	d.plan.isLaterStep = r.wrote
	step := &Operation{admin: r.admin, plan: d.plan}
	if r.batches.via == viaZooKeeper {
		d.requireSameEpoch()
	} else {
		step.callController = func(context.Context) (string, error) { return sendRequest() }
	}
	if _, err := step.send(r.workCtx); err != nil {
		return err
	}

	if !r.wrote {
		r.wrote = true
		r.opt.Wrote() // tells the caller that the change has begun
		r.report("running", awaitingControllerText)
	}
	return nil
}

// skipsFinalWait reports whether the run ends as soon as the current batch's final step is written. The
// operator asks for that with a timeout of 0, but the run still has to wait for every batch but the last.
// The step then returns errNotFollowed, which ends the run without a failure.
func (r *batchRun) skipsFinalWait() bool {
	progress := r.rollout.Progress()
	isLastBatch := progress.Batch == progress.Of-1
	return isLastBatch && r.batches.via == viaZooKeeper && !r.opt.waitsForOutcome()
}

// awaitStep waits until the controller has handled a step, and then returns the batch's state. The
// controller finishes all its writes before it responds to a request or removes the request's znode.
func (r *batchRun) awaitStep(requestPath string) (batchState, error) {
	if r.batches.via != viaZooKeeper {
		return r.readBatchState() // the controller has already responded
	}

	ctx, cancel := context.WithTimeout(r.workCtx, r.stepTimeout())
	defer cancel()
	gone, err := awaitZnodeGone(ctx, r.planner.Source, requestPath)
	if err != nil {
		return batchState{}, err
	}
	if !gone {
		// "the controller has not finished the request in /admin/reassign_partitions"
		return batchState{}, fmt.Errorf("%w the request in %s", errUnfinished, requestPath)
	}
	return r.readBatchState()
}

// awaitZnodeGone polls until a znode is gone or ctx is done, and reports whether the znode is gone.
func awaitZnodeGone(ctx context.Context, src Source, path string) (gone bool, err error) {
	for {
		result := src.Do(&model.Call{Purpose: "follow", Ops: []model.Op{{Kind: model.OpExists, Path: path}}})
		code := result.Code
		if len(result.Ops) == 1 {
			code = result.Ops[0].Code
		}
		if code == model.CodeNoNode {
			return true, nil
		}

		// Keep polling if the session has expired, because a new session may yet see the znode disappear.
		expired := code == model.CodeSessionExpired
		if code != model.CodeOK && !expired {
			return false, source.Unknown(fmt.Errorf("cannot read %s: %s", path, code))
		}

		select {
		case <-time.After(requestPollInterval):
		case <-ctx.Done():
			if expired { // even if there is a new session by now, it has not read the znode
				return false, source.Unknown(errDisconnected)
			}
			return false, nil
		}
	}
}
