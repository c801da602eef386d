package debugger

import (
	"cmp"
	"slices"
	"sync"

	"kstate/model"
)

// allFaults stands for every fault where a fault ID is expected.
const allFaults = 0

// A faultTable holds the faults that the operator has injected. Each fault has a condition and
// fires either on the nth match or on every match. A fault that can't fire again is called spent. The
// table also tracks the broker responses that faults are withholding from the controller.
//
// The methods onCall, onStep and onResponse count matches, so call them once per call, step or response.
//
// The zero value is an empty table. It is safe for concurrent use.
type faultTable struct {
	mu     sync.Mutex
	lastID uint64
	armed  []*model.ArmedFault
	held   []*heldResponse
	lab    Lab // the simulated cluster on which faults run commands; nil for a real one

	// unspent counts the faults that can still fire at each point, so that the search can usually be skipped.
	unspent map[model.FaultPoint]int
}

// A heldResponse is a broker response that a fault is withholding from the controller.
type heldResponse struct {
	model.HeldAnswer
	released  chan struct{} // closed to let the response through
	inherited bool          // copied from another session: the response has yet to arrive in this one
}

// A firedFault is a fault that has fired on one operation of a ZooKeeper call.
type firedFault struct {
	opIndex int
	fault   model.Fault
}

// recount rebuilds t.unspent. The caller must hold t.mu.
func (t *faultTable) recount() {
	t.unspent = map[model.FaultPoint]int{}
	for _, a := range t.armed {
		if !a.Spent {
			t.unspent[a.Fault.Match.At]++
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
		t.armed = append(t.armed, &a)
		t.lastID = a.ID
	}
	for _, h := range held {
		t.held = append(t.held, &heldResponse{HeldAnswer: h, released: make(chan struct{}), inherited: true})
	}
	t.recount()
}

// clear removes the fault with the given ID, which may be allFaults. It returns false if the ID
// is unknown. If no remaining fault withholds responses, all withheld responses are released.
func (t *faultTable) clear(id uint64) (found bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	countBefore := len(t.armed)
	t.armed = slices.DeleteFunc(t.armed, func(a *model.ArmedFault) bool { return id == allFaults || a.ID == id })
	t.recount()

	if !slices.ContainsFunc(t.armed, withholdsResponses) {
		t.releaseLocked(model.AnyBroker)
	}
	return id == allFaults || len(t.armed) < countBefore
}

func withholdsResponses(a *model.ArmedFault) bool { return a.Fault.Effect.Kind == model.HoldAnswer }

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
func (t *faultTable) releaseLocked(broker int32) int {
	var stillHeld []*heldResponse
	for _, h := range t.held {
		if broker == model.AnyBroker || broker == h.Broker {
			close(h.released)
		} else {
			stillHeld = append(stillHeld, h)
		}
	}

	count := len(t.held) - len(stillHeld)
	t.held = stillHeld
	return count
}

// countMatch records that a's condition has matched and reports whether the fault fires this time.
// The caller must hold t.mu.
func (t *faultTable) countMatch(a *model.ArmedFault) (fires bool) {
	a.Seen++
	fires = a.Fault.Match.Hits(a.Seen)
	if fires {
		a.Hit++
	}

	if a.Fault.Match.Spent(a.Seen) && !a.Spent {
		a.Spent = true
		t.unspent[a.Fault.Match.At]--
	}
	return fires
}

// onCall returns the faults that fire on a ZooKeeper call, in operation order. Some faults fire only if
// the controller has a batch of unsent broker requests.
func (t *faultTable) onCall(call *model.Call, hasUnsentRequests bool) (fired []firedFault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.unspent[model.AtOp] == 0 {
		return nil
	}

	for i := range call.Ops {
		for _, a := range t.armed {
			matches := !a.Spent && a.Fault.OpIs(call, &call.Ops[i], hasUnsentRequests)
			if !matches {
				continue
			}
			if t.countMatch(a) {
				fired = append(fired, firedFault{opIndex: i, fault: a.Fault})
			}
		}
	}
	return fired
}

// onStep returns the faults that fire just before the controller takes step.
func (t *faultTable) onStep(step model.Step) (fired []model.Fault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.unspent[model.AtSend]+t.unspent[model.AtStep] == 0 {
		return nil
	}

	for _, a := range t.armed {
		matches := !a.Spent && a.Fault.Match.StepIs(step)
		if !matches {
			continue
		}
		if t.countMatch(a) {
			fired = append(fired, a.Fault)
		}
	}
	return fired
}

// onResponse returns the faults that fire on the given broker's response to request. If it also returns
// a non-nil channel, the response must not be delivered until the channel is closed.
func (t *faultTable) onResponse(
	broker int32, request model.ControlRequest, now int64,
) (fired []model.Fault, released chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()

	// A response that was withheld in the session from which this one was forked is withheld again.
	for _, h := range t.held {
		if h.inherited && h.Broker == broker {
			h.inherited = false
			return nil, h.released
		}
	}
	if t.unspent[model.AtAnswer] == 0 {
		return nil, nil
	}

	withhold := false
	for _, a := range t.armed {
		matches := !a.Spent && a.Fault.Match.AnswerIs(broker, request.Kind())
		if !matches {
			continue
		}
		if t.countMatch(a) {
			fired = append(fired, a.Fault)
			withhold = withhold || withholdsResponses(a)
		}
	}

	if withhold {
		released = make(chan struct{})
		t.held = append(t.held, &heldResponse{
			HeldAnswer: model.HeldAnswer{Broker: broker, Request: request.String(), Since: now},
			released:   released,
		})
	}
	return fired, released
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
	slices.SortStableFunc(held, func(a, b model.HeldAnswer) int { return cmp.Compare(a.Broker, b.Broker) })
	return armed, held
}
