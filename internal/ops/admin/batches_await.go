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
	"kstate/model/znode"
)

// This file waits until the controller has handled a step of a batchRun. The controller finishes all its
// writes before it responds to a request or removes a request's znode. A step that was sent as a request
// has its response already, so only one that was written to ZooKeeper needs waiting for.

const (
	// defaultStepTimeout is how long the controller may take for a step, unless the operator sets a timeout.
	defaultStepTimeout = time.Minute
	// requestPollInterval is how often kstate checks whether the controller has finished a step.
	requestPollInterval = 20 * time.Millisecond
)

var (
	// errUnfinished means that kstate has given up waiting for a step.
	errUnfinished = errors.New("the controller has not finished the request")

	// errSkipFinalWait ends a run whose last step is written, if the operator has set a timeout of 0. Like
	// fs.SkipAll, it is not a failure.
	errSkipFinalWait = errors.New("not followed")
)

// awaitReorder waits until the controller has reordered the replicas of batch.
func (r *batchRun) awaitReorder(batch []command.LeaderChange) error {
	endsBatch := !leaders.Elects(batch)
	return r.awaitStep(znode.ReassignPartitionsPath, endsBatch)
}

// awaitElection waits until the controller has handled an election.
func (r *batchRun) awaitElection() error {
	const endsBatch = true // no znode can request the unclean election that might follow
	return r.awaitStep(znode.PreferredReplicaElectionPath, endsBatch)
}

// awaitStep waits until the controller has removed the znode that requests a step.
func (r *batchRun) awaitStep(requestPath string, endsBatch bool) error {
	if r.batches.via != viaZooKeeper {
		return nil
	}

	// Even with a timeout of 0, each step but the last must be finished before the next one begins.
	isLastBatch := r.rollout.Progress().Batch == len(r.batches.list)-1
	if endsBatch && isLastBatch && !r.opt.waitsForOutcome() {
		return errSkipFinalWait
	}

	ctx, cancel := context.WithTimeout(r.workCtx, r.stepTimeout())
	defer cancel()
	gone, err := awaitZnodeGone(ctx, r.planner.Znodes, requestPath)
	if err != nil {
		return err
	}
	if !gone {
		return fmt.Errorf("%w in %s", errUnfinished, requestPath)
	}
	return nil
}

// stepTimeout returns how long to wait for one step.
func (r *batchRun) stepTimeout() time.Duration { return cmp.Or(r.opt.Timeout, defaultStepTimeout) }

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
