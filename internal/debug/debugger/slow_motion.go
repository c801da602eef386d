package debugger

import "time"

// inSlowMotion reports whether the operator has limited the controller's pace.
func (s *Session) inSlowMotion() bool { return s.pace > 0 }

// isAtFullSpeed reports whether the controller is running with no place to stop and no slow motion.
func (s *Session) isAtFullSpeed() bool { return s.stepper.is(running) && s.pace == 0 }

// paceWait returns how long the next step must wait in slow motion, which allows s.pace state
// transitions per second. Slow motion doesn't apply while the operator is stepping manually or
// kstate is on standby, waiting to become the controller.
func (s *Session) paceWait() time.Duration {
	if s.pace == 0 || s.stepper.isManual() || !s.nextRecord.IsTransition() || s.onStandby() {
		return 0
	}

	intervalMillis := time.Second.Milliseconds() / int64(s.pace)
	dueAt := s.latest.transitionAt + intervalMillis
	return time.Duration(max(0, dueAt-s.opt.Clock())) * time.Millisecond
}
