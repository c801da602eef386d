package debugger

import (
	"context"

	"kstate/model"
	"kstate/model/command"
)

// This file applies faults, the failures that the operator injects, to the controller's ZooKeeper calls. A
// call consists of operations, and a fault fires on one of them. The fault either supplies that
// operation's result, or disturbs the cluster and lets the operation go ahead.

// performCall performs a ZooKeeper call and applies its injected faults. If a fault supplies an
// operation's result, the operation is not sent to ZooKeeper. performCall runs outside the
// session's loop.
func (s *Session) performCall(ctx context.Context, job callJob) model.Result {
	switch {
	case len(job.faults) == 0:
		return job.env.Perform(job.call)
	case job.call.Atomic:
		return s.performAtomic(ctx, job)
	default:
		return s.performInParts(ctx, job)
	}
}

// performInParts performs a call whose operations are independent. It splits the call at each fault, so
// that the operations before the fault aren't affected by it.
func (s *Session) performInParts(ctx context.Context, job callJob) model.Result {
	ops := job.call.Ops
	result := model.Result{Ops: make([]model.OpResult, 0, len(ops))}
	done := 0 // the number of operations that have a result

	// performUpTo sends the remaining operations before index end to ZooKeeper.
	performUpTo := func(end int) {
		if end > done {
			part := job.performPart(ops[done:end])
			result.At = part.At
			result.Ops = append(result.Ops, part.Ops...)
			done = end
		}
	}

	for _, fired := range job.faults {
		if fired.opIndex < done {
			continue // another fault has already supplied this operation's result
		}
		s.remarkFault(describeOpFault(&fired.fault.Effect, &ops[fired.opIndex]))
		performUpTo(fired.opIndex)

		opResult, replaced := s.injectInto(ctx, job, fired)
		if replaced {
			result.Ops = append(result.Ops, opResult)
			result.At = s.clock()
			done = fired.opIndex + 1
		}
	}
	performUpTo(len(ops))
	return result
}

// performPart performs some of the call's operations and returns a result for each.
func (job callJob) performPart(ops []model.Op) model.Result {
	part := *job.call
	part.Ops = ops
	result := job.env.Perform(&part)

	// If the call failed as a whole, give each operation its error code.
	if len(result.Ops) == 0 {
		for range ops {
			result.Ops = append(result.Ops, model.OpResult{Code: result.Code})
		}
	}
	return result
}

// performAtomic performs a transaction, where one failed operation fails all the others.
func (s *Session) performAtomic(ctx context.Context, job callJob) model.Result {
	ops := job.call.Ops
	for _, fired := range job.faults {
		s.remarkFault(describeOpFault(&fired.fault.Effect, &ops[fired.opIndex]))
		opResult, replaced := s.injectInto(ctx, job, fired)
		if !replaced {
			continue
		}

		// As in ZooKeeper, the operations after the failed one report RuntimeInconsistency.
		result := model.Result{At: s.clock(), Ops: make([]model.OpResult, len(ops))}
		result.Ops[fired.opIndex] = opResult
		for i := fired.opIndex + 1; i < len(ops); i++ {
			result.Ops[i].Code = model.CodeRuntimeInconsistency
		}
		return result
	}
	return job.env.Perform(job.call)
}

// injectInto applies a fault to one ZooKeeper operation. If replaced is true, the returned result takes
// the place of ZooKeeper's. Otherwise the caller must still perform the operation.
func (s *Session) injectInto(ctx context.Context, job callJob, fired firedFault) (_ model.OpResult, replaced bool) {
	effect := &fired.fault.Effect
	switch effect.Kind {
	case command.AnswerCode:
		return model.OpResult{Code: effect.Code}, true
	case command.FenceFails, command.LeavesDirty:
		// Fail the check of the controller epoch that guards the write.
		return model.OpResult{Check: model.CodeBadVersion, Code: model.CodeRuntimeInconsistency}, true
	case command.LostBefore, command.LostAfter:
		labOf(job.env).LoseConnection(job.call.Ops[fired.opIndex], effect.Kind == command.LostAfter)
	case command.ExpiresSession:
		if err := job.env.ExpireSession(); err != nil {
			s.remarkFault("the session could not be expired: " + err.Error())
		}
	case command.DoFirst:
		s.runFaultCommand(ctx, labOf(job.env), effect.Do)
	}
	return model.OpResult{}, false
}
