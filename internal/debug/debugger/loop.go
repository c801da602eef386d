package debugger

import (
	"context"
	"time"

	"kstate/model"
)

// Run is the loop. When ctx ends, it closes the engine and returns.
func (s *Session) Run(ctx context.Context) {
	defer func() { s.opt.Engine.Close() }()
	defer s.endWork()
	go s.callWorker(ctx)
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for ctx.Err() == nil {
		if s.workDone == nil {
			s.beginWork()
		}
		s.drainInbox(ctx)
		more := false
		for range stepsAtOnce {
			if more = s.takeAdminSteps(ctx); !more {
				break
			}
		}
		for range stepsAtOnce {
			if !s.takeStep(ctx) {
				break
			}
		}

		s.deferPause()
		left, pause := s.enforcePauseLimit(), s.advanceLeaderMove()
		wait := s.publishFrame()
		if pause > 0 {
			wait = min(wait, pause)
		}
		if slow := s.paceWait(); slow > 0 {
			wait = min(wait, slow)
		}
		if left > 0 {
			wait = min(wait, left)
		}
		if more || s.runnableStep() != nil || s.hasQueuedWork() {
			continue
		}
		if !s.inFlight.hasOrdinaryCall() {
			s.endWork()
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
		case <-s.wake:
		case <-timer.C:
		}
	}
}

// beginWork tells a lab's clock that a piece of work begins, in place of the one before. Each event is one, and
// each call begins another: a controller that goes round in circles must not stop the time.
func (s *Session) beginWork() {
	next := s.opt.LabClock.Work()
	s.endWork()
	s.workDone = next
}

func (s *Session) endWork() {
	if s.workDone != nil {
		s.workDone()
		s.workDone = nil
	}
}

// drainInbox takes what has come from outside, inputs before the results of calls. Commands wait
// while the lab is being reset.
func (s *Session) drainInbox(ctx context.Context) {
	inputs, jobs, commands := s.inbox.take(!s.replacing)
	s.dirty = s.dirty || len(inputs)+len(jobs)+len(commands) > 0
	for _, in := range inputs {
		s.accept(in)
	}
	for _, f := range jobs {
		f()
	}
	for i, c := range commands {
		if s.replacing {
			s.inbox.requeue(commands[i:])
			break
		}
		s.handleCommand(ctx, c)
	}
}

// accept gives an input to the engine. If there is none, the input comes from an
// environment that is being closed, and is dropped.
func (s *Session) accept(in model.TimedInput) {
	if !s.hasEngine() {
		return
	}
	s.opt.Journal.Input(in)
	if _, remark := in.Of.(*model.Remarked); remark {
		s.record(model.Record{At: in.At, Input: in.Of})
		return
	}
	r := s.record(model.Record{At: in.At, Input: in.Of})
	s.role.observeInput(in.Of, s.opt.Engine.IsActive())
	s.resumeIfLeaderDied(in.Of)
	s.opt.Engine.Accept(in)
	s.checkBreakpoints(&r)
}

// acceptNow is accept for an input that arises in the loop itself, at the current time.
func (s *Session) acceptNow(in model.Input) { s.accept(model.TimedInput{At: s.opt.Clock(), Of: in}) }

// inLoop queues f to run on the loop's goroutine. Any goroutine may call it, and it does not wait for f.
func (s *Session) inLoop(f func()) { s.inbox.addJob(f) }

// inBackground runs work outside the loop, and then done in the loop. done is left out if the
// engine was replaced meanwhile. Call it in the loop.
func (s *Session) inBackground(work, done func()) {
	generation := s.generation
	go func() {
		work()
		s.inLoop(func() {
			if s.generation == generation {
				done()
			}
		})
	}()
}

// hasQueuedWork reports whether drainInbox has anything to do.
func (s *Session) hasQueuedWork() bool { return s.inbox.hasWork(!s.replacing) }
