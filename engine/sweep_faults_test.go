package engine_test

import (
	"slices"

	"kstate/model"
)

// This file defines the ways in which a ZooKeeper call can fail in a simulation. The fault sweep
// (sweep_test.go) and the random histories (histories_test.go) use them.

// A failureMode is one way in which a call can fail.
type failureMode struct {
	name      string                 // part of the run's name, by which the sweep samples its runs
	oneOp     bool                   // whether only one operation of the call fails, rather than all
	appliesTo func(*model.Call) bool // nil for any call
	inject    injector
}

// An injector makes the operations of a call fail for which hit returns true. It returns the call's result,
// or nil to let ZooKeeper perform the call.
type injector func(s *simulation, call *model.Call, hit func(op int) bool) *model.Result

// canHit reports whether call can fail in this way.
func (m *failureMode) canHit(call *model.Call) bool {
	if m.oneOp && len(call.Ops) <= 1 {
		return false
	}
	return m.appliesTo == nil || m.appliesTo(call)
}

// failureModes returns all modes: first for whole calls, then the same for single operations.
func failureModes() []failureMode {
	isFenced := func(call *model.Call) bool { return call.Fenced }
	isAtomic := func(call *model.Call) bool { return call.Atomic }
	isBatch := func(call *model.Call) bool { return !call.Atomic }
	fenceFailure := model.OpResult{Code: model.CodeRuntimeInconsistency, Check: model.CodeBadVersion}

	var modes []failureMode
	codes := []model.Code{model.CodeNoNode, model.CodeNodeExists, model.CodeBadVersion, model.CodeNotEmpty, model.CodeNoAuth}
	for _, code := range codes {
		modes = append(modes, failureMode{name: code.String(), inject: rejectOps(model.OpResult{Code: code})})
	}
	modes = append(modes,
		failureMode{name: "SESSIONEXPIRED", inject: expireSessionMidCall},
		failureMode{name: "fence failure", appliesTo: isFenced, inject: rejectOps(fenceFailure)},
		failureMode{name: "another controller", inject: electRivalBeforeCall},
		failureMode{name: "lost before", inject: rejectOps(model.OpResult{Code: model.CodeConnectionLoss})},
		failureMode{name: "lost after", appliesTo: isBatch, inject: loseResponses},
		failureMode{name: "lost after, one transaction", appliesTo: isAtomic, inject: loseResponses},
	)

	for _, mode := range slices.Clone(modes) {
		mode.oneOp = true
		mode.name += " at one op"
		modes = append(modes, mode)
	}
	return modes
}

// rejectOps gives the operations that are hit the result failure, and performs the others. A transaction
// fails as a whole.
func rejectOps(failure model.OpResult) injector {
	return func(s *simulation, call *model.Call, hit func(int) bool) *model.Result {
		rest := *call
		rest.Ops = nil
		for i, op := range call.Ops {
			if !hit(i) {
				rest.Ops = append(rest.Ops, op)
			}
		}
		var performed []model.OpResult
		if !call.Atomic && len(rest.Ops) > 0 {
			performed = s.world.Perform(&rest).Ops
		}

		transactionLost := call.Atomic && failure.Code == model.CodeConnectionLoss
		results := make([]model.OpResult, len(call.Ops))
		for i := range results {
			switch {
			case hit(i) || transactionLost:
				results[i] = failure
			case call.Atomic:
				results[i].Code = model.CodeRuntimeInconsistency
			default:
				results[i] = performed[0]
				performed = performed[1:]
			}
		}
		return &model.Result{Ops: results}
	}
}

// loseResponses performs the call, but loses the responses that are hit. A transaction has only one.
func loseResponses(s *simulation, call *model.Call, hit func(int) bool) *model.Result {
	result := s.world.Perform(call)
	for i := range result.Ops {
		if call.Atomic || hit(i) {
			result.Ops[i] = model.OpResult{Code: model.CodeConnectionLoss}
		}
	}
	return &result
}

// expireSessionMidCall expires the session just before the first operation that is hit.
func expireSessionMidCall(s *simulation, call *model.Call, hit func(int) bool) *model.Result {
	firstHit := 0
	for !hit(firstHit) {
		firstHit++
	}
	if !call.Atomic {
		earlier := *call
		earlier.Ops = call.Ops[:firstHit]
		s.world.Perform(&earlier)
	}

	s.world.Expire()
	s.renewWhenIdle = true
	return &model.Result{Code: model.CodeSessionExpired}
}

func electRivalBeforeCall(s *simulation, _ *model.Call, _ func(int) bool) *model.Result {
	s.electRival()
	return nil
}
