package debugger

import (
	"cmp"
	"slices"
	"sync"

	"kstate/model/command"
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
	armed  []*command.ArmedFault
	held   []*heldResponse
	lab    Lab // the simulated cluster on which faults run commands; nil for a real one

	// unspent counts the faults that can still fire at each point, so that the search can usually be skipped.
	unspent map[command.FaultPoint]int
}

// A heldResponse is a broker response that a fault is withholding from the controller.
type heldResponse struct {
	command.HeldAnswer
	released  chan struct{} // closed to let the response through
	inherited bool          // copied from another session: the response has yet to arrive in this one
}

// recount rebuilds t.unspent. The caller must hold t.mu.
func (t *faultTable) recount() {
	t.unspent = map[command.FaultPoint]int{}
	for _, a := range t.armed {
		if !a.Spent {
			t.unspent[a.Fault.Match.At]++
		}
	}
}

// arm adds a fault and returns its ID.
func (t *faultTable) arm(f command.Fault) uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.lastID++
	t.armed = append(t.armed, &command.ArmedFault{ID: t.lastID, Fault: f})
	t.recount()
	return t.lastID
}

// inherit adds the faults and withheld responses of the session from which this one was forked.
func (t *faultTable) inherit(armed []command.ArmedFault, held []command.HeldAnswer) {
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
	t.armed = slices.DeleteFunc(t.armed, func(a *command.ArmedFault) bool { return id == allFaults || a.ID == id })
	t.recount()

	if !slices.ContainsFunc(t.armed, withholdsResponses) {
		t.releaseLocked(command.AnyBroker)
	}
	return id == allFaults || len(t.armed) < countBefore
}

func withholdsResponses(a *command.ArmedFault) bool { return a.Fault.Effect.Kind == command.HoldAnswer }

// attach prepares the table for a new controller in lab, which may be nil. Faults stay armed, but
// any responses withheld from the previous controller are released.
func (t *faultTable) attach(lab Lab) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lab = lab
	t.releaseLocked(command.AnyBroker)
}

// currentLab returns the lab most recently passed to attach.
func (t *faultTable) currentLab() Lab {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.lab
}

// release lets the given broker's withheld responses through and returns how many there were. Pass
// command.AnyBroker to release the responses of all brokers.
func (t *faultTable) release(broker int32) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.releaseLocked(broker)
}

// releaseLocked is like release, but the caller must hold t.mu.
func (t *faultTable) releaseLocked(broker int32) int {
	var stillHeld []*heldResponse
	for _, h := range t.held {
		if broker == command.AnyBroker || broker == h.Broker {
			close(h.released)
		} else {
			stillHeld = append(stillHeld, h)
		}
	}

	count := len(t.held) - len(stillHeld)
	t.held = stillHeld
	return count
}

// snapshot returns copies of the faults and withheld responses for display.
func (t *faultTable) snapshot() (armed []command.ArmedFault, held []command.HeldAnswer) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for _, a := range t.armed {
		armed = append(armed, *a)
	}
	for _, h := range t.held {
		held = append(held, h.HeldAnswer)
	}
	slices.SortStableFunc(held, func(a, b command.HeldAnswer) int { return cmp.Compare(a.Broker, b.Broker) })
	return armed, held
}
