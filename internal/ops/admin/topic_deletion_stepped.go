package admin

import (
	"context"
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// In control mode, the operator can step through a topic's deletion. Its marker is then written only once the
// operator has confirmed the loss of the records, so that no other controller can complete it before that.

const steppedText = "requested, but not written yet"

// requestStepped records a deletion in the audit log, and hands it to the Engine. It writes nothing.
func (c *Operation) requestStepped(ctx context.Context) error {
	a := c.admin
	topic := c.plan.Topics[0]
	session := a.Conn.State().SessionID

	intent := c.plan.Plan
	intent.Writes = nil
	intent.Request = []string{"step through the deletion, without creating " + znode.DeleteTopicPath(topic) + " yet"}
	if err := a.Audit.Intent(&intent, session); err != nil {
		return fmt.Errorf("nothing was requested, because it could not be recorded first: %w", err)
	}

	err := c.rehearse(ctx)
	if err == nil {
		err = a.Engine.RequestStepped(ctx, topic)
	}

	c.isUnwritten = true // the stand-in may be gone before the first Poll

	outcome := steppedText
	if err != nil {
		outcome = err.Error()
	}
	_ = a.Audit.Outcome(&intent, session, outcome) // the cluster hasn't changed, and the marker gets its own entry
	return err
}

// rehearse sends the plan's transaction with a last check that must fail. Otherwise a missing permission
// would show only after the deletion has erased the committed offsets.
func (c *Operation) rehearse(ctx context.Context) error {
	const impossibleVersion = -2
	p := c.plan
	ops := append(opsOf(p), model.Op{Kind: model.OpCheck, Path: znode.ControllerEpochPath, Version: impossibleVersion})

	failure, err := tryTransaction(ctx, c.admin.Conn, p, ops)
	switch {
	case err != nil:
		return err
	case failure.isUnanswered():
		return fmt.Errorf("%s: ZooKeeper did not answer (%s)", p.notWritten(), failure.Code)
	case failure.Op.Version != impossibleVersion:
		return failure
	}
	return nil
}
