package debugger

import (
	"errors"
	"fmt"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file carries out what the session's hold.Hold decides about a step that a pause or slow motion has held back.

// ErrDropped is wrapped by the error of Ask if the request has ended with a dropped step.
var ErrDropped = errors.New("the request was dropped")

// isPausedOrSlowed reports whether the operator has paused or slowed the active controller, even if it is idle.
func (s *Session) isPausedOrSlowed() bool {
	return (s.stepper.isManual() || s.pace > 0) && s.hasEngine() && s.opt.Engine.IsActive() && !s.onStandby()
}

// releaseHold notifies s.hold that a pause or slow motion is ending, and discards the pending step if
// s.hold requires it. The caller must then resume the controller.
func (s *Session) releaseHold(by hold.Exit) {
	if by != hold.ByKeypress {
		s.pauseEndedAt = time.Now()
	}
	if s.hasEngine() {
		s.hold.Release(by)
		s.dropIfDue()
	}
}

// releaseHoldByKeypress is like release, but is called when the operator presses a key to take the
// displayed step. If the controller is paused in a phase of topic deletion that erases offsets or
// logs, the keypress also permits the erasure.
func (s *Session) releaseHoldByKeypress() {
	if s.stepper.is(paused) {
		s.hold.PermitErasure()
	}
	s.releaseHold(hold.ByKeypress)
}

// approveStep reports whether the next step may be taken now. If changes in the cluster have made the
// step outdated, approveStep either pauses the controller or discards the step (see hold.Hold.Judge).
func (s *Session) approveStep() bool {
	if s.onStandby() || s.resigning {
		return !s.hold.IsDropDue()
	}
	switch s.hold.Judge() {
	case hold.Proceed:
		return true
	case hold.Stop:
		s.pause("the step is outdated")
		s.notify(model.Warn, "the step was not taken: "+hold.Explain(s.hold.Outdated()))
	case hold.Wait:
		s.dropIfDue()
	}
	return false
}

// startPoll starts a background ZooKeeper poll for s.hold if one is due. It returns the time until
// it should be called again, or 0 if no poll is scheduled.
func (s *Session) startPoll() time.Duration {
	if !s.hasEngine() {
		return 0
	}
	poll, wait := s.hold.NextPoll(time.Now())
	if poll != nil {
		perform := s.opt.Env.Perform
		s.runInBackground(func() { poll.Read(perform) }, func() { s.hold.FinishPoll(poll, time.Now()) })
	}
	return wait
}

// serveNewcomers passes the most recently polled broker registrations to Options.ServeNewcomers,
// which sends metadata to brokers that started during a pause. Those requests are not controller
// steps, so they are recorded in the history as notes.
func (s *Session) serveNewcomers() {
	if s.opt.ServeNewcomers == nil {
		return
	}
	for _, id := range s.opt.ServeNewcomers(s.hold.Registrations()) {
		text := fmt.Sprintf("broker %d registered during the pause; sending it the same metadata as the other brokers", id)
		s.acceptNow(&model.Remarked{Text: text})
	}
}

// dropStep handles the operator's command to discard the pending step by starting a new controller
// epoch. If c.Abandon is set, the request that the controller is working on is also withdrawn.
func (s *Session) dropStep(c model.DropStep) {
	var refusal error
	switch {
	case !s.isPausedOrSlowed() || !s.stepper.isManual():
		refusal = errors.New("the controller is not paused")
	case s.inFlight.hasEventStep():
		refusal = errors.New("the last step is still waiting for ZooKeeper")
	case c.Position != 0 && c.Position != s.position():
		refusal = fmt.Errorf("the controller has moved on to step %d (you saw step %d)", s.position(), c.Position)
	default:
		refusal = s.hold.Ask(c)
	}
	if refusal != nil {
		s.notify(model.Warn, "nothing was dropped: "+refusal.Error())
		return
	}
	s.dropIfDue()
	s.role.postponePause(afterDrop)
	s.resume()
}

// dropIfDue discards the pending step if s.hold has scheduled a drop. It does so by ending the
// controller epoch. If the previous step is still waiting for ZooKeeper, dropIfDue does nothing and
// must be called again later.
func (s *Session) dropIfDue() {
	if !s.hold.IsDropDue() || s.inFlight.hasEventStep() {
		return
	}
	d := s.hold.BeginDrop()
	if s.opt.Dropping != nil {
		s.opt.Dropping(d)
	}
	s.failWaiters(fmt.Errorf("%w: %s", ErrDropped, d.Input.Why))
	if s.leaderMoves.current != nil {
		s.abortLeaderMove(d.Input.Why)
	}
	s.acceptNow(&d.Input)
}

// finishDrop reports the outcome of a dropped step to the operator and to Options.Dropped.
func (s *Session) finishDrop(o *hold.Outcome) {
	if !s.opt.Engine.IsActive() {
		s.role.cancelPause()
	}
	s.notify(o.Level, o.Text)
	if o.Drop.IsAbandonment() { // the event of the new term shows only the attempt
		s.acceptNow(&model.Remarked{Text: o.Text})
	}
	// The screen keeps this one: the notices of the requests that end with a drop may follow at once.
	s.dropNotice = &model.Notice{At: s.opt.Clock(), Level: o.Level, Text: o.Text}
	if s.opt.Dropped != nil {
		s.opt.Dropped(o)
	}
}

// dropNoticeToShow returns the notice to display about the most recently discarded step, or nil if there
// is none. If the ZooKeeper connection is lost while a request is being withdrawn, it instead
// returns a warning that the withdrawal is unconfirmed.
func (s *Session) dropNoticeToShow() *model.Notice {
	if s.opt.Env.Connection().Connected {
		return s.dropNotice
	}
	if o := s.hold.Unfinished(errors.New("the connection was lost")); o != nil && o.Drop.IsAbandonment() {
		return &model.Notice{At: s.opt.Clock(), Level: o.Level, Text: o.Text}
	}
	return s.dropNotice
}
