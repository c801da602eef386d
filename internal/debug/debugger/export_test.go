package debugger

import "kstate/model"

// HeldRequests returns the Request and Stepped fields that a frame would have if the controller were paused
// now. It must be called on the goroutine of the session's loop.
func (s *Session) HeldRequests() (held, stepped *model.HeldRequest) { return s.hold.Requests() }
