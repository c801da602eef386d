package debugger

import (
	"context"
	"fmt"

	"kstate/model"
)

// This file applies faults: failures that the operator injects to see how the controller reacts. A fault is
// armed until its condition matches, and then strikes a ZooKeeper operation, a step of the controller or a
// broker's answer. Some faults need a lab, a simulated cluster that kstate owns.

// Interference describes how injected faults affect a broker's response. The response is first delayed by
// Millis milliseconds, and then waits until Hold is closed. After that, if Drop is set, the connection is
// lost and the request is resent. Otherwise a non-nil Answer replaces the response.
type Interference struct {
	Millis int64
	Hold   <-chan struct{} // nil if it is not held
	Drop   bool
	Answer *model.ControlResponse
}

// Answered applies the injected faults to a broker's response and returns how its delivery must be
// altered. r is the request and a is the response. Call Answered once per response, before the
// controller receives it. It may be called from any goroutine.
func (s *Session) Answered(broker int32, r model.ControlRequest, a *model.ControlResponse) Interference {
	hits, hold := s.faults.onResponse(broker, r, s.clock())
	out := Interference{Hold: hold}
	for i := range hits {
		f := &hits[i]
		s.Remark(fmt.Sprintf("fault: %s: %s of broker %d", f, r.Kind(), broker))
		switch e := &f.Effect; e.Kind {
		case model.DelayAnswer:
			out.Millis += e.Millis
		case model.DropAnswer:
			out.Drop = true
		case model.ErrorAnswer:
			out.Answer = withError(r, a, e.Error)
		case model.DoFirst:
			s.runFaultCommand(context.Background(), s.faults.currentLab(), e.Do)
		}
	}
	return out
}

// withError returns a response to r that reports error e for every partition. If the response has
// no per-partition results, e is reported as its top-level error.
func withError(r model.ControlRequest, a *model.ControlResponse, e model.KafkaError) *model.ControlResponse {
	out := &model.ControlResponse{Error: a.Error}
	add := func(tp model.TopicPartition) {
		out.Partitions = append(out.Partitions, model.PartitionError{TopicPartition: tp, Error: e})
	}
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		for i := range r.Entries {
			add(r.Entries[i].TopicPartition)
		}
	case *model.StopReplicaRequest:
		for i := range r.Entries {
			add(r.Entries[i].TopicPartition)
		}
	}
	if out.Partitions == nil {
		out.Error = e
	}
	return out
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

// injectBeforeStep reports whether any faults fire before step. If so, it runs their commands in
// the background and performs the step once they finish.
func (s *Session) injectBeforeStep(ctx context.Context, step model.Step) bool {
	hits := s.faults.onStep(step)
	if len(hits) == 0 {
		return false
	}
	lab := labOf(s.opt.Env)
	s.inFlight.startEventStep(waitsForFault)
	s.runInBackground(func() {
		for i := range hits {
			s.runFaultCommand(ctx, lab, hits[i].Effect.Do)
		}
	}, func() {
		s.inFlight.finishEventStep()
		if !hasResult(step) { // a rerun of the history must know which inputs arrived during the wait
			s.history.SetResult(step, model.Result{At: s.latest.recordAt})
		}
		s.dispatch(step)
	})
	return true
}

// performCall performs a ZooKeeper call and applies its injected faults. If a fault supplies an
// operation's result, the operation is not sent to ZooKeeper. performCall runs outside the
// session's loop.
func (s *Session) performCall(ctx context.Context, job callJob) model.Result {
	if len(job.faults) == 0 {
		return job.env.Perform(job.call)
	}
	if job.call.Atomic {
		return s.performAtomic(ctx, job)
	}
	c := job.call
	out := model.Result{Ops: make([]model.OpResult, 0, len(c.Ops))}
	done := 0 // operations that have a result
	performUpTo := func(hi int) {
		if hi <= done {
			return
		}
		part := *c
		part.Ops = c.Ops[done:hi]
		r := job.env.Perform(&part)
		out.At = r.At
		if len(r.Ops) == 0 { // the call failed as a whole: give each operation its code
			for range part.Ops {
				r.Ops = append(r.Ops, model.OpResult{Code: r.Code})
			}
		}
		out.Ops = append(out.Ops, r.Ops...)
		done = hi
	}
	for _, h := range job.faults {
		if h.opIndex < done { // another fault has answered it
			continue
		}
		s.Remark(fmt.Sprintf("fault: %s: %s", &h.fault, &c.Ops[h.opIndex]))
		performUpTo(h.opIndex) // the earlier operations must not be affected by the fault
		if r, answered := s.injectInto(ctx, job, h); answered {
			out.Ops = append(out.Ops, r)
			out.At = s.clock()
			done = h.opIndex + 1
		}
	}
	performUpTo(len(c.Ops))
	return out
}

// performAtomic is like performCall, but for a transaction, where one failed operation fails all the others.
func (s *Session) performAtomic(ctx context.Context, job callJob) model.Result {
	for _, h := range job.faults {
		s.Remark(fmt.Sprintf("fault: %s: %s", &h.fault, &job.call.Ops[h.opIndex]))
		r, answered := s.injectInto(ctx, job, h)
		if !answered {
			continue
		}
		out := model.Result{At: s.clock(), Ops: make([]model.OpResult, len(job.call.Ops))}
		for i := range out.Ops {
			if i > h.opIndex {
				out.Ops[i].Code = model.CodeRuntimeInconsistency
			}
		}
		out.Ops[h.opIndex] = r
		return out
	}
	return job.env.Perform(job.call)
}

// injectInto applies a fault to one ZooKeeper operation. If it returns true, r replaces ZooKeeper's
// result. Otherwise the caller must still perform the operation.
func (s *Session) injectInto(ctx context.Context, job callJob, h firedFault) (r model.OpResult, answered bool) {
	op := job.call.Ops[h.opIndex]
	var err error
	switch e := &h.fault.Effect; e.Kind {
	case model.AnswerCode:
		return model.OpResult{Code: e.Code}, true
	case model.FenceFails, model.LeavesDirty:
		return model.OpResult{Check: model.CodeBadVersion, Code: model.CodeRuntimeInconsistency}, true
	case model.LostBefore, model.LostAfter:
		labOf(job.env).LoseConnection(op, e.Kind == model.LostAfter)
	case model.ExpiresSession:
		err = job.env.ExpireSession()
	case model.DoFirst:
		s.runFaultCommand(ctx, labOf(job.env), e.Do)
	}
	if err != nil {
		s.Remark(fmt.Sprintf("fault: %s: failed: %v", &h.fault, err))
	}
	return r, false
}

// armFault adds the fault in c to the fault table, or tells the operator why it can't be injected.
func (s *Session) armFault(c model.InjectFault) {
	refusal := ""
	inLab := labOf(s.opt.Env) != nil
	switch k := c.Fault.Effect.Kind; {
	case s.opt.NoFaults != "":
		refusal = s.opt.NoFaults
	case (k == model.LostBefore || k == model.LostAfter) && !inLab:
		refusal = "only the lab's ZooKeeper can lose a request"
	case k == model.DoFirst && !inLab:
		refusal = "this works only in the lab"
	case c.Position != 0 && c.Position != s.position():
		refusal = fmt.Sprintf("the controller has moved on to step %d (you saw step %d)", s.position(), c.Position)
	}
	if err := c.Fault.Check(); err != nil && refusal == "" {
		refusal = err.Error()
	}
	if refusal != "" {
		s.notify(model.Warn, "no fault injected: "+refusal)
		return
	}
	id := s.faults.arm(c.Fault)
	s.notify(model.Info, fmt.Sprintf("fault %d is armed: %s", id, &c.Fault))
}

func (s *Session) clearFault(c model.ClearFault) {
	if !s.faults.clear(c.ID) {
		s.notify(model.Warn, fmt.Sprintf("there is no fault %d", c.ID))
		return
	}
	if c.ID != 0 {
		s.notify(model.Info, fmt.Sprintf("fault %d cleared", c.ID))
	}
}

func (s *Session) releaseResponses(c model.ReleaseAnswers) {
	n := s.faults.release(c.Broker)
	if n == 0 {
		s.notify(model.Warn, "no responses are held back")
		return
	}
	s.notify(model.Info, "released "+model.Plural(n, "answer"))
}
