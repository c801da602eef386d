package app

import (
	"fmt"
	"sync/atomic"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/internal/kafka/wire"
	"kstate/model"
	"kstate/zkwatch"
)

// callbacks forwards messages from a controller's connections to its debugger session. The
// connections are opened first, and any message that arrives before the session exists is dropped.
type callbacks struct {
	session atomic.Pointer[debugger.Session]

	// skipNextExpiry drops the next SessionExpired. It is set for a forked controller that has
	// already received that input from the original cluster's ZooKeeper.
	skipNextExpiry atomic.Bool
}

// Session returns the controller's debugger session, or nil if it hasn't been created yet. The
// session stays the same when the controller restarts.
func (c *callbacks) Session() *debugger.Session { return c.session.Load() }

// input passes an input to the controller.
func (c *callbacks) input(in model.Input) {
	if _, isExpiry := in.(*model.SessionExpired); isExpiry {
		skip := c.skipNextExpiry.Swap(false)
		if skip {
			return
		}
	}
	if s := c.Session(); s != nil {
		s.Input(in)
	}
}

// resent adds a note to the history that a ZooKeeper request was sent again.
func (c *callbacks) resent(r zkwatch.Resend) {
	request := r.Purpose
	if len(r.Ops) > 0 {
		request = r.Ops[len(r.Ops)-1].String()
	}
	text := fmt.Sprintf("the connection broke before the answer came; sent again (attempt %d): %s", r.Attempt, request)
	c.input(&model.Remarked{Text: text})
}

// answerFaults is a wire.Interceptor that applies the operator's injected faults to broker responses.
type answerFaults struct{ *callbacks }

// Request implements wire.Interceptor.
func (answerFaults) Request(int32, model.ControlRequest) wire.Fault { return wire.Fault{} }

// Response implements wire.Interceptor.
func (f answerFaults) Response(broker int32, request model.ControlRequest, response *model.ControlResponse) wire.Fault {
	s := f.Session()
	if s == nil {
		return wire.Fault{}
	}

	fault := s.InterceptResponse(broker, request, response)
	return wire.Fault{
		Delay:  time.Duration(fault.Millis) * time.Millisecond,
		Hold:   fault.Hold,
		Drop:   fault.Drop,
		Answer: fault.Answer,
	}
}
