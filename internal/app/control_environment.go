package app

import (
	"errors"
	"fmt"
	"net"
	"regexp"

	"kstate/engine"
	"kstate/internal/debug/env"
	"kstate/model"
)

// controlEnvironment is the debugger.Environment for control mode: it carries out the engine's
// steps against the real cluster. It also notifies the Control of the controller's activity, and
// ends control mode if the controller can't continue.
type controlEnvironment struct {
	*env.Live
	control   *Control
	engine    *engine.Engine
	newcomers *env.Newcomers
}

// Perform implements debugger.Environment.
func (e *controlEnvironment) Perform(s model.Step) model.Result {
	if call, ok := s.(*model.Call); ok && isClaim(call) {
		return e.control.performClaim(call)
	}
	if send, ok := s.(*model.Send); ok {
		e.newcomers.Sent(send)
	}
	return e.Live.Perform(s)
}

// EventEnded implements debugger.Environment.
func (e *controlEnvironment) EventEnded(ev model.Event, v *model.View, active bool) {
	e.Live.EventEnded(ev, v, active)
	e.newcomers.EventEnded(v, active)
	e.control.updateTerm(active, e.engine.Epoch())
	e.control.expireRequest(ev, e.engine)

	if _, brokersChanged := ev.(*model.BrokerChange); brokersChanged {
		sendLatest(e.control.settings.wake, struct{}{})
	}
	if err := fatalError(e.engine); err != nil {
		e.control.end(err)
	}
}

// fatalError returns the reason why the controller can't continue, or nil if it can.
func fatalError(e *engine.Engine) error {
	if err := e.Disqualified(); err != nil {
		return fmt.Errorf("resigned as the controller: %w", err)
	}

	err := e.TakeoverError()
	switch engine.ExceptionClass(err) {
	case "", "ControllerMovedException", "SessionExpiredException", "ConnectionLossException":
		return nil // the takeover hasn't failed, or the next attempt may succeed
	}
	return fmt.Errorf("no controller can start on this tree, so kstate resigned: %w", err)
}

// maxFailureKinds limits how many different failures are reported.
const maxFailureKinds = 50

var digits = regexp.MustCompile(`[0-9]+`)

// connectionFailed reports a failed connection, unless kstate is stopping. Closing the connections
// causes failures that are of no interest.
func (c *Control) connectionFailed(err error) {
	if !c.stopping.Load() {
		c.reportFailure(err)
	}
}

// reportFailure reports a problem with the audit log, or with a connection to a broker or client.
// It reports each kind only once, because failing attempts can repeat many times a second. Errors
// that differ only in their numbers are of the same kind.
func (c *Control) reportFailure(err error) {
	text := err.Error()
	kind := digits.ReplaceAllString(text, "#")

	c.mu.Lock()
	suppress := c.reportedFailures[kind] || len(c.reportedFailures) >= maxFailureKinds
	if !suppress {
		if c.reportedFailures == nil {
			c.reportedFailures = map[string]bool{}
		}
		c.reportedFailures[kind] = true
	}
	c.mu.Unlock()
	if suppress {
		return
	}

	// A broker that can't be dialled has usually just died, which an event of its own reports.
	failure, isNetwork := errors.AsType[*net.OpError](err)
	c.input(&model.Remarked{Text: text, Background: isNetwork && failure.Op == "dial"})
	if c.headless {
		// The caller may be a channel to a broker, which a stopped terminal must not block.
		go c.opt.Say(text)
	}
}
