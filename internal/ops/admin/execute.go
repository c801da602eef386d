package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// Execute records p in the audit log and then sends its writes once, as a single transaction. The
// gate of conn must be zkwatch.Admin. An error means that nothing was written, unless
// mayHaveWritten reports otherwise.
//
// If the response is lost, Execute reads the znodes to determine the outcome. It waits for a
// reconnection until ctx is done or timeout expires. A zero timeout means no limit.
func Execute(ctx context.Context, conn *zkwatch.Conn, p *Plan, log *Audit, timeout time.Duration) error {
	if why := p.Refused(); why != "" || len(p.Writes) == 0 {
		return fmt.Errorf("%s: there is nothing to write: %s", p.What, why)
	}
	session := conn.State().SessionID
	if err := log.Intent(&p.Plan, session); err != nil {
		return fmt.Errorf("%s, because it could not be recorded first: %w", p.notWritten(), err)
	}

	if err := sendTransaction(ctx, conn, p, timeout); err != nil {
		_ = log.Outcome(&p.Plan, session, err.Error()) // the write's own error matters more
		return err
	}
	if err := log.Outcome(&p.Plan, session, "written"); err != nil {
		return afterWriteError{fmt.Errorf("it was written, but its outcome could not be recorded: %w", err)}
	}
	return nil
}

// A WriteError describes a ZooKeeper write that failed or whose outcome is unknown.
type WriteError struct {
	Op      model.Op
	Code    model.Code
	Unknown bool // the write may have been applied
	Why     string
}

func (e *WriteError) Error() string {
	return fmt.Sprintf("%s: %s: %s", e.Op.String(), e.Code, e.Why)
}

// mayHaveWritten reports whether the cluster may have changed, given the result of Execute.
func mayHaveWritten(err error) bool { return err == nil || WrittenDespite(err) != state.No }

// sendTransaction sends the plan's transaction and turns a failure into an error for the operator.
func sendTransaction(ctx context.Context, conn *zkwatch.Conn, p *Plan, timeout time.Duration) error {
	sent := &sentWrite{conn: conn, plan: p, at: time.Now(), session: conn.State(), zxid: conn.Zxid()}
	failure, err := tryTransaction(context.Background(), conn, p, opsOf(p))
	switch {
	case err != nil || failure == nil:
		return err
	case failure.isUnanswered() && !failure.Unknown:
		return sent.verify(ctx, timeout, failure)
	}
	return failure
}

// isUnanswered reports whether ZooKeeper has not said what became of the write.
func (e *WriteError) isUnanswered() bool {
	return e.Unknown || e.Code == model.CodeConnectionLoss || e.Code == model.CodeSessionExpired
}

// tryTransaction sends ops for p once. It returns the operation that failed, if any, or else the reason why
// nothing was sent.
func tryTransaction(ctx context.Context, conn *zkwatch.Conn, p *Plan, ops []model.Op) (*WriteError, error) {
	writes := slices.DeleteFunc(slices.Clone(ops), func(op model.Op) bool { return !op.Kind.Writes() })
	if err := conn.Gate().Permit(writes...); err != nil {
		return nil, err
	}

	call := &model.Call{Purpose: p.What, Ops: ops, Atomic: len(ops) > 1}
	result, err := conn.DoCopyingACLs(ctx, call, p.ACLs)
	if denied, ok := errors.AsType[*zkwatch.PathError](err); ok && denied.Code == model.CodeNoAuth {
		return &WriteError{Op: writes[0], Code: denied.Code, Why: p.explainNoAuth(conn, writes[0])}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.notWritten(), err)
	}
	if len(result.Ops) != len(ops) {
		const why = "ZooKeeper returned no result; check the cluster before you try again"
		return &WriteError{Op: ops[0], Code: result.Code, Unknown: true, Why: why}, nil
	}

	i := indexOfFailure(result.Ops)
	if i < 0 {
		return nil, nil
	}
	failure := &WriteError{Op: ops[i], Code: result.Ops[i].Code}
	switch failure.Code {
	case model.CodeConnectionLoss, model.CodeSessionExpired:
		failure.Op = writes[0] // the first operation may be a version check, which has not failed
	case model.CodeNoAuth:
		failure.Why = p.explainNoAuth(conn, failure.Op)
	case model.CodeInvalidACL:
		failure.Why = p.explainInvalidACL(conn)
	default:
		failure.Why = p.explainCode(failure.Op.Kind, failure.Code)
	}
	return failure, nil
}

// indexOfFailure returns the index of the operation that made a transaction fail, or -1 if all
// succeeded. ZooKeeper reports RUNTIMEINCONSISTENCY for the operations that it didn't get to, so
// that code counts only if there is no other error.
func indexOfFailure(results []model.OpResult) int {
	hasFailed := func(r model.OpResult) bool { return r.Code != model.CodeOK }
	isCause := func(r model.OpResult) bool { return hasFailed(r) && r.Code != model.CodeRuntimeInconsistency }
	if i := slices.IndexFunc(results, isCause); i >= 0 {
		return i
	}
	return slices.IndexFunc(results, hasFailed)
}

// notWritten tells the operator what is in the cluster after the plan has certainly failed.
func (p *Plan) notWritten() string {
	if p.isLaterStep {
		return "this step was not written, but the earlier ones were"
	}
	return "nothing was written"
}

// explainCode explains to the operator why an operation of the given kind has failed with code.
func (p *Plan) explainCode(kind model.OpKind, code model.Code) string {
	notWritten := "; " + p.notWritten()
	switch code {
	case model.CodeNodeExists:
		return "someone else created it in the meantime" + notWritten
	case model.CodeBadVersion:
		return "someone else changed it in the meantime" + notWritten + "; try again and check the new plan"
	case model.CodeNoNode:
		if kind == model.OpCreate {
			return "its parent is gone" + notWritten
		}
		return "someone else deleted it in the meantime" + notWritten
	case model.CodeReadOnlyMode:
		return "kstate's write gate refused it" + notWritten
	case model.CodeQuotaExceeded:
		return "a ZooKeeper quota was reached" + notWritten
	case model.CodeMarshallingError:
		return "it is too large for one transaction" + notWritten
	}
	return "check the cluster before you try again"
}
