package sim

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

// A Held is a simulation in which one controller is driven by the debugger, starting at a given
// step. Everything else continues as the seed dictates, except that crash and pause faults no
// longer affect that controller. Virtual time stops while the controller is paused at a step. It
// advances while the controller is idle or making a ZooKeeper call.
//
// A Held is safe for concurrent use.
type Held struct {
	mu    sync.Mutex
	s     *Sim
	c     *controller
	of    int32
	at    int
	clock atomic.Int64
	input func(model.Input) // gives an input to the debugger's session
	came  int               // number of inputs so far
	over  bool              // Close was called, but the debugger may still be waiting for a call
}

// Hold runs a simulation up to the point where a debugger can take over controller id. The
// controller stops once it has taken the given number of steps and has no ZooKeeper call in flight.
func Hold(opt Options, id int32, steps int) (*Held, error) {
	s := New(opt)
	if s.controller(id) == nil {
		s.Close()
		return nil, fmt.Errorf("seed %d has no controller %d", opt.Seed, id)
	}
	h := &Held{s: s, of: id, at: steps}
	s.held = h
	for s.step() {
	}
	if h.c == nil {
		s.Close()
		return nil, fmt.Errorf("seed %d: controller %d does not come as far as %d steps", opt.Seed, id, steps)
	}
	h.clock.Store(s.unixMillis())
	return h, nil
}

// tryHandOver reports whether the debugger takes over this controller now.
func (s *Sim) tryHandOver(c *controller) bool {
	h := s.held
	if h == nil || h.c != nil || c.id != h.of || c.steps < h.at || c.awaitingCall || len(c.asideCalls) > 0 || len(c.zk.calls) > 0 || !c.zk.connected() {
		return false
	}
	h.c, c.held = c, h
	return true
}

// Options returns the options for a debugger session on the held controller. The caller must pass
// the session's Input method to Attach before running the session.
func (h *Held) Options() debugger.Options {
	return debugger.Options{Engine: h.c.eng, Env: h, Begun: true, Paused: true, Mode: model.LabMode, Source: fmt.Sprintf("seed %d", h.s.opt.Seed), Clock: h.clock.Load}
}

// Attach sets the function that receives the controller's inputs.
func (h *Held) Attach(input func(model.Input)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.input = input
}

// Engine returns the held controller's engine.
func (h *Held) Engine() *engine.Engine { return h.c.eng }

// forwardInput passes on an input. The caller holds the lock.
func (h *Held) forwardInput(in model.Input) {
	h.came++
	if h.input != nil {
		h.clock.Store(h.s.unixMillis())
		h.input(in)
	}
}

// Perform executes a step for the held controller. If the step is a ZooKeeper call, virtual time
// advances until the call completes.
func (h *Held) Perform(step model.Step) model.Result {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.over {
		return model.Result{At: h.s.unixMillis(), Code: model.CodeConnectionLoss}
	}
	call, ok := step.(*model.Call)
	if !ok {
		r := h.c.perform(step)
		h.c.steps++
		return r
	}
	var out model.Result
	done := false
	h.c.steps++
	h.c.zk.submit(call, func(_ *zkCall, r model.Result) { out, done = r, true })
	for !done && h.once() {
	}
	if !done {
		out = model.Result{Code: model.CodeConnectionLoss}
	}
	out.At = h.s.unixMillis()
	return out
}

// once lets the next thing happen in the cluster. It returns false if there is nothing
// left. Failures no longer end the seed, because the user wants to look at them.
func (h *Held) once() bool {
	e, ok := h.s.agenda.pop()
	if !ok {
		return false
	}
	h.s.now = e.at
	h.clock.Store(h.s.unixMillis())
	e.do()
	h.s.updateReplication()
	h.s.failure = nil
	return true
}

// idleLimit is how much virtual time Pass lets go by at most, in µs.
const idleLimit = 3600 * second

// Pass advances virtual time until the idle controller receives an input. It reports whether one
// arrived before the time limit.
func (h *Held) Pass() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.over {
		return false
	}
	came, until := h.came, h.s.now+idleLimit
	for h.came == came && h.s.now < until {
		if !h.once() {
			return false
		}
	}
	return h.came > came
}

// EventEnded opens a new ZooKeeper session after an Expire event.
func (h *Held) EventEnded(e model.Event, _ *model.View, _ bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, expire := e.(*model.Expire); expire && !h.over {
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
func (h *Held) Connection() model.Connection {
	return model.Connection{Connected: true, Text: "connected", Since: h.clock.Load()}
}

// Brokers returns each broker's status according to the controller's view v.
func (h *Held) Brokers(v *model.View) []model.BrokerStatus {
	var out []model.BrokerStatus
	for id := int32(1); int(id) <= h.s.plan.brokers; id++ {
		out = append(out, v.BrokerStatus(id))
	}
	return out
}

// Close ends the simulation. It doesn't close the held controller's engine, which belongs to the
// debugger session.
func (h *Held) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.over = true
	for _, c := range h.s.controllers {
		if c.running() && c != h.c {
			c.eng.Close()
		}
	}
}
