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

// Operation.Run, Operation.Write and each step of a batch run all change the cluster through send. It
// records the change in the audit log before and after. If it is unknown whether the change has
// happened, or if permissions are missing, the error is a source.UnknownError. Another error doesn't
// prove that nothing has changed, because the second audit record may be what has failed.

// send records the plan in the audit log, and then writes its znodes or sends its request. It returns
// a message for the operator. Cancelling ctx ends the wait for ZooKeeper after a lost response.
func (c *Operation) send(ctx context.Context) (string, error) {
	c.follower = c.plan.Follower()
	if err := c.sendThrottle(ctx); err != nil {
		return "", err
	}
	if c.callController != nil {
		return c.sendToController()
	}
	if !c.plan.hasMainAction() {
		return "written", nil
	}

	c.admin.writing.RLock()
	defer c.admin.writing.RUnlock()
	text, err := c.writeZnodes(ctx)
	return text, unknownIfUndecided(err)
}

// unknownIfUndecided marks the error of a write that may have happened, or that lacks a permission.
func unknownIfUndecided(err error) error {
	if e, ok := errors.AsType[*WriteError](err); ok && (e.Unknown || e.Code == model.CodeNoAuth) {
		return source.Unknown(err)
	}
	return err
}

// The time that the brokers get to read a throttle before the copy starts. Each reads the changed configs one by
// one, and none confirms that it has.
const (
	throttleDelay        = 200 * time.Millisecond
	throttleDelayPerEdit = 5 * time.Millisecond
)

// sendThrottle writes the plan's throttle, if it has one.
func (c *Operation) sendThrottle(ctx context.Context) (err error) {
	p := c.plan
	c.wroteThrottle, err = c.admin.writeThrottle(ctx, p)
	if err != nil || !c.wroteThrottle || !p.hasMainAction() {
		return err
	}

	p.isLaterStep = true
	select {
	case <-time.After(throttleDelay + time.Duration(len(p.throttle.edits))*throttleDelayPerEdit):
		return nil
	case <-ctx.Done():
		return errors.New("kstate was stopped after it had set the throttle, so no reassignment was started")
	}
}

// sendToController sends the request to the controller, between its two records in the audit log.
func (c *Operation) sendToController() (string, error) {
	session := c.admin.Conn.State().SessionID
	intent := c.plan.Plan
	intent.Request = c.plan.auditRequest
	if err := c.admin.Audit.Intent(&intent, session); err != nil {
		return "", fmt.Errorf("nothing was sent because it could not be recorded first: %w", err)
	}

	text, err := c.callController(c.admin.Ctx)
	outcome := text
	if err != nil {
		outcome = err.Error()
	}
	auditErr := c.admin.Audit.Outcome(c.Plan(), session, outcome)
	switch {
	case err == nil && auditErr == nil:
		return text, nil
	case err == nil:
		err = fmt.Errorf("the request was sent, but its outcome could not be recorded: %w", auditErr)
		return text, afterWriteError{err}
	case auditErr != nil:
		err = errors.Join(err, fmt.Errorf("that could not be recorded: %w", auditErr))
	}

	// Only a refusal is a definite failure. A lack of permission is an UnknownError, as it is for a write.
	if refusal, ok := errors.AsType[*client.Refusal](err); ok && !refusal.Unauthorized() {
		return text, err
	}
	return text, source.Unknown(err)
}

// writeZnodes writes the plan to ZooKeeper. If there is an Engine, it is notified first, because
// ZooKeeper doesn't show who has made a request. It returns a message for the operator.
func (c *Operation) writeZnodes(ctx context.Context) (string, error) {
	a := c.admin
	if a.Engine == nil {
		return "written", Execute(ctx, a.Conn, c.plan, a.Audit, a.reconnectTimeout)
	}

	var created []string
	for i := range c.plan.Writes {
		if op := &c.plan.Writes[i].Op; op.Kind == model.OpCreate {
			created = append(created, op.Path)
		}
	}

	mustStep, err := a.Engine.AnnounceWrite(ctx, created, c.plannedAt)
	if err != nil {
		return "", fmt.Errorf("%s: %w", c.plan.notWritten(), err)
	}
	if mustStep {
		return steppedText, c.requestStepped(ctx)
	}

	err = Execute(ctx, a.Conn, c.plan, a.Audit, a.reconnectTimeout)
	if !mayHaveWritten(err) {
		a.Engine.RetractWrite(created)
	}
	return "written", err
}

// AwaitWrites blocks until all writes in progress have finished.
func (a *Administrator) AwaitWrites() {
	a.writing.Lock()
	defer a.writing.Unlock()
}

// recordEnd records the final result of a change in the audit log.
func (a *Administrator) recordEnd(p *command.Plan, text string) error {
	return a.Audit.End(p, a.Conn.State().SessionID, text)
}
