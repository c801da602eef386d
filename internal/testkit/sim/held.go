package sim

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A Held is a simulation in which one controller is driven by the debugger, starting at a given
// step. Everything else continues as the seed dictates, except that crash and pause faults no
// longer affect that controller. Virtual time stops while the controller is paused at a step. It
// advances while the controller is idle or making a ZooKeeper call.
//
// A Held serves as the debugger.Environment of that controller, and is safe for concurrent use.
type Held struct {
	mu sync.Mutex
	s  *Sim
	c  *controller // the held controller; nil until the debugger has taken over

	// Which controller the debugger takes over, and after how many of its steps.
	controllerID int32
	afterSteps   int

	nowMillis  atomic.Int64      // virtual time in Unix milliseconds, readable without mu
	onInput    func(model.Input) // gives an input to the debugger's session; nil until Attach
	inputCount int               // how many inputs have arrived
	closed     bool              // Close was called, but the debugger may still be waiting for a call
}

// Hold runs a simulation up to the point where a debugger can take over controller id. The
// controller stops once it has taken the given number of steps and has no ZooKeeper call in flight.
func Hold(opt Options, id int32, steps int) (*Held, error) {
	s := New(opt)
	if s.controller(id) == nil {
		s.Close()
		return nil, fmt.Errorf("seed %d has no controller %d", opt.Seed, id)
	}

	h := &Held{s: s, controllerID: id, afterSteps: steps}
	s.held = h
	s.Run() // returns early once tryHandOver has set h.c
	if !h.hasTakenOver() {
		s.Close()
		return nil, fmt.Errorf("seed %d: controller %d does not come as far as %d steps", opt.Seed, id, steps)
	}
	h.nowMillis.Store(s.unixMillis())
	return h, nil
}

// hasTakenOver reports whether the debugger drives the controller yet.
func (h *Held) hasTakenOver() bool { return h.c != nil }

// tryHandOver hands c over to the debugger if it has reached the point that Hold waits for. It
// reports whether it did.
func (s *Sim) tryHandOver(c *controller) bool {
	h := s.held
	if h == nil || h.hasTakenOver() || c.id != h.controllerID || c.steps < h.afterSteps {
		return false
	}
	callInFlight := c.awaitingCall || len(c.adminCalls) > 0 || len(c.zk.calls) > 0
	if callInFlight || !c.zk.connected() {
		return false
	}

	h.c = c
	c.heldBy = h
	return true
}

// Options returns the options for a debugger session on the held controller. The caller must pass
// the session's Input method to Attach before running the session.
func (h *Held) Options() debugger.Options {
	return debugger.Options{
		Engine: h.c.eng,
		Env:    h,
		Begun:  true,
		Paused: true,
		Mode:   frame.LabMode,
		Source: fmt.Sprintf("seed %d", h.s.opt.Seed),
		Clock:  h.nowMillis.Load,
	}
}

// Attach sets the function that receives the controller's inputs.
func (h *Held) Attach(input func(model.Input)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.onInput = input
}

// Engine returns the held controller's engine.
func (h *Held) Engine() *engine.Engine { return h.c.eng }

// forwardInput gives an input to the debugger. The caller holds h.mu.
func (h *Held) forwardInput(in model.Input) {
	h.inputCount++
	if h.onInput != nil {
		h.nowMillis.Store(h.s.unixMillis())
		h.onInput(in)
	}
}

// Perform executes a step for the held controller. If the step is a ZooKeeper call, virtual time
// advances until the call completes.
func (h *Held) Perform(step model.Step) model.Result {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return model.Result{At: h.s.unixMillis(), Code: model.CodeConnectionLoss}
	}

	h.c.steps++
	call, ok := step.(*model.Call)
	if !ok {
		return h.c.perform(step)
	}

	var result *model.Result
	h.c.zk.submit(call, func(_ *zkCall, r model.Result) { result = &r })
	for result == nil {
		if !h.advance() {
			return model.Result{At: h.s.unixMillis(), Code: model.CodeConnectionLoss}
		}
	}
	return *result
}

// advance runs the simulation's next action, and reports whether there was one. A failure doesn't
// end the seed, because the user wants to look at it.
func (h *Held) advance() bool {
	next, ok := h.s.agenda.pop()
	if !ok {
		return false
	}
	h.s.now = next.at
	h.nowMillis.Store(h.s.unixMillis())
	next.do()
	h.s.updateReplication()
	h.s.failure = nil
	return true
}

// idleLimit is the most virtual time that one call of Pass lets go by.
const idleLimit = time.Hour

// Pass advances virtual time until the idle controller receives an input. It reports whether one
// arrived before the time limit.
func (h *Held) Pass() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return false
	}

	inputsBefore := h.inputCount
	deadline := h.s.now + idleLimit
	for h.inputCount == inputsBefore && h.s.now < deadline {
		if !h.advance() {
			return false
		}
	}
	return h.inputCount > inputsBefore
}

// EventEnded opens a new ZooKeeper session after an Expire event.
func (h *Held) EventEnded(e model.Event, _ *model.View, _ bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, expire := e.(*model.Expire); expire && !h.closed {
		h.c.renewSession()
	}
}

// ExpireSession always returns an error, because only the seed decides which faults occur.
func (h *Held) ExpireSession() error {
	return errors.New("a seed is played as it was drawn: faults are part of it")
}

// Channels returns nil, because the dashboard doesn't show a simulation's broker channels.
func (h *Held) Channels() []model.Channel { return nil }

// Connection always reports that ZooKeeper is connected.
func (h *Held) Connection() frame.Connection {
	return frame.Connection{Connected: true, Text: "connected", Since: h.nowMillis.Load()}
}

// Brokers returns each broker's status according to the controller's view v.
func (h *Held) Brokers(v *model.View) []history.BrokerStatus {
	var out []history.BrokerStatus
	for id := int32(1); int(id) <= h.s.plan.brokers; id++ {
		out = append(out, history.BrokerStatusOf(v, id))
	}
	return out
}

// Close ends the simulation. It doesn't close the held controller's engine, which belongs to the
// debugger session.
func (h *Held) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	for _, c := range h.s.controllers {
		if c.running() && c != h.c {
			c.eng.Close()
		}
	}
}
