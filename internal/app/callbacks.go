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
	// skipNextExpiry drops one SessionExpired: a fork has heard that from its original's ZooKeeper.
	skipNextExpiry atomic.Bool
}

// Session returns the controller's debugger session, or nil if it hasn't been created yet. The
// session stays the same when the controller restarts.
func (c *callbacks) Session() *debugger.Session { return c.session.Load() }

func (c *callbacks) input(in model.Input) {
	if _, expired := in.(*model.SessionExpired); expired && c.skipNextExpiry.Swap(false) {
		return
	}
	if s := c.Session(); s != nil {
		s.Input(in)
	}
}

// resent shows that a request was sent again.
func (c *callbacks) resent(r zkwatch.Resend) {
	text := r.Purpose
	if len(r.Ops) > 0 {
		text = r.Ops[len(r.Ops)-1].String()
	}
	c.input(&model.Remarked{Text: fmt.Sprintf("the connection broke before the answer came; sent again (attempt %d): %s", r.Attempt, text)})
}

// answerFaults is a wire.Interceptor that applies the operator's injected faults to broker responses.
type answerFaults struct{ *callbacks }

// Request implements wire.Interceptor.
func (answerFaults) Request(int32, model.ControlRequest) wire.Fault { return wire.Fault{} }

// Response implements wire.Interceptor.
func (f answerFaults) Response(broker int32, r model.ControlRequest, a *model.ControlResponse) wire.Fault {
	s := f.Session()
	if s == nil {
		return wire.Fault{}
	}
	i := s.InterceptResponse(broker, r, a)
	return wire.Fault{Delay: time.Duration(i.Millis) * time.Millisecond, Hold: i.Hold, Drop: i.Drop, Answer: i.Answer}
}
