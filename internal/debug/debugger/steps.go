package debugger

import (
	"context"

	"kstate/model"
)

// takeStep takes the next step if it may be taken; true if more may follow.
func (s *Session) takeStep(ctx context.Context) bool {
	step := s.runnableStep()
	if step == nil {
		return false
	}
	return s.perform(ctx, step)
}

// perform performs the next step, after what faults want to be done before it; true if more
// may follow.
func (s *Session) perform(ctx context.Context, step model.Step) bool {
	switch step.(type) {
	case *model.Begin, *model.Call:
		s.beginWork()
	}
	s.recordStep(step)
	s.dirty = true
	if s.injectBeforeStep(ctx, step) {
		return false
	}
	return s.dispatch(step)
}

// dispatch performs the next step. A call is performed outside the loop, and its result
// comes back as a job.
func (s *Session) dispatch(step model.Step) bool {
	if call, ok := step.(*model.Call); ok {
		seq := s.opt.Journal.Step(s.opt.Clock(), s.opt.Engine.EventSeq(), 0, step)
		hits := s.faults.onCall(call, s.opt.Engine.HasOpenRequests())
		wait := waitsForZooKeeper
		if len(hits) > 0 {
			wait = waitsForFault
		}
		s.inFlight.startEventStep(wait)
		s.calls <- callJob{call, s.opt.Env, s.generation, hits, seq}
		return false
	}
	if link, ok := step.(*model.Link); ok && !link.Up {
		s.faults.release(link.Broker.ID) // nobody waits for its answers any more
	}
	s.settle(step, s.performNow(step, s.opt.Engine.EventSeq(), 0))
	return true
}

// performNow performs a step that needs no waiting, of the event or of the admin request
// with that number, right after its record was made. The journal gets it first if something
// outside is done for it.
func (s *Session) performNow(step model.Step, event, aside uint64) model.Result {
	j := s.opt.Journal
	if !Performed(step) {
		r := model.Result{At: s.recordedAt}
		j.Taken(r.At, event, aside, step)
		return r
	}
	n := j.Step(s.opt.Clock(), event, aside, step)
	r := model.Result{At: s.opt.Clock()}
	if reply, ok := replyToOperator(step); ok {
		s.handleReply(reply)
	} else {
		r = s.opt.Env.Perform(step)
	}
	s.recordResult(n, step, r)
	return r
}

// Performed tells whether something outside is done for a step. The journal then has the
// step and its result apart.
func Performed(step model.Step) bool {
	_, local := step.(*model.Watch)
	return step.Grain() == model.IOGrain && !local
}

func (s *Session) settle(step model.Step, r model.Result) {
	s.trackElection(step)
	s.opt.Engine.Settle(r)
	s.stepsTaken++
	end, endsEvent := step.(*model.End)
	s.stepper.stepTaken(endsEvent && s.opt.Engine.At() == nil)
	if !endsEvent {
		return
	}
	if _, shut := end.Event.Event.(*model.ShutdownEventThread); shut && s.resigning && !s.stopped {
		s.stopped = true // it will not become the controller again
		close(s.resigned)
	}
	s.role.eventEnded(end.Event.Event)
	s.reportTakeoverFailure()
	s.opt.Env.EventEnded(end.Event.Event, s.opt.Engine.View(), s.opt.Engine.IsActive())
}

// callJob is a ZooKeeper call with all that is needed to perform it outside the loop.
type callJob struct {
	call       *model.Call
	env        Environment
	generation int     // Session.generation at the start; the result is dropped if that has changed
	hits       []opHit // the injected faults that apply to the call
	journalSeq uint64  // the number of the call's entry in the journal
}

// callWorker performs calls one at a time.
func (s *Session) callWorker(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-s.calls:
			r := s.performCall(ctx, job)
			s.inLoop(func() {
				if s.generation == job.generation {
					s.inFlight.finishEventStep()
					s.recordResult(job.journalSeq, job.call, r)
					s.settle(job.call, r)
				}
			})
		}
	}
}

// takeAdminSteps takes the steps of admin requests, which go on while the controller is paused.
// Each call is performed outside the loop, on its own. It takes one step of each request;
// true if more may follow.
func (s *Session) takeAdminSteps(ctx context.Context) (more bool) {
	if s.replacing {
		return false
	}
	for _, a := range s.opt.Engine.Asides() {
		if s.inFlight.hasAdminStep(a.ID, a.Step) {
			continue
		}
		s.checkBreakpoints(new(s.record(model.Record{At: s.opt.Clock(), Step: a.Step, Aside: a.ID, Origin: s.opt.Engine.Origin(a.ID)})))
		s.dirty = true
		call, ok := a.Step.(*model.Call)
		if !ok {
			s.opt.Engine.SettleAside(a.ID, s.performNow(a.Step, 0, a.ID))
			more = true
			continue
		}
		s.inFlight.startAdminStep(a.ID, a.Step)
		s.startAdminCall(ctx, a.ID, call)
	}
	return more
}

func (s *Session) startAdminCall(ctx context.Context, id uint64, call *model.Call) {
	hits := s.faults.onCall(call, false) // an admin request has no unsent requests to brokers
	seq := s.opt.Journal.Step(s.opt.Clock(), 0, id, call)
	job := callJob{call, s.opt.Env, s.generation, hits, seq}
	go func() {
		r := s.performCall(ctx, job)
		s.inLoop(func() {
			if s.generation == job.generation {
				s.inFlight.finishAdminStep(id)
				s.recordResult(seq, call, r)
				s.opt.Engine.SettleAside(id, r)
			}
		})
	}()
}

// recordStep records a step before it is performed, and shows its transition.
func (s *Session) recordStep(step model.Step) {
	if r := s.record(model.Record{At: s.opt.Clock(), Step: step, Stop: s.next.Stop, Origin: s.opt.Engine.Origin(0)}); r.IsTransition() {
		s.lastPhase, s.lastTransitionAt = r.Phase(), r.At
	}
	s.next = model.Record{}
	switch step.(type) {
	case *model.MovePartition, *model.RefusePartition:
		s.partitionMove = step
	case *model.MoveReplica, *model.RefuseReplica:
		s.replicaMove = step
	}
}

// recordResult records the result of the step that has that number in the journal.
func (s *Session) recordResult(n uint64, step model.Step, r model.Result) {
	s.opt.Journal.Settled(n, step, r)
	if hasResult(step) {
		s.history.SetResult(step, r)
	}
	if s.external != nil {
		s.external.Settled(step, &r)
	}
}

func (s *Session) record(r model.Record) model.Record {
	s.positions++
	r.Position, r.EventSeq = s.positions, s.opt.Engine.EventSeq()
	s.recordedAt = r.At
	kept := r
	if s.opt.HistoryBytes > 0 {
		if kept.Digest = s.opt.Engine.Digest(); s.history.NeedsMoment(&r) {
			m := MomentOf(s.opt.Engine)
			m.Znodes, m.Brokers, m.Channels = s.opt.Znodes(), s.opt.Env.Brokers(m.View), s.opt.Env.Channels()
			kept.Before = m
		}
	}
	if s.external != nil {
		if kept.Before != nil && !s.inFlight.hasEventStep() {
			s.external.Checkpoint(kept.Before, s.opt.Engine)
		}
		s.external.Take(&r, s.opt.Engine)
	}
	s.history.Append(kept)
	if s.log != nil {
		s.log.Record(s.opt.Engine.Config().ID, s.opt.Engine.Epoch(), r)
	}
	for _, tell := range s.opt.Recorded {
		tell(r)
	}
	return r
}
