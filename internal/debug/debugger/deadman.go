package debugger

import (
	"fmt"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file ends pauses without the operator, like a dead man's switch. A controller that is paused or in
// slow motion does not handle broker failures in time. So it continues by itself after Options.DeadMan
// without a command, or when a broker that leads partitions dies.

// isHeld reports whether the operator keeps the active controller from its next step, by a pause or by slow motion.
// A controller that waits for the result of its last step is held up by ZooKeeper, not by the pause.
func (s *Session) isHeld() bool {
	heldByPause := s.stepper.is(paused) && !s.inFlight.hasEventStep()
	return (heldByPause || s.pace > 0) && s.hasEngine() && !s.onStandby() && s.opt.Engine.At() != nil
}

// enforcePauseLimit resumes a controller that has been held for too long. It returns the time that remains,
// or 0 if no limit applies at the moment.
func (s *Session) enforcePauseLimit() time.Duration {
	if s.opt.DeadMan <= 0 || !s.isHeld() {
		s.pauseTimer.stop()
		return 0
	}
	now := s.opt.Clock()
	s.pauseTimer.start(now)
	if left := time.Duration(s.pauseTimer.deadline(s.opt.DeadMan)-now) * time.Millisecond; left > 0 {
		return left
	}
	text := fmt.Sprintf("paused for %s without a command: the controller continues, because the cluster needs it", s.opt.DeadMan)
	if urgent := s.urgentReason(); urgent != "" {
		text = fmt.Sprintf("paused for %s without a step: the controller continues, because %s", s.opt.DeadMan, urgent)
	}
	if s.opt.Breakpoints.disarm() || s.pace > 0 { // they would hold it again at once
		text += "; breakpoints and slow motion are off"
	}
	s.notice(model.Warn, text)
	s.autoResume("")
	return 0
}

// resumeIfLeaderDied ends a pause or slow motion if a broker that has died during it leads partitions: they take no
// writes until the controller acts. Breakpoints stay on, and one that has stopped the controller keeps it stopped,
// because they are how an operator asks to see a failover.
func (s *Session) resumeIfLeaderDied() {
	dead := s.hold.DeadLeader()
	if dead == model.NoBroker || !s.opt.ResumeOnLeaderDeath || s.stepper.atBreakpoint() {
		return
	}
	cause := fmt.Sprintf("broker %d died", dead)
	text := fmt.Sprintf("%s while it led %s: the controller continues", cause, model.Plural(s.opt.Engine.View().Leads(dead), "partition"))
	if s.pace > 0 {
		text += "; slow motion is off"
	}
	s.notice(model.Warn, text)
	s.autoResume(cause)
}

// autoResume ends a pause and slow motion without the operator, and tells the screen the cause, which is empty if the
// time is up.
func (s *Session) autoResume(cause string) {
	s.release(hold.Unattended)
	s.resume()
	s.pace = 0
	s.pauseTimer.stop()
	s.autoResumed = resumption{at: s.opt.Clock(), cause: cause}
}

// extendsPause reports whether a command restarts the time limit. While clients wait for the controller (see
// urgentReason), only a command that advances the controller does.
func (s *Session) extendsPause(c model.Command) bool {
	switch c.(type) {
	case model.StepBy, model.RunUntil, model.Continue:
		return true
	case model.KeepPaused:
		return s.urgentReason() == ""
	}
	return false // other commands can be sent automatically, and do not show that anybody is there
}

// resumption tells the screen that a pause has ended without the operator. The zero value says that none has.
type resumption struct {
	at    int64  // in Unix milliseconds
	cause string // empty if the time limit was reached
}
