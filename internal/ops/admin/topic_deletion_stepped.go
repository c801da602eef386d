package admin

import (
	"context"
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// When kstate itself is the cluster's controller, the operator can run a topic's deletion one step at
// a time. Such a "stepped" deletion starts without its marker, /admin/delete_topics/<topic>: kstate's
// controller only acts as if the marker existed. The marker is written once the operator has confirmed
// the loss of the records, so that no other controller can complete the deletion before that.

// steppedDeletionStatus is the status of a stepped deletion that has just been requested.
const steppedDeletionStatus = "requested, but not written yet"

// requestSteppedDeletion records a stepped deletion in the audit log, and asks kstate's controller to begin it.
// It writes nothing to ZooKeeper.
func (op *Operation) requestSteppedDeletion(ctx context.Context) error {
	audit := op.admin.Audit
	topic := op.plan.Topics[0] // a deletion has exactly one
	session := op.admin.Conn.State().SessionID

	// The audit log gets a copy of the plan without the marker, which will have an entry of its own.
	entry := op.plan.Plan
	entry.Writes = nil
	entry.Request = []string{
		fmt.Sprintf("step through the deletion, without creating %s yet", znode.DeleteTopicPath(topic)),
	}
	if err := audit.RecordIntent(&entry, session); err != nil {
		return fmt.Errorf("nothing was requested, because it could not be recorded first: %w", err)
	}

	// Without this check, a missing permission would show only when the marker is written. By then,
	// the deletion has erased the topic's committed offsets.
	err := op.checkTransactionWouldSucceed(ctx)
	if err == nil {
		err = op.admin.Engine.RequestStepped(ctx, topic)
	}

	// Poll keeps this flag up to date, but the deletion may be abandoned before Poll first runs.
	op.markerIsUnwritten = true

	outcome := steppedDeletionStatus
	if err != nil {
		outcome = err.Error()
	}
	_ = audit.RecordOutcome(&entry, session, outcome) // not worth failing for, since the cluster hasn't changed
	return err
}

// checkTransactionWouldSucceed returns an error unless ZooKeeper would apply the plan's transaction.
//
// ZooKeeper has no dry run, so this sends the transaction with an extra operation at the end that
// always fails. Nothing is written, and the error shows whether an earlier operation failed first.
func (op *Operation) checkTransactionWouldSucceed(ctx context.Context) error {
	const impossibleVersion = -2 // versions start at 0, and -1 matches any
	alwaysFails := model.Op{Kind: model.OpCheck, Path: znode.ControllerEpochPath, Version: impossibleVersion}

	failure, err := tryTransaction(ctx, op.admin.Conn, op.plan, append(opsOf(op.plan), alwaysFails))
	switch {
	case err != nil:
		return err
	case failure.isUnanswered():
		return fmt.Errorf("%s: ZooKeeper did not answer (%s)", op.plan.notWrittenClause(), failure.Code)
	case failure.Op.Version == impossibleVersion:
		return nil // all of the plan's own operations have passed
	}
	return failure
}
