package debugger

import (
	"fmt"
	"time"

	"kstate/internal/debug/hold"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// This file ends pauses without the operator, like a dead man's switch. A controller that is paused or
// in slow motion does not handle broker failures in time, so it resumes by itself when a broker that
// hosts replicas dies, or when the operator has been inactive for too long. There are two time limits:
//
//   - Options.DeadMan is the normal one.
//   - Options.ReadingTime is a longer one. It applies while the operator is stepping through their own
//     request and neither the cluster nor a client needs the controller.

// isDelayed reports whether a pause or slow motion is delaying the active controller's next step.
// Time spent waiting for ZooKeeper doesn't count as a pause.
func (s *Session) isDelayed() bool {
	if !s.hasEngine() || s.onStandby() {
		return false
	}

	// An idle controller counts as delayed only while the operator is stepping through a topic
	// deletion, because the topic may then be unavailable.
	if s.opt.Engine.At() == nil {
		return s.isPausedOrSlowed() && s.hold.HasStepped()
	}

	// During such a deletion, stepping may run through an event without a keypress. That must not
	// restart the timer.
	if s.stepper.is(stepping) && s.hold.HasStepped() {
		return true
	}

	delayedByPause := s.stepper.is(paused) && !s.inFlight.hasEventStep()
	return delayedByPause || s.inSlowMotion()
}

// longestPause returns the time limit for a pause that delays only the operator's own request.
func (s *Session) longestPause() time.Duration { return max(s.opt.DeadMan, s.opt.ReadingTime) }

// pauseDeadline returns when the pause must end, in Unix milliseconds, or 0 if it isn't being timed.
func (s *Session) pauseDeadline() int64 {
	return s.pauseTimer.deadline(s.opt.DeadMan, s.longestPause())
}

// qualifiesForReadingTime reports whether the pause gets the longer limit, provided that nobody else
// needs the controller.
func (s *Session) qualifiesForReadingTime() bool {
	return s.opt.ReadingTime > s.opt.DeadMan && s.hold.IsForOperator()
}

// delaysClient reports whether a waiting client request shortens the current pause's time limit
// from Options.ReadingTime to Options.DeadMan.
func (s *Session) delaysClient() bool {
	return s.qualifiesForReadingTime() && s.hold.DelayedRequest() != ""
}

// whyNeeded returns the reason why the cluster or a client needs the controller now, or "" if there
// is none. As long as the controller is needed, the operator can extend a pause only by stepping.
func (s *Session) whyNeeded() string {
	why := s.urgentReason()
	if why == "" && s.delaysClient() {
		return "a client is waiting " + text.Printable(s.hold.DelayedRequest())
	}
	return why
}

// enforcePauseLimit resumes the controller if it has been paused or slowed for too long. It returns
// the time remaining, or 0 if no limit currently applies.
func (s *Session) enforcePauseLimit() time.Duration {
	if s.opt.DeadMan <= 0 || !s.isDelayed() {
		s.pauseTimer.stop()
		return 0
	}

	now := s.opt.Clock()
	s.pauseTimer.start(now)
	hasReadingTime := s.qualifiesForReadingTime() && s.whyNeeded() == ""
	s.pauseTimer.setNeeded(!hasReadingTime, now)
	if left := time.Duration(s.pauseDeadline()-now) * time.Millisecond; left > 0 {
		return left
	}

	// The time is up. Breakpoints and slow motion end too, or they would delay the controller again at once.
	message := s.describeTimeout(hasReadingTime)
	hadBreakpoints := s.opt.Breakpoints.disarm()
	if hadBreakpoints || s.inSlowMotion() {
		message += "; breakpoints and slow motion are off"
	}
	s.notify(model.Warn, message)
	s.autoResume(causeTimeLimit)
	return 0
}

// describeTimeout returns the message for a pause that has reached its time limit.
func (s *Session) describeTimeout(hadReadingTime bool) string {
	if hadReadingTime {
		return fmt.Sprintf("paused for %s without a keypress; resuming the controller", s.opt.ReadingTime)
	}
	if why := s.whyNeeded(); why != "" {
		return fmt.Sprintf("paused for %s without a step; resuming because %s", s.opt.DeadMan, why)
	}
	return fmt.Sprintf("paused for %s without a command; resuming because the cluster needs its controller", s.opt.DeadMan)
}

// resumeIfBrokerDied ends a pause or slow motion if a real broker that hosts replicas has died, whatever
// the time limits are. Until the controller reacts, the partitions that the broker led can't accept
// writes. A second failure could also lose records in the broker's other partitions.
//
// Breakpoints stay enabled, because operators use them to watch a failover. For the same reason, a
// controller that is stopped at a breakpoint isn't resumed.
func (s *Session) resumeIfBrokerDied() {
	dead := s.hold.DeadBroker()
	if dead == model.NoBroker || s.opt.Mode != frame.ControlMode || s.stepper.atBreakpoint() {
		return
	}

	cause := fmt.Sprintf("broker %d died", dead)
	message := cause
	if led := s.opt.Engine.View().Leads(dead); led > 0 {
		message += " while leading " + text.Plural(led, "partition")
	}
	message += "; resuming the controller"
	if s.inSlowMotion() {
		message += "; slow motion is off"
	}

	s.notify(model.Warn, message)
	s.autoResume(cause)
}

// autoResume ends a pause and slow motion without operator input. The given cause is shown in the UI.
func (s *Session) autoResume(cause string) {
	s.releaseHold(hold.Unattended)
	s.resume()
	s.pace = 0
	s.hold.EndHold()
	s.pauseTimer.stop()
	s.autoResumed = resumption{at: s.opt.Clock(), cause: cause}
}

// extendsPause reports whether c resets the pause's time limit. Commands that advance the
// controller always do. KeepPaused does so only if nothing is urgently waiting for the controller
// (see whyNeeded). Other commands can be sent automatically, so they don't show that anybody is there.
func (s *Session) extendsPause(c command.Command) bool {
	switch c.(type) {
	case command.StepBy, command.RunUntil, command.Continue:
		return true
	case command.KeepPaused:
		return s.whyNeeded() == ""
	}
	return false
}

// A resumption records when and why a pause ended automatically, for display in the UI. The zero
// value means that none has.
type resumption struct {
	at    int64  // in Unix milliseconds
	cause string // a phrase such as "broker 2 died", or causeTimeLimit
}

// causeTimeLimit is the cause of a resumption when the pause simply ran out of time.
const causeTimeLimit = ""
