package debugger

import (
	"context"
	"errors"
	"fmt"

	"kstate/model"
)

// This file applies faults: failures that the operator injects to see how the controller reacts. A fault
// is armed until its condition matches, and then fires on a step of the controller, a ZooKeeper operation
// or a broker's response (for those, see fault_responses.go). Some faults need a lab, a simulated cluster
// that kstate owns.

// armFault adds the fault in c to the fault table, or tells the operator why it can't be injected.
func (s *Session) armFault(c model.InjectFault) {
	if err := s.checkFault(c); err != nil {
		s.notify(model.Warn, "no fault injected: "+err.Error())
		return
	}
	id := s.faults.arm(c.Fault)
	s.notify(model.Info, fmt.Sprintf("fault %d is armed: %s", id, &c.Fault))
}

// checkFault returns the reason why the fault in c can't be injected, or nil.
func (s *Session) checkFault(c model.InjectFault) error {
	kind := c.Fault.Effect.Kind
	inLab := labOf(s.opt.Env) != nil
	switch {
	case s.opt.NoFaults != "":
		return errors.New(s.opt.NoFaults)
	case (kind == model.LostBefore || kind == model.LostAfter) && !inLab:
		return errors.New("only the lab's ZooKeeper can lose a request")
	case kind == model.DoFirst && !inLab:
		return errors.New("this works only in the lab")
	case c.Position != noPosition && c.Position != s.position():
		return errors.New(s.describeMovedOn(c.Position))
	}
	return c.Fault.Check()
}

// clearFault handles the operator's command to remove one fault or all of them.
func (s *Session) clearFault(c model.ClearFault) {
	found := s.faults.clear(c.ID)
	if !found {
		s.notify(model.Warn, fmt.Sprintf("there is no fault %d", c.ID))
		return
	}
	if c.ID != allFaults {
		s.notify(model.Info, fmt.Sprintf("fault %d cleared", c.ID))
	}
}

// runFaultCommand executes a fault's command in lab and adds the result to the history. It runs
// outside the session's loop.
func (s *Session) runFaultCommand(ctx context.Context, lab Lab, c model.Command) {
	text, err := lab.Operate(ctx, c)
	if err != nil {
		text = "failed: " + err.Error()
	}
	s.Remark("fault: " + model.CommandText(c) + ": " + text)
}

// injectBeforeStep runs the commands of any faults that fire before step, in the background, and
// performs the step once they finish. If no fault fires, it returns false and the caller must perform
// the step.
func (s *Session) injectBeforeStep(ctx context.Context, step model.Step) (injected bool) {
	faults := s.faults.onStep(step)
	if len(faults) == 0 {
		return false
	}

	lab := labOf(s.opt.Env)
	runCommands := func() {
		for i := range faults {
			s.runFaultCommand(ctx, lab, faults[i].Effect.Do)
		}
	}
	performStep := func() {
		s.inFlight.finishEventStep()

		// A rerun of the history must know which inputs arrived during the wait. The history notes
		// that along with a result, so give the step one if it won't get its own.
		if !hasResult(step) {
			s.history.SetResult(step, model.Result{At: s.latest.recordAt})
		}
		s.dispatch(step)
	}

	s.inFlight.startEventStep(waitsForFault)
	s.runInBackground(runCommands, performStep)
	return true
}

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
		s.Remark(fmt.Sprintf("fault: %s: %s", &fired.fault, &ops[fired.opIndex]))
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
		s.Remark(fmt.Sprintf("fault: %s: %s", &fired.fault, &ops[fired.opIndex]))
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
	case model.AnswerCode:
		return model.OpResult{Code: effect.Code}, true
	case model.FenceFails, model.LeavesDirty:
		// Fail the check of the controller epoch that guards the write.
		return model.OpResult{Check: model.CodeBadVersion, Code: model.CodeRuntimeInconsistency}, true
	case model.LostBefore, model.LostAfter:
		labOf(job.env).LoseConnection(job.call.Ops[fired.opIndex], effect.Kind == model.LostAfter)
	case model.ExpiresSession:
		if err := job.env.ExpireSession(); err != nil {
			s.Remark(fmt.Sprintf("fault: %s: failed: %v", &fired.fault, err))
		}
	case model.DoFirst:
		s.runFaultCommand(ctx, labOf(job.env), effect.Do)
	}
	return model.OpResult{}, false
}
