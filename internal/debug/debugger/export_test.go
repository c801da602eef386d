package debugger

import "kstate/model"

// HeldRequest is what a frame would show if the controller were paused now. Only the session's loop may call it.
func (s *Session) HeldRequest() *model.HeldRequest { return s.hold.Request() }
