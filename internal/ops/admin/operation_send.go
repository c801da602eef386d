package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/command"
)

// send carries out the plan: it writes the throttle, if any, and then either sends the request to the
// controller or writes the znodes. Each of these is recorded in the audit log before and after. It returns
// a message for the operator. Run, Write and each step of a batch all change the cluster through send.
//
// The error is a source.UnknownError if permissions are missing, or if it is unknown whether the change
// has happened. Even after any other error the cluster may have changed, for example if only the second
// audit record has failed.
//
// Cancelling ctx ends the wait for ZooKeeper after a lost response. It doesn't interrupt a request to
// the controller.
func (c *Operation) send(ctx context.Context) (string, error) {
	c.follower = c.plan.Follower()
	if err := c.sendThrottle(ctx); err != nil {
		return "", err
	}
	if c.callController != nil {
		return c.sendToController()
	}
	if !c.plan.hasWritesOrRequest() {
		return "written", nil // the plan only changes a throttle
	}

	// AwaitWrites and Close take the write lock to wait until the outcome is in the audit log.
	c.admin.writesInProgress.RLock()
	defer c.admin.writesInProgress.RUnlock()
	text, err := c.writeZnodes(ctx)
	return text, wrapUnknownWriteError(err)
}

// wrapUnknownWriteError wraps err in a source.UnknownError if the write may have happened or lacks a
// permission. It returns any other error unchanged.
func wrapUnknownWriteError(err error) error {
	if e, ok := errors.AsType[*WriteError](err); ok && (e.Unknown || e.Code == model.CodeNoAuth) {
		return source.Unknown(err)
	}
	return err
}

// The time that the brokers get to apply a throttle before the reassignment starts. Each broker reads
// the changed configs one by one, and doesn't confirm that it has.
const (
	throttleDelay        = 200 * time.Millisecond
	throttleDelayPerEdit = 5 * time.Millisecond
)

// sendThrottle writes the plan's throttle, if it has one. If a reassignment follows, it then gives the
// brokers time to apply the throttle.
func (c *Operation) sendThrottle(ctx context.Context) (err error) {
	p := c.plan
	c.wroteThrottle, err = c.admin.writeThrottle(ctx, p)
	if err != nil {
		return err
	}
	if !c.wroteThrottle || !p.hasWritesOrRequest() {
		return nil
	}
	p.isLaterStep = true // a failure from here on must not claim that nothing was written

	delay := throttleDelay + time.Duration(len(p.throttle.edits))*throttleDelayPerEdit
	select {
	case <-time.After(delay):
		return nil
	case <-ctx.Done():
		return errors.New("kstate was stopped after it had set the throttle, so no reassignment was started")
	}
}

// sendToController sends the request to the controller, between its two records in the audit log.
func (c *Operation) sendToController() (string, error) {
	session := c.admin.Conn.State().SessionID
	intent := c.plan.Plan
	intent.Request = c.plan.auditRequest // the operator's version may omit partitions
	if err := c.admin.Audit.RecordIntent(&intent, session); err != nil {
		return "", fmt.Errorf("nothing was sent because it could not be recorded first: %w", err)
	}

	text, err := c.callController(c.admin.Ctx)
	if err != nil {
		if auditErr := c.admin.Audit.RecordOutcome(c.Plan(), session, err.Error()); auditErr != nil {
			err = errors.Join(err, fmt.Errorf("that could not be recorded: %w", auditErr))
		}
		return text, unknownUnlessRejected(err)
	}

	if auditErr := c.admin.Audit.RecordOutcome(c.Plan(), session, text); auditErr != nil {
		err = fmt.Errorf("the request was sent, but its outcome could not be recorded: %w", auditErr)
		return text, afterWriteError{err}
	}
	return text, nil
}

// unknownUnlessRejected wraps the error of a request in a source.UnknownError, unless the controller has
// definitely rejected the request. A missing permission is wrapped too, as it is for a write.
func unknownUnlessRejected(err error) error {
	if refusal, ok := errors.AsType[*client.Refusal](err); ok && !refusal.Unauthorized() {
		return err
	}
	return source.Unknown(err)
}

// writeZnodes writes the plan to ZooKeeper, and returns a message for the operator.
func (c *Operation) writeZnodes(ctx context.Context) (string, error) {
	a := c.admin
	if a.Engine == nil {
		return "written", Execute(ctx, a.Conn, c.plan, a.Audit, a.reconnectTimeout)
	}

	// kstate is the controller. Tell it what is coming, because ZooKeeper doesn't show who has created a znode.
	created := c.plan.pathsToCreate()
	mustStep, err := a.Engine.AnnounceWrite(ctx, created, c.plannedAt)
	if err != nil {
		return "", fmt.Errorf("%s: %w", c.plan.notWrittenClause(), err)
	}
	if mustStep {
		// The operator will step through this topic deletion, and the controller will write the znode itself.
		return steppedDeletionStatus, c.requestSteppedDeletion(ctx)
	}

	err = Execute(ctx, a.Conn, c.plan, a.Audit, a.reconnectTimeout)
	if !mayHaveWritten(err) {
		a.Engine.RetractWrite(created)
	}
	return "written", err
}

// AwaitWrites blocks until all writes in progress have finished.
func (a *Administrator) AwaitWrites() {
	a.writesInProgress.Lock()
	defer a.writesInProgress.Unlock()
}

// recordEnd records the final result of a change in the audit log.
func (a *Administrator) recordEnd(p *command.Plan, text string) error {
	return a.Audit.RecordEnd(p, a.Conn.State().SessionID, text)
}
