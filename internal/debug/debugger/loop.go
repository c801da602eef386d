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

// Run runs the session's loop. When ctx ends, it closes the engine and returns.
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
		s.deferPause() // on standby, a pause waits until kstate is the controller
		// Each of these calls does what is due, and returns when it must be called again, or 0.
		pauseLeft := s.enforcePauseLimit()
		nextRead := s.lookAround()
		nextBatch := s.advanceLeaderMove()
		wait := s.publishFrame()
		for _, due := range [...]time.Duration{pauseLeft, nextRead, nextBatch, s.paceWait()} {
			if due > 0 {
				wait = min(wait, due)
			}
		}
		if moreAdminSteps || s.runnableStep() != nil || s.hasQueuedWork() {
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

// beginWork tells the clock of a simulated cluster that the controller is busy. That clock waits for
// unfinished work, so that a slow machine causes no timeouts. beginWork also ends the previous piece of work:
// otherwise a controller in an endless loop would stop the clock for good.
func (s *Session) beginWork() {
	next := s.opt.LabClock.Work()
	s.endWork()
	s.workDone = next
}

// endWork ends the piece of work that beginWork announced, if there is one.
func (s *Session) endWork() {
	if s.workDone != nil {
		s.workDone()
		s.workDone = nil
	}
}

// drainInbox handles what other goroutines have queued. Inputs come before jobs, which carry the results of
// calls, because ZooKeeper delivers a notification before any reply that shows the change. Commands wait
// while the engine is being replaced.
func (s *Session) drainInbox(ctx context.Context) {
	inputs, jobs, commands := s.inbox.take(!s.replacing)
	s.dirty = s.dirty || len(inputs)+len(jobs)+len(commands) > 0
	for _, in := range inputs {
		if !s.answerListing(in.Of) {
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

// accept records an input and gives it to the engine. If there is no engine, the input was meant for the
// previous one, and is dropped.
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

// acceptNow is accept for an input that arises in the loop itself, at the current time.
func (s *Session) acceptNow(in model.Input) { s.accept(model.TimedInput{At: s.opt.Clock(), Of: in}) }

// inLoop queues f to run on the loop's goroutine. Any goroutine may call it, and it does not wait for f.
func (s *Session) inLoop(f func()) { s.inbox.addJob(f) }

// inBackground runs work on a new goroutine, and then done in the loop. done is skipped if the engine has
// been replaced in the meantime. Only the loop may call it.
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
