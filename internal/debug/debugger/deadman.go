package debugger

import (
	"fmt"
	"time"

	"kstate/model"
)

// isHeld tells whether the controller is paused or slowed down. The cluster then has no
// controller that acts.
func (s *Session) isHeld() bool {
	return (s.stepper.is(paused) && !s.inFlight.hasEventStep() || s.pace > 0) && s.hasEngine() && !s.onStandby() && s.opt.Engine.At() != nil
}

// enforcePauseLimit continues if the pause lasted too long without a command. It returns how long it
// may still last; 0 if there is no limit at the moment.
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
	s.autoResume("")
	if s.opt.Breakpoints.disarm() || s.pace > 0 { // they would hold it again at once
		s.pace, text = 0, text+"; breakpoints and slow motion are off"
	}
	s.notice(model.Warn, text)
	return 0
}

// resumeIfLeaderDied ends a pause or slow motion when a broker that leads partitions loses its registration:
// those partitions take no writes until the controller acts. Breakpoints stay on, and one that has stopped the
// controller keeps it stopped, because they are how an operator asks to see a failover.
//
// The controller watches each broker's znode, so the input names the broker before the controller has read anything.
func (s *Session) resumeIfLeaderDied(in model.Input) {
	fired, ok := in.(*model.WatchFired)
	if !ok || fired.Kind != model.NodeDeleted || !s.opt.ResumeOnLeaderDeath || s.onStandby() {
		return
	}
	held := s.stepper.isManual() || s.pace > 0
	if !held || s.stepper.atBreakpoint() {
		return
	}
	v := s.opt.Engine.View()
	for _, id := range v.LiveOrShuttingDown() {
		if fired.Path != model.BrokerIDPath(id) || v.Leads(id) == 0 {
			continue
		}
		cause := fmt.Sprintf("broker %d died", id)
		text := fmt.Sprintf("%s while it led %s: the controller continues", cause, model.Plural(v.Leads(id), "partition"))
		if s.pace > 0 {
			s.pace = 0
			text += "; slow motion is off"
		}
		s.autoResume(cause)
		s.notice(model.Warn, text)
	}
}

// autoResume continues without the operator. The cause is empty if the time is up.
func (s *Session) autoResume(cause string) {
	s.resume()
	s.pauseTimer.stop()
	s.autoResumed = resumption{at: s.opt.Clock(), cause: cause}
}

// extendsPause tells whether a command gives the operator more time. While something urgent waits, only one that
// moves the controller on does.
func (s *Session) extendsPause(c model.Command) bool {
	switch c.(type) {
	case model.StepBy, model.RunUntil, model.Continue:
		return true
	case model.KeepPaused:
		return s.urgentReason() == ""
	}
	return false // the screen and breakpoints give other commands without an operator, too
}

// resumption tells the screen that a pause has ended without the operator. The zero value says that none has.
type resumption struct {
	at    int64  // in Unix milliseconds
	cause string // empty if the time limit was reached
}
