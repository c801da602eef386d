package engine_test

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// This file defines the ways in which a ZooKeeper call can fail in a simulation (see simulation_test.go). The
// fault sweep (sweep_test.go) and the random histories (histories_test.go) use them. A call has one or more
// operations. It is either a transaction (Call.Atomic), or a batch whose operations succeed or fail separately.

// A failureMode is one way in which a call can fail.
type failureMode struct {
	name      string // also determines which runs the sweep samples
	oneOp     bool   // whether only one operation of the call fails, rather than all
	appliesTo func(*model.Call) bool
	inject    injector
}

// An injector causes a failure. fails reports whether it should affect the operation with a given index.
// It returns the call's result, or nil to let ZooKeeper perform the call.
type injector func(s *simulation, call *model.Call, fails func(op int) bool) *model.Result

// canFail reports whether call can fail in this way.
func (m *failureMode) canFail(call *model.Call) bool {
	if m.oneOp && len(call.Ops) <= 1 {
		return false
	}
	return m.appliesTo(call)
}

// fail makes call fail. If the mode affects only one operation, it is the one with the index chosenOp.
func (m *failureMode) fail(s *simulation, call *model.Call, chosenOp int) *model.Result {
	if m.oneOp {
		return m.inject(s, call, func(op int) bool { return op == chosenOp })
	}
	return m.inject(s, call, func(int) bool { return true })
}

// failureModes returns all modes: first for whole calls, then the same for single operations.
func failureModes() []failureMode {
	anyCall := func(*model.Call) bool { return true }
	isFenced := func(call *model.Call) bool { return call.Fenced } // it checks the controller epoch
	isTransaction := func(call *model.Call) bool { return call.Atomic }
	isBatch := func(call *model.Call) bool { return !call.Atomic }

	wholeCall := []failureMode{
		// ZooKeeper returns an error.
		{name: "NONODE", appliesTo: anyCall, inject: rejectWith(model.CodeNoNode)},
		{name: "NODEEXISTS", appliesTo: anyCall, inject: rejectWith(model.CodeNodeExists)},
		{name: "BADVERSION", appliesTo: anyCall, inject: rejectWith(model.CodeBadVersion)},
		{name: "NOTEMPTY", appliesTo: anyCall, inject: rejectWith(model.CodeNotEmpty)},
		{name: "NOAUTH", appliesTo: anyCall, inject: rejectWith(model.CodeNoAuth)},

		// The controller loses its role.
		{name: "SESSIONEXPIRED", appliesTo: anyCall, inject: expireSessionMidCall},
		{name: "fence failure", appliesTo: isFenced, inject: rejectOps(engine.EpochCheckFailure)},
		{name: "another controller", appliesTo: anyCall, inject: electRivalBeforeCall},

		// The connection is lost before or after ZooKeeper has performed the call.
		{name: "lost before", appliesTo: anyCall, inject: loseRequests},
		{name: "lost after", appliesTo: isBatch, inject: loseResponses},
		{name: "lost after, one transaction", appliesTo: isTransaction, inject: loseResponses},
	}

	var singleOp []failureMode
	for _, mode := range wholeCall {
		mode.oneOp = true
		mode.name += " at one op"
		singleOp = append(singleOp, mode)
	}
	return slices.Concat(wholeCall, singleOp)
}

func rejectWith(code model.Code) injector { return rejectOps(model.OpResult{Code: code}) }

// rejectOps returns an injector that gives the failing operations this result.
func rejectOps(failure model.OpResult) injector {
	return func(s *simulation, call *model.Call, fails func(int) bool) *model.Result {
		if call.Atomic {
			return rejectTransaction(call, fails, failure)
		}
		return rejectPartOfBatch(s, call, fails, failure)
	}
}

// rejectTransaction performs nothing. As in ZooKeeper, the operations that are not at fault get
// RUNTIMEINCONSISTENCY.
func rejectTransaction(call *model.Call, fails func(int) bool, failure model.OpResult) *model.Result {
	results := make([]model.OpResult, len(call.Ops))
	for i := range results {
		if fails(i) {
			results[i] = failure
		} else {
			results[i].Code = model.CodeRuntimeInconsistency
		}
	}
	return &model.Result{Ops: results}
}

// rejectPartOfBatch performs the operations that don't fail.
func rejectPartOfBatch(s *simulation, call *model.Call, fails func(int) bool, failure model.OpResult) *model.Result {
	remainder := *call
	remainder.Ops = nil
	var originalIndex []int
	for i, op := range call.Ops {
		if !fails(i) {
			remainder.Ops = append(remainder.Ops, op)
			originalIndex = append(originalIndex, i)
		}
	}

	results := slices.Repeat([]model.OpResult{failure}, len(call.Ops))
	if len(remainder.Ops) > 0 {
		for i, result := range s.world.Perform(&remainder).Ops {
			results[originalIndex[i]] = result
		}
	}
	return &model.Result{Ops: results}
}

// loseRequests keeps the failing operations from reaching ZooKeeper. A transaction is a single request.
func loseRequests(s *simulation, call *model.Call, fails func(int) bool) *model.Result {
	if call.Atomic {
		return failWith(model.CodeConnectionLoss)(call)
	}
	return rejectPartOfBatch(s, call, fails, model.OpResult{Code: model.CodeConnectionLoss})
}

// loseResponses performs the call, but loses the responses to the failing operations. A transaction has a
// single response.
func loseResponses(s *simulation, call *model.Call, fails func(int) bool) *model.Result {
	result := s.world.Perform(call)
	for i := range result.Ops {
		if call.Atomic || fails(i) {
			result.Ops[i] = model.OpResult{Code: model.CodeConnectionLoss}
		}
	}
	return &result
}

// expireSessionMidCall expires the session just before the first failing operation.
func expireSessionMidCall(s *simulation, call *model.Call, fails func(int) bool) *model.Result {
	if !call.Atomic {
		firstFailing := 0
		for !fails(firstFailing) {
			firstFailing++
		}
		earlier := *call
		earlier.Ops = call.Ops[:firstFailing]
		s.world.Perform(&earlier)
	}

	s.expireControllerSession()
	s.renewWhenIdle = true // the controller gets a new session once it has resigned
	return &model.Result{Code: model.CodeSessionExpired}
}

func electRivalBeforeCall(s *simulation, _ *model.Call, _ func(int) bool) *model.Result {
	s.electRival()
	return nil
}
