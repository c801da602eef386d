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
// gate of conn, which decides what it may write, must be zkwatch.Admin. An error means that nothing
// was written, unless WrittenDespite reports otherwise.
//
// If the response is lost, Execute reads the znodes to determine the outcome. It waits for a
// reconnection until ctx is done or timeout expires. A zero timeout means no limit.
func Execute(ctx context.Context, conn *zkwatch.Conn, p *Plan, log *Audit, timeout time.Duration) error {
	if why := p.Refused(); why != "" || len(p.Writes) == 0 {
		return fmt.Errorf("%s: there is nothing to write: %s", p.What, why)
	}

	session := conn.State().SessionID
	if err := log.RecordIntent(&p.Plan, session); err != nil {
		return fmt.Errorf("%s, because it could not be recorded first: %w", p.notWrittenClause(), err)
	}

	if err := sendTransaction(ctx, conn, p, timeout); err != nil {
		_ = log.RecordOutcome(&p.Plan, session, err.Error()) // the write's own error matters more
		return err
	}
	if err := log.RecordOutcome(&p.Plan, session, "written"); err != nil {
		return afterWriteError{fmt.Errorf("it was written, but its outcome could not be recorded: %w", err)}
	}
	return nil
}

// mayHaveWritten reports whether the cluster may have changed, given the result of Execute.
func mayHaveWritten(err error) bool { return err == nil || WrittenDespite(err) != state.No }

// A WriteError describes a ZooKeeper write that failed or whose outcome is unknown.
type WriteError struct {
	Op      model.Op
	Code    model.Code // ZooKeeper's error code
	Unknown bool       // the write may have been applied
	Why     string     // the explanation for the operator
}

func (e *WriteError) Error() string {
	return fmt.Sprintf("%s: %s: %s", e.Op.String(), e.Code, e.Why)
}

// isUnanswered reports whether ZooKeeper has not said what became of the write.
func (e *WriteError) isUnanswered() bool { return e.Unknown || e.lostConnection() }

func (e *WriteError) lostConnection() bool {
	return e.Code == model.CodeConnectionLoss || e.Code == model.CodeSessionExpired
}

// sendTransaction sends the plan's transaction. If the connection breaks, it finds out from the znodes
// whether the transaction was applied. Only that verification is limited by ctx and timeout.
func sendTransaction(ctx context.Context, conn *zkwatch.Conn, p *Plan, timeout time.Duration) error {
	// The verification needs the state from before the write.
	sent := &sentWrite{conn: conn, plan: p, at: time.Now(), session: conn.State(), zxid: conn.Zxid()}

	failure, err := tryTransaction(context.Background(), conn, p, opsOf(p))
	switch {
	case err != nil:
		return err
	case failure == nil:
		return nil
	case failure.Unknown:
		return failure // it already tells the operator to check the cluster
	case failure.lostConnection():
		return sent.verify(ctx, timeout, failure)
	default:
		return failure
	}
}

// tryTransaction sends ops once, on behalf of p. If ZooKeeper denies or fails an operation, or doesn't
// respond, failure describes that. If kstate can't send the transaction at all, err says why. Both are
// nil if it was applied.
func tryTransaction(ctx context.Context, conn *zkwatch.Conn, p *Plan, ops []model.Op) (failure *WriteError, err error) {
	writes := slices.DeleteFunc(slices.Clone(ops), func(op model.Op) bool { return !op.Kind.Writes() })
	if err := conn.Gate().Permit(writes...); err != nil {
		return nil, err
	}

	call := &model.Call{Purpose: p.What, Ops: ops, Atomic: len(ops) > 1}
	result, err := conn.DoCopyingACLs(ctx, call, p.ACLs)
	if denied, ok := errors.AsType[*zkwatch.PathError](err); ok && denied.Code == model.CodeNoAuth {
		// A new znode is to copy an ACL that kstate isn't allowed to read.
		return &WriteError{Op: writes[0], Code: denied.Code, Why: p.explainNoAuth(conn, writes[0])}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.notWrittenClause(), err)
	}
	if len(result.Ops) != len(ops) {
		const why = "ZooKeeper returned no result; check the cluster before you try again"
		return &WriteError{Op: ops[0], Code: result.Code, Unknown: true, Why: why}, nil
	}

	i := indexOfFailure(result.Ops)
	if i < 0 {
		return nil, nil
	}
	failure = &WriteError{Op: ops[i], Code: result.Ops[i].Code}
	if failure.lostConnection() {
		failure.Op = writes[0] // the first operation may be a version check, which has not failed
		return failure, nil    // the caller explains it
	}
	failure.Why = p.explainRejectedOp(conn, failure.Op, failure.Code)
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

// explainRejectedOp tells the operator why ZooKeeper, or kstate's own gate, has rejected op with code.
func (p *Plan) explainRejectedOp(conn *zkwatch.Conn, op model.Op, code model.Code) string {
	switch code {
	case model.CodeNoAuth:
		return p.explainNoAuth(conn, op)
	case model.CodeInvalidACL:
		return p.explainInvalidACL(conn)
	case model.CodeNodeExists:
		return fmt.Sprintf("someone else created it in the meantime; %s", p.notWrittenClause())
	case model.CodeBadVersion:
		return fmt.Sprintf("someone else changed it in the meantime; %s; try again and check the new plan",
			p.notWrittenClause())
	case model.CodeNoNode:
		if op.Kind == model.OpCreate {
			return fmt.Sprintf("its parent is gone; %s", p.notWrittenClause())
		}
		return fmt.Sprintf("someone else deleted it in the meantime; %s", p.notWrittenClause())
	case model.CodeReadOnlyMode:
		return fmt.Sprintf("kstate's write gate refused it; %s", p.notWrittenClause())
	case model.CodeQuotaExceeded:
		return fmt.Sprintf("a ZooKeeper quota was reached; %s", p.notWrittenClause())
	case model.CodeMarshallingError:
		return fmt.Sprintf("it is too large for one transaction; %s", p.notWrittenClause())
	default:
		return "check the cluster before you try again"
	}
}

// notWrittenClause returns a clause that says what is in the cluster after the plan has certainly failed.
func (p *Plan) notWrittenClause() string {
	if p.isLaterStep {
		return "this step was not written, but the earlier ones were"
	}
	return "nothing was written"
}
