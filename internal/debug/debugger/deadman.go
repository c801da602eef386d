package debugger

import (
	"fmt"
	"time"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file ends pauses without the operator, like a dead man's switch. A controller that is paused or in
// slow motion does not handle broker failures in time. So it continues by itself after Options.DeadMan
// without a command, or when a broker that has replicas dies.

// isHeld reports whether the operator keeps the active controller from its next step, by a pause or by slow motion.
// A controller that waits for the result of its last step is held up by ZooKeeper, not by the pause. A stepped
// deletion counts even if the controller is idle, because its topic may be out of service.
func (s *Session) isHeld() bool {
	if !s.hasEngine() || s.onStandby() {
		return false
	}
	if s.opt.Engine.At() == nil {
		return s.holds() && s.hold.HasStepped()
	}
	if s.stepper.is(stepping) && s.hold.HasStepped() { // an event that is passed without a key must not renew the limit
		return true
	}
	heldByPause := s.stepper.is(paused) && !s.inFlight.hasEventStep()
	return heldByPause || s.pace > 0
}

// longestPause is the limit of a pause that keeps only the operator's own request waiting.
func (s *Session) longestPause() time.Duration { return max(s.opt.DeadMan, s.opt.ReadingTime) }

func (s *Session) pauseDeadline() int64 {
	return s.pauseTimer.deadline(s.opt.DeadMan, s.longestPause())
}

func (s *Session) grantsReadingTime() bool {
	return s.opt.ReadingTime > s.opt.DeadMan && s.hold.IsForOperator()
}

// delaysClient reports whether a client's request takes the reading time away.
func (s *Session) delaysClient() bool { return s.grantsReadingTime() && s.hold.DelayedRequest() != "" }

// whyNeeded returns what waits for the controller, so that only a step extends the pause; or "".
func (s *Session) whyNeeded() string {
	why := s.urgentReason()
	if why == "" && s.delaysClient() {
		return "a client is waiting " + model.Printable(s.hold.DelayedRequest())
	}
	return why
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
	hasTime := s.grantsReadingTime() && s.whyNeeded() == ""
	s.pauseTimer.setNeeded(!hasTime, now)
	if left := time.Duration(s.pauseDeadline()-now) * time.Millisecond; left > 0 {
		return left
	}
	text := fmt.Sprintf("paused for %s without a command; resuming because the cluster needs its controller", s.opt.DeadMan)
	if hasTime {
		text = fmt.Sprintf("paused for %s without a keypress; resuming the controller", s.opt.ReadingTime)
	} else if why := s.whyNeeded(); why != "" {
		text = fmt.Sprintf("paused for %s without a step; resuming because %s", s.opt.DeadMan, why)
	}
	if s.opt.Breakpoints.disarm() || s.pace > 0 { // they would hold it again at once
		text += "; breakpoints and slow motion are off"
	}
	s.notice(model.Warn, text)
	s.autoResume("")
	return 0
}

// resumeIfBrokerDied ends a pause or slow motion if a broker that has died during it has replicas. The partitions that
// it leads take no writes until the controller acts, and the others could lose records by a second failure.
// Breakpoints stay on, and one that has stopped the controller keeps it stopped, because they are how an operator asks
// to see a failover.
func (s *Session) resumeIfBrokerDied() {
	dead := s.hold.DeadBroker()
	if dead == model.NoBroker || !s.opt.ResumeOnBrokerDeath || s.stepper.atBreakpoint() {
		return
	}
	cause := fmt.Sprintf("broker %d died", dead)
	text := cause
	if led := s.opt.Engine.View().Leads(dead); led > 0 {
		text += " while leading " + model.Plural(led, "partition")
	}
	text += "; resuming the controller"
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
// whyNeeded), only a command that advances the controller does.
func (s *Session) extendsPause(c model.Command) bool {
	switch c.(type) {
	case model.StepBy, model.RunUntil, model.Continue:
		return true
	case model.KeepPaused:
		return s.whyNeeded() == ""
	}
	return false // other commands can be sent automatically, and do not show that anybody is there
}

// resumption tells the screen that a pause has ended without the operator. The zero value says that none has.
type resumption struct {
	at    int64  // in Unix milliseconds
	cause string // empty if the time limit was reached
}
