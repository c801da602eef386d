package debugger

import "kstate/model"

// HeldRequests is what a frame would show if the controller were paused now. Only the session's loop may call it.
func (s *Session) HeldRequests() (held, stepped *model.HeldRequest) { return s.hold.Requests() }
