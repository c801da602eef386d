package debugger

import (
	"kstate/model"
	"kstate/model/command"
)

// This file finds the injected faults that fire on a ZooKeeper call, a step or a broker's response. A fault
// fires on the nth match of its condition or on every match, and is spent once it can't fire again.

// A firedFault is a fault that has fired on one operation of a ZooKeeper call.
type firedFault struct {
	opIndex int
	fault   command.Fault
}

// onCall returns the faults that fire on a ZooKeeper call, in operation order. Some faults fire only if
// the controller has a batch of unsent broker requests.
func (t *faultTable) onCall(call *model.Call, hasUnsentRequests bool) (fired []firedFault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.unspent[command.AtOp] == 0 {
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
func (t *faultTable) onStep(step model.Step) (fired []command.Fault) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.unspent[command.AtSend]+t.unspent[command.AtStep] == 0 {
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
	broker int32, request model.ControlRequest,
) (fired []command.Fault, released chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()

	// A response that was withheld in the session from which this one was forked is withheld again.
	for _, h := range t.held {
		if h.inherited && h.Broker == broker {
			h.inherited = false
			return nil, h.released
		}
	}
	if t.unspent[command.AtAnswer] == 0 {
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
			HeldAnswer: command.HeldAnswer{Broker: broker, Request: request.String()},
			released:   released,
		})
	}
	return fired, released
}

// countMatch records that a's condition has matched and reports whether the fault fires this time.
// The caller must hold t.mu.
func (t *faultTable) countMatch(a *command.ArmedFault) (fires bool) {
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
