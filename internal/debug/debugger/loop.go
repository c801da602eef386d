package debugger

import (
	"context"
	"time"

	"kstate/model"
)

// This file has the session's loop: the one goroutine that may touch the engine, which is the controller's
// state machine. The loop gives the engine its inputs, such as ZooKeeper notifications, and takes the steps
// that it offers, such as ZooKeeper calls and state transitions.

// stepsAtOnce is how many steps the loop takes before it looks for new inputs and commands.
const stepsAtOnce = 256

// Run runs the session's loop until ctx is done, and then closes the engine.
func (s *Session) Run(ctx context.Context) {
	defer close(s.ended)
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
		s.serveNewcomers()
		s.dropIfDue()
		s.resumeIfBrokerDied()
		moreAdminSteps := false
		for range stepsAtOnce {
			if moreAdminSteps = s.takeAdminSteps(ctx); !moreAdminSteps {
				break
			}
		}
		for range stepsAtOnce {
			if !s.takeStep(ctx) {
				break
			}
		}

		s.resumeIfBrokerDied()
		s.resumeIfDone()
		s.updatePostponedPause() // on standby, a pause waits until kstate is the controller
		// Each of these calls does what is due, and returns when it must be called again, or 0.
		pauseLeft := s.enforcePauseLimit()
		nextRead := s.startPoll()
		nextBatch := s.advanceLeaderMove()
		wait := s.publishFrame()
		for _, due := range [...]time.Duration{pauseLeft, nextRead, nextBatch, s.paceWait()} {
			if due > 0 {
				wait = min(wait, due)
			}
		}
		if moreAdminSteps || s.checkNextStep() != nil || s.hasQueuedWork() {
			continue
		}
		if !s.inFlight.hasOrdinaryCall() { // waiting for ZooKeeper counts as work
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

// beginWork tells the lab's clock that the controller is busy. The clock waits for unfinished work
// so that a slow machine doesn't cause timeouts. Each call also ends the previous unit of work, so
// that a controller stuck in an endless loop can't stop the clock forever.
func (s *Session) beginWork() {
	next := s.opt.LabClock.Work()
	s.endWork()
	s.workDone = next
}

// endWork ends the unit of work started by beginWork, if any.
func (s *Session) endWork() {
	if s.workDone != nil {
		s.workDone()
		s.workDone = nil
	}
}

// drainInbox processes the work queued by other goroutines. Inputs are handled before jobs, which
// carry call results, because ZooKeeper delivers a watch notification before any response that
// reflects the change. Commands stay queued while the engine is being replaced.
func (s *Session) drainInbox(ctx context.Context) {
	inputs, jobs, commands := s.inbox.take(!s.replacing)
	s.dirty = s.dirty || len(inputs)+len(jobs)+len(commands) > 0
	for _, in := range inputs {
		if !s.interceptListReassignments(in.Of) {
			s.accept(in)
		}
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

// accept records an input and passes it to the engine. If there is currently no engine, the input
// was meant for the previous one and is discarded.
func (s *Session) accept(in model.TimedInput) {
	if !s.hasEngine() {
		return
	}
	s.opt.Journal.Input(in)
	r := s.record(model.Record{At: in.At, Input: in.Of})
	if _, remark := in.Of.(*model.Remarked); remark {
		return // a remark only annotates the history
	}
	s.hold.Input(in.Of)
	s.opt.Engine.Accept(in)
	if endsRole(in.Of) && s.opt.Engine.IsActive() {
		s.loseRole()
	}
	s.checkBreakpoints(&r, nil)
	if _, expired := in.Of.(*model.SessionExpired); expired && s.resigning {
		// An expired session empties the engine's event queue. If that dropped the shutdown, the engine would
		// become the controller again while kstate quits.
		s.acceptNow(&model.Stopping{})
	}
}

// acceptNow calls accept with the current time, for inputs that originate in the session's loop.
func (s *Session) acceptNow(in model.Input) { s.accept(model.TimedInput{At: s.opt.Clock(), Of: in}) }

// runInLoop queues f to run on the loop's goroutine and returns without waiting. It may be called from
// any goroutine.
func (s *Session) runInLoop(f func()) { s.inbox.addJob(f) }

// runInBackground runs work on a new goroutine and then calls done on the loop's goroutine, unless the
// engine has been replaced in the meantime. It must be called from the loop.
func (s *Session) runInBackground(work, done func()) {
	generation := s.generation
	go func() {
		work()
		s.runInLoop(func() {
			if s.generation == generation {
				done()
			}
		})
	}()
}

// hasQueuedWork reports whether drainInbox has anything to do.
func (s *Session) hasQueuedWork() bool { return s.inbox.hasWork(!s.replacing) }
