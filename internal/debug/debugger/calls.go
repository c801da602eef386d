package debugger

import (
	"context"

	"kstate/model"
)

// This file performs the ZooKeeper calls of the controller's events on another goroutine, so that the
// session's loop doesn't wait for them. For the calls of admin requests, see admin_steps.go.

// A callJob holds a ZooKeeper call and everything needed to perform it outside the session's loop.
type callJob struct {
	call       *model.Call
	env        Environment
	generation int          // Session.generation at the start; the result is ignored if that has changed
	faults     []firedFault // the injected faults that apply to the call
	journalSeq uint64       // the number of the call's entry in the journal
}

// newCallJob returns a job that performs call in the session's current environment.
func (s *Session) newCallJob(call *model.Call, faults []firedFault, journalSeq uint64) callJob {
	return callJob{call: call, env: s.opt.Env, generation: s.generation, faults: faults, journalSeq: journalSeq}
}

// startEventCall hands the current event's ZooKeeper call to callWorker.
func (s *Session) startEventCall(call *model.Call) {
	journalSeq := s.opt.Journal.Step(s.opt.Clock(), s.opt.Engine.EventSeq(), 0, call)
	faults := s.faults.onCall(call, s.opt.Engine.HasOpenRequests())
	if len(faults) > 0 {
		s.inFlight.startEventStep(waitsForFault)
	} else {
		s.inFlight.startEventStep(waitsForZooKeeper)
	}
	s.calls <- s.newCallJob(call, faults, journalSeq)
}

// callWorker performs the ZooKeeper calls made by events, one at a time, and passes each result
// back to the session's loop.
func (s *Session) callWorker(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-s.calls:
			result := s.performCall(ctx, job)
			s.runInLoop(func() {
				if s.generation == job.generation {
					s.inFlight.finishEventStep()
					s.hold.AddStepped(job.call, &result)
					s.recordResult(job.journalSeq, job.call, result)
					s.settle(job.call, result)
				}
			})
		}
	}
}
