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
	if refusal := p.Refused(); refusal != "" || len(p.Writes) == 0 {
		return fmt.Errorf("%s: there is nothing to write: %s", p.What, refusal)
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
func mayHaveWritten(err error) bool {
	if err == nil {
		return true
	}
	wasWritten := WrittenDespite(err) // yes, no or unknown
	return wasWritten != state.No
}

// sendTransaction sends the plan's transaction. If the connection breaks, it finds out from the znodes
// whether the transaction was applied. Only that verification is limited by ctx and timeout.
func sendTransaction(ctx context.Context, conn *zkwatch.Conn, p *Plan, timeout time.Duration) error {
	// The verification needs the state from before the write.
	sent := &sentWrite{conn: conn, plan: p, at: time.Now(), session: conn.State(), zxid: conn.Zxid()}

	failure, err := tryTransaction(context.Background(), conn, p, opsOf(p))
	if err != nil {
		return err
	}
	if failure == nil {
		return nil
	}

	// An unknown outcome is final: its explanation already tells the operator to check the cluster.
	if isConnectionLostCode(failure.Code) && !failure.Unknown {
		return sent.verify(ctx, timeout, failure)
	}
	return failure
}

// tryTransaction sends ops once, on behalf of p. If ZooKeeper denies or fails an operation, or doesn't
// respond, failure describes that. If kstate can't send the transaction at all, err says why. Both are
// nil if it was applied.
func tryTransaction(ctx context.Context, conn *zkwatch.Conn, p *Plan, ops []model.Op) (failure *WriteError, err error) {
	writes := writesAmong(ops)
	if err := conn.Gate().Permit(writes...); err != nil {
		return nil, err
	}

	call := &model.Call{Purpose: p.What, Ops: ops, Atomic: len(ops) > 1}
	result, err := conn.DoCopyingACLs(ctx, call, p.ACLSources)
	if denied, ok := errors.AsType[*zkwatch.PathError](err); ok && denied.Code == model.CodeNoAuth {
		// A new znode is to copy an ACL that kstate isn't allowed to read.
		return &WriteError{Op: writes[0], Code: denied.Code, Why: p.explainNoAuth(conn, writes[0])}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.notWrittenClause(), err)
	}
	return p.failureInResponse(conn, ops, result), nil
}

// writesAmong returns the operations that change a znode, as opposed to checking its version.
func writesAmong(ops []model.Op) []model.Op {
	return slices.DeleteFunc(slices.Clone(ops), func(op model.Op) bool { return !op.Kind.Writes() })
}
