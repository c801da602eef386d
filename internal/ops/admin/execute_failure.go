package admin

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/zkwatch"
)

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
func (e *WriteError) isUnanswered() bool { return e.Unknown || isConnectionLostCode(e.Code) }

func isConnectionLostCode(code model.Code) bool {
	return code == model.CodeConnectionLoss || code == model.CodeSessionExpired
}

// failureInResponse returns the failure that ZooKeeper's response to ops reports, or nil if all were applied.
func (p *Plan) failureInResponse(conn *zkwatch.Conn, ops []model.Op, response model.Result) *WriteError {
	if len(response.Ops) != len(ops) {
		const why = "ZooKeeper returned no result; check the cluster before you try again"
		return &WriteError{Op: ops[0], Code: response.Code, Unknown: true, Why: why}
	}
	i := indexOfFailure(response.Ops)
	if i < 0 {
		return nil
	}

	op := ops[i]
	code := response.Ops[i].Code
	if isConnectionLostCode(code) {
		op = writesAmong(ops)[0] // no operation is to blame, so name one that says more than a version check
	}
	return &WriteError{Op: op, Code: code, Why: p.explainFailedOp(conn, op, code)}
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

// explainFailedOp tells the operator why op has failed with code.
func (p *Plan) explainFailedOp(conn *zkwatch.Conn, op model.Op, code model.Code) string {
	notWritten := p.notWrittenClause()
	switch code {
	case model.CodeNoAuth:
		return p.explainNoAuth(conn, op)
	case model.CodeInvalidACL:
		return p.explainInvalidACL(conn)
	case model.CodeNodeExists:
		return "someone else created it in the meantime; " + notWritten
	case model.CodeBadVersion:
		return fmt.Sprintf("someone else changed it in the meantime; %s; try again and check the new plan", notWritten)
	case model.CodeNoNode:
		if op.Kind == model.OpCreate {
			return "its parent is gone; " + notWritten
		}
		return "someone else deleted it in the meantime; " + notWritten
	case model.CodeReadOnlyMode:
		return "kstate's write gate refused it; " + notWritten
	case model.CodeQuotaExceeded:
		return "a ZooKeeper quota was reached; " + notWritten
	case model.CodeMarshallingError:
		return "it is too large for one transaction; " + notWritten
	default:
		return "check the cluster before you try again"
	}
}

// notWrittenClause returns a clause that says what is in the cluster after the plan has certainly failed.
func (p *Plan) notWrittenClause() string {
	if p.isPartlyWritten {
		return "this step was not written, but the earlier ones were"
	}
	return "nothing was written"
}
