package debugger

import (
	"slices"
	"sync"

	"kstate/model"
)

// allFaults stands for every fault where a fault ID is expected.
const allFaults = 0

// A faultTable holds the faults that the operator has injected. Each fault has a condition and
// fires either on the nth match or on every match. The table also tracks the broker responses that
// faults are withholding from the controller.
//
// The zero value is an empty table. It is safe for concurrent use.
type faultTable struct {
	mu     sync.Mutex
	lastID uint64
	armed  []*model.ArmedFault
	held   []*heldAnswer
	points map[model.FaultPoint]int // how many faults can still strike at each point, to skip the search
	lab    Lab                      // the simulated cluster on which faults run commands; nil for a real one
}

// A heldAnswer is a broker response that a fault is withholding from the controller.
type heldAnswer struct {
	model.HeldAnswer
	free      chan struct{} // is closed to let the answer through
	inherited bool          // copied from another session: the answer has yet to arrive in this one
}

// An firedFault is a fault that has fired on the operation at index op of a ZooKeeper call.
type firedFault struct {
	opIndex int
	fault   model.Fault
}

// recount rebuilds t.points. The caller must hold t.mu.
func (t *faultTable) recount() {
	t.points = map[model.FaultPoint]int{}
	for _, a := range t.armed {
		if !a.Spent {
			t.points[a.Fault.Match.At]++
		}
	}
}

// arm adds a fault and returns its ID.
func (t *faultTable) arm(f model.Fault) uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastID++
	t.armed = append(t.armed, &model.ArmedFault{ID: t.lastID, Fault: f})
	t.recount()
	return t.lastID
}

// inherit adds the faults and withheld responses of the session from which this one was forked.
func (t *faultTable) inherit(armed []model.ArmedFault, held []model.HeldAnswer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, a := range armed {
		t.armed, t.lastID = append(t.armed, &a), a.ID
	}
	for _, h := range held {
		t.held = append(t.held, &heldAnswer{h, make(chan struct{}), true})
	}
	t.recount()
}

// clear removes the fault with the given ID, or all faults if id is 0. It returns false if the ID
// is unknown. If no remaining fault withholds responses, all withheld responses are released.
func (t *faultTable) clear(id uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := len(t.armed)
	t.armed = slices.DeleteFunc(t.armed, func(a *model.ArmedFault) bool { return id == 0 || a.ID == id })
	t.recount()
	holds := slices.ContainsFunc(t.armed, func(a *model.ArmedFault) bool { return a.Fault.Effect.Kind == model.HoldAnswer })
	if !holds {
		t.releaseLocked(model.AnyBroker)
	}
	return id == 0 || len(t.armed) < n
}

// attach prepares the table for a new controller in lab, which may be nil. Faults stay armed, but
// any responses withheld from the previous controller are released.
func (t *faultTable) attach(lab Lab) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lab = lab
	t.releaseLocked(model.AnyBroker)
}

// currentLab returns the lab most recently passed to attach.
func (t *faultTable) currentLab() Lab {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.lab
}

// release lets the given broker's withheld responses through and returns how many there were. Pass
// model.AnyBroker to release the responses of all brokers.
func (t *faultTable) release(broker int32) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.releaseLocked(broker)
}

// releaseLocked is like release, but the caller must hold t.mu.
func (t *faultTable) releaseLocked(broker int32) (n int) {
	t.held = slices.DeleteFunc(t.held, func(h *heldAnswer) bool {
		if broker != model.AnyBroker && broker != h.Broker {
			return false
		}
		close(h.free)
		n++
		return true
	})
	return n
}

// count records that a's condition has matched and reports whether the fault fires this time. The
// caller must hold t.mu.
func (t *faultTable) count(a *model.ArmedFault) bool {
	a.Seen++
	hit := a.Fault.Match.Hits(a.Seen)
	if hit {
		a.Hit++
	}
	if a.Fault.Match.Spent(a.Seen) && !a.Spent {
		a.Spent = true
		t.points[a.Fault.Match.At]--
	}
	return hit
}

// onCall returns the faults that fire on the ZooKeeper call c, in operation order. The boolean indicates
// whether the controller has a batch of unsent broker requests. Some faults fire only in that case.
func (t *faultTable) onCall(c *model.Call, unsent bool) (hits []firedFault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.points[model.AtOp] == 0 {
		return nil
	}
	for i := range c.Ops {
		for _, a := range t.armed {
			if !a.Spent && a.Fault.OpIs(c, &c.Ops[i], unsent) && t.count(a) {
				hits = append(hits, firedFault{i, a.Fault})
			}
		}
	}
	return hits
}

// onStep returns the faults that fire just before the controller takes step s.
func (t *faultTable) onStep(s model.Step) (hits []model.Fault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.points[model.AtSend]+t.points[model.AtStep] == 0 {
		return nil
	}
	for _, a := range t.armed {
		if !a.Spent && a.Fault.Match.StepIs(s) && t.count(a) {
			hits = append(hits, a.Fault)
		}
	}
	return hits
}

// onResponse returns the faults that fire on the given broker's response to r. If it also returns a
// non-nil channel, the response must not be delivered until the channel is closed.
func (t *faultTable) onResponse(broker int32, r model.ControlRequest, now int64) (hits []model.Fault, hold chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, h := range t.held {
		if h.inherited && h.Broker == broker {
			h.inherited = false
			return nil, h.free
		}
	}
	if t.points[model.AtAnswer] == 0 {
		return nil, nil
	}
	for _, a := range t.armed {
		if a.Spent || !a.Fault.Match.AnswerIs(broker, r.Kind()) || !t.count(a) {
			continue
		}
		hits = append(hits, a.Fault)
		if a.Fault.Effect.Kind == model.HoldAnswer && hold == nil {
			hold = make(chan struct{})
			t.held = append(t.held, &heldAnswer{model.HeldAnswer{Broker: broker, Request: r.String(), Since: now}, hold, false})
		}
	}
	return hits, hold
}

// snapshot returns copies of the faults and withheld responses for display.
func (t *faultTable) snapshot() (armed []model.ArmedFault, held []model.HeldAnswer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, a := range t.armed {
		armed = append(armed, *a)
	}
	for _, h := range t.held {
		held = append(held, h.HeldAnswer)
	}
	slices.SortStableFunc(held, func(a, b model.HeldAnswer) int { return int(a.Broker) - int(b.Broker) })
	return armed, held
}
