package debugger

import (
	"errors"
	"fmt"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// While the controller is paused or in slow motion (a "hold"), the cluster keeps changing, so the
// controller's pending step can become outdated and harmful. Such a step can be dropped, and its
// request abandoned (package hold defines these words).
//
// The session's hold.Hold makes these decisions (see hold.go), and this file carries them out. Once the
// Hold has scheduled a drop, dropIfDue starts it, and finishDrop later reports the outcome.

// ErrDropped is wrapped by the error that Ask returns if its request ended with a dropped step.
var ErrDropped = errors.New("the request was dropped")

// dropStep handles the operator's command to drop the pending step. If c.Abandon is set, the request
// that the controller is working on is also abandoned.
func (s *Session) dropStep(c command.DropStep) error {
	if err := s.scheduleDrop(c); err != nil {
		return s.refuse(model.Warn, "nothing was dropped: "+err.Error())
	}
	s.dropIfDue()

	// The controller must run to start its new epoch. It is paused again afterwards.
	s.role.postponePause(afterDrop)
	s.resume()
	return nil
}

// scheduleDrop asks s.hold to schedule the drop that c requests, or returns the reason why it can't.
func (s *Session) scheduleDrop(c command.DropStep) error {
	switch {
	case !s.isPausedOrSlowed() || !s.stepper.isManual():
		return errors.New("the controller is not paused")
	case s.inFlight.hasEventStep():
		return errors.New("the last step is still waiting for ZooKeeper")
	case c.Position != noPosition && c.Position != s.position():
		return errors.New(s.describeMovedOn(c.Position))
	}
	return s.hold.RequestDrop(c)
}

// dropIfDue drops the pending step if s.hold has scheduled a drop. If the previous step is still
// waiting for ZooKeeper, dropIfDue does nothing and must be called again later.
func (s *Session) dropIfDue() {
	if !s.hold.IsDropDue() || s.inFlight.hasEventStep() {
		return
	}

	drop := s.hold.BeginDrop()
	if s.opt.Dropping != nil {
		s.opt.Dropping(drop)
	}

	// The operator's requests end with the controller epoch.
	s.failWaiters(fmt.Errorf("%w: %s", ErrDropped, drop.Input.Why))
	if s.leaderMoves.isRunning() {
		s.abortLeaderMove(drop.Input.Why)
	}

	s.acceptNow(&drop.Input)
}

// finishDrop reports the outcome of a dropped step to the operator and to Options.Dropped.
func (s *Session) finishDrop(outcome *hold.Outcome) {
	if !s.opt.Engine.IsActive() {
		s.role.cancelPause()
	}
	s.notify(outcome.Level, outcome.Text)

	// In the history, the new epoch's event shows only the attempt to abandon a request, not the outcome.
	if outcome.Drop.IsAbandonment() {
		s.acceptNow(&model.Remarked{Text: outcome.Text})
	}

	// Keep a copy on the screen, because notices about the requests that ended may follow at once.
	s.dropNotice = &frame.Notice{At: s.opt.Clock(), Level: outcome.Level, Text: outcome.Text}

	if s.opt.Dropped != nil {
		s.opt.Dropped(outcome)
	}
}

// dropNoticeToShow returns the notice to display about the most recently dropped step, or nil if there
// is none. If the ZooKeeper connection is lost while a request is being withdrawn, it instead
// returns a warning that the withdrawal is unconfirmed.
func (s *Session) dropNoticeToShow() *frame.Notice {
	if s.opt.Env.Connection().Connected {
		return s.dropNotice
	}

	outcome := s.hold.UnfinishedDrop(errors.New("the connection was lost"))
	if outcome != nil && outcome.Drop.IsAbandonment() {
		return &frame.Notice{At: s.opt.Clock(), Level: outcome.Level, Text: outcome.Text}
	}
	return s.dropNotice
}
