package debugger

import "kstate/model/frame"

// HeldRequests returns the Request and Stepped fields that a frame would have if the controller were paused
// now. It must be called on the goroutine of the session's loop.
func (s *Session) HeldRequests() (held, stepped *frame.HeldRequest) { return s.hold.Requests() }

// TreatPauseAsBreakpoint makes the current pause count as a stop at a breakpoint, which a broker's death
// doesn't end. A test can so keep a pause at any step, without a condition that matches just that step.
func (s *Session) TreatPauseAsBreakpoint() { s.runInLoop(s.stepper.markBreakpoint) }
