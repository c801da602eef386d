package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// writtenMessage tells the operator that a change has been written to ZooKeeper.
const writtenMessage = "written"

// send carries out the plan: it writes the throttle, if any, and then either sends the request to the
// controller or writes the znodes. Each of these is recorded in the audit log before and after. It returns
// a message for the operator. Run, Write and each step of a batch all change the cluster through send.
//
// The error is a source.UnknownError if permissions are missing, or if it is unknown whether the change
// has happened. Even after any other error the cluster may have changed, for example if only the second
// audit record has failed. In every case, op.wroteThrottle says whether a throttle may be left to clean up.
//
// Cancelling ctx ends the wait for ZooKeeper after a lost response. A request to the controller goes on until
// the Administrator's own context ends.
func (op *Operation) send(ctx context.Context) (message string, err error) {
	plan := op.plan
	op.follower = plan.NewFollower()

	op.wroteThrottle, err = op.admin.writeThrottle(ctx, plan)
	if err != nil {
		return "", err
	}
	if op.wroteThrottle && plan.hasWritesOrRequest() {
		plan.isPartlyWritten = true // a failure from here on must not claim that nothing was written
		if err := awaitThrottleApplied(ctx, len(plan.throttle.edits)); err != nil {
			return "", err
		}
	}

	switch {
	case op.callController != nil:
		return op.sendToController()
	case plan.hasWritesOrRequest():
		message, err = op.writeZnodes(ctx)
		return message, wrapUnknownWriteError(err)
	}
	return writtenMessage, nil // the plan only changes a throttle
}

// The time that the brokers get to apply a throttle before the reassignment starts. Each broker reads
// the changed configs one by one, and doesn't confirm that it has.
const (
	throttleDelay        = 200 * time.Millisecond
	throttleDelayPerEdit = 5 * time.Millisecond
)

// awaitThrottleApplied gives the brokers time to apply a throttle that consists of editCount config changes.
func awaitThrottleApplied(ctx context.Context, editCount int) error {
	delay := throttleDelay + time.Duration(editCount)*throttleDelayPerEdit
	select {
	case <-time.After(delay):
		return nil
	case <-ctx.Done():
		return errors.New("kstate was stopped after it had set the throttle, so no reassignment was started")
	}
}

// sendToController sends the request to the controller, between its two records in the audit log.
func (op *Operation) sendToController() (string, error) {
	a := op.admin
	session := a.Conn.State().SessionID
	shown := op.Plan()

	intent := *shown
	intent.Request = op.plan.auditRequest // the operator's version may omit partitions
	if err := a.Audit.RecordIntent(&intent, session); err != nil {
		return "", fmt.Errorf("nothing was sent because it could not be recorded first: %w", err)
	}

	response, err := op.callController(a.Ctx)
	if err != nil {
		if auditErr := a.Audit.RecordOutcome(shown, session, err.Error()); auditErr != nil {
			err = errors.Join(err, fmt.Errorf("that could not be recorded: %w", auditErr))
		}
		return "", wrapUnknownRequestError(err)
	}

	if auditErr := a.Audit.RecordOutcome(shown, session, response); auditErr != nil {
		err = fmt.Errorf("the request was sent, but its outcome could not be recorded: %w", auditErr)
		return "", afterWriteError{err}
	}
	return response, nil
}

// writeZnodes writes the plan to ZooKeeper, and returns a message for the operator.
func (op *Operation) writeZnodes(ctx context.Context) (string, error) {
	a := op.admin
	a.writesInProgress.RLock() // keeps kstate from exiting before the outcome is in the audit log
	defer a.writesInProgress.RUnlock()

	if a.Engine != nil {
		return op.writeZnodesAsController(ctx)
	}
	if err := Execute(ctx, a.Conn, op.plan, a.Audit, a.reconnectTimeout); err != nil {
		return "", err
	}
	return writtenMessage, nil
}

// writeZnodesAsController is writeZnodes for when kstate is the controller. It first tells the Engine what is
// coming, because ZooKeeper doesn't show who has created a znode.
func (op *Operation) writeZnodesAsController(ctx context.Context) (string, error) {
	a := op.admin
	created := op.plan.pathsToCreate()
	mustStep, err := a.Engine.AnnounceWrite(ctx, created, op.plannedAt)
	if err != nil {
		return "", fmt.Errorf("%s: %w", op.plan.notWrittenClause(), err)
	}

	if mustStep {
		// The operator will step through this topic deletion, and the controller will write the znode itself.
		if err := op.requestSteppedDeletion(ctx); err != nil {
			return "", err
		}
		return steppedDeletionStatus, nil
	}

	err = Execute(ctx, a.Conn, op.plan, a.Audit, a.reconnectTimeout)
	if !mayHaveWritten(err) {
		a.Engine.RetractWrite(created)
	}
	if err != nil {
		return "", err
	}
	return writtenMessage, nil
}

// pathsToCreate returns the znodes that the plan's transaction creates.
func (p *Plan) pathsToCreate() []string {
	var paths []string
	for i := range p.Writes {
		if op := &p.Writes[i].Op; op.Kind == model.OpCreate {
			paths = append(paths, op.Path)
		}
	}
	return paths
}

// wrapUnknownWriteError wraps err in a source.UnknownError if the write may have happened or lacks a
// permission. It returns any other error unchanged.
func wrapUnknownWriteError(err error) error {
	if e, ok := errors.AsType[*WriteError](err); ok && (e.Unknown || e.Code == model.CodeNoAuth) {
		return source.Unknown(err)
	}
	return err
}

// wrapUnknownRequestError wraps err in a source.UnknownError if the request may have taken effect or lacks a
// permission. It returns any other rejection by the controller unchanged.
func wrapUnknownRequestError(err error) error {
	if refusal, ok := errors.AsType[*client.Refusal](err); ok && !refusal.Unauthorized() {
		return err
	}
	return source.Unknown(err)
}
