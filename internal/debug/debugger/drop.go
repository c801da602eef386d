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

// holds reports whether the operator has paused the active controller or slowed it down, whether it has work or not.
func (s *Session) holds() bool {
	return (s.stepper.isManual() || s.pace > 0) && s.hasEngine() && s.opt.Engine.IsActive() && !s.onStandby()
}

// release ends a hold. The caller then lets the controller run.
func (s *Session) release(by hold.Exit) {
	if by != hold.ByKeypress {
		s.pauseEndedAt = time.Now()
	}
	if s.hasEngine() {
		s.hold.Release(by)
		s.dropIfDue()
	}
}

// releaseByKeypress is release for a key that takes the step on the screen.
func (s *Session) releaseByKeypress() {
	if s.stepper.is(paused) {
		s.hold.PermitErasure()
	}
	s.release(hold.ByKeypress)
}

// mayTake reports whether the next step may be taken now. It pauses the controller before one that is outdated.
func (s *Session) mayTake() bool {
	if s.onStandby() || s.resigning {
		return !s.hold.IsDropDue()
	}
	switch s.hold.Judge() {
	case hold.Proceed:
		return true
	case hold.Stop:
		s.pause("the step is outdated")
		s.notice(model.Warn, "the step was not taken: "+hold.Explain(s.hold.Outdated()))
	case hold.Wait:
		s.dropIfDue()
	}
	return false
}

// lookAround starts the hold's look at ZooKeeper if one is due. It returns when it must be called again, or 0.
func (s *Session) lookAround() time.Duration {
	if !s.hasEngine() {
		return 0
	}
	poll, wait := s.hold.NextPoll(time.Now())
	if poll != nil {
		perform := s.opt.Env.Perform
		s.inBackground(func() { poll.Read(perform) }, func() { s.hold.FinishPoll(poll, time.Now()) })
	}
	return wait
}

// serveNewcomers passes on what the last look has shown of the brokers. What is sent to them is no step, so a remark
// records it.
func (s *Session) serveNewcomers() {
	if s.opt.ServeNewcomers == nil {
		return
	}
	for _, id := range s.opt.ServeNewcomers(s.hold.Registrations()) {
		text := fmt.Sprintf("broker %d registered during the pause; sending it the same metadata as the other brokers", id)
		s.acceptNow(&model.Remarked{Text: text})
	}
}

// dropStep carries out the operator's command to drop the held step, or to abandon its request.
func (s *Session) dropStep(c model.DropStep) {
	var refusal error
	switch {
	case !s.holds() || !s.stepper.isManual():
		refusal = errors.New("the controller is not paused")
	case s.inFlight.hasEventStep():
		refusal = errors.New("the last step is still waiting for ZooKeeper")
	case c.Position != 0 && c.Position != s.position():
		refusal = fmt.Errorf("the controller has moved on to step %d (you saw step %d)", s.position(), c.Position)
	default:
		refusal = s.hold.Ask(c)
	}
	if refusal != nil {
		s.notice(model.Warn, "nothing was dropped: "+refusal.Error())
		return
	}
	s.dropIfDue()
	s.role.postponePause(afterDrop)
	s.resume()
}

// dropIfDue ends the term without the held step. If ZooKeeper has yet to answer the last step, that happens afterwards.
func (s *Session) dropIfDue() {
	if !s.hold.IsDropDue() || s.inFlight.hasEventStep() {
		return
	}
	d := s.hold.BeginDrop()
	if s.opt.Dropping != nil {
		s.opt.Dropping(d)
	}
	s.failWaiters(fmt.Errorf("%w: %s", ErrDropped, d.Input.Why))
	if s.leaders.run != nil {
		s.stopLeaders(d.Input.Why)
	}
	s.acceptNow(&d.Input)
}

// finishDrop reports how the term of a dropped step has ended.
func (s *Session) finishDrop(o *hold.Outcome) {
	if !s.opt.Engine.IsActive() {
		s.role.cancelPause()
	}
	s.notice(o.Level, o.Text)
	if o.Drop.IsAbandonment() { // the event of the new term shows only the attempt
		s.acceptNow(&model.Remarked{Text: o.Text})
	}
	// The screen keeps this one: the notices of the requests that end with a drop may follow at once.
	s.dropNotice = &model.Notice{At: s.opt.Clock(), Level: o.Level, Text: o.Text}
	if s.opt.Dropped != nil {
		s.opt.Dropped(o)
	}
}

// shownDrop returns the outcome of the last drop, or what is at risk while an abandonment waits for the connection.
func (s *Session) shownDrop() *model.Notice {
	if s.opt.Env.Connection().Connected {
		return s.dropNotice
	}
	if o := s.hold.Unfinished(errors.New("the connection was lost")); o != nil && o.Drop.IsAbandonment() {
		return &model.Notice{At: s.opt.Clock(), Level: o.Level, Text: o.Text}
	}
	return s.dropNotice
}
