package debugger

import "kstate/model"

// inFlightSteps tracks the steps that are running on other goroutines, mostly ZooKeeper calls, so
// that none is started twice. The controller handles events one step at a time, so at most one
// event step is in flight. Admin requests such as CreateTopics run concurrently with events, and
// each can have its own step in flight.
//
// The zero value has no steps in flight. It needs no lock because only the session's loop uses it.
type inFlightSteps struct {
	event eventWait
	admin map[uint64]model.Step // by the ID of the admin request
}

// An eventWait identifies what the current event is waiting for.
type eventWait uint8

const (
	notWaiting        eventWait = iota
	waitsForZooKeeper           // an ordinary call
	waitsForFault               // a step that an injected fault may delay for any length of time
)

func (f *inFlightSteps) startEventStep(wait eventWait) { f.event = wait }
func (f *inFlightSteps) finishEventStep()              { f.event = notWaiting }

// hasEventStep reports whether a step of the current event is in flight.
func (f *inFlightSteps) hasEventStep() bool { return f.event != notWaiting }

// hasOrdinaryCall reports whether the current event is waiting for a ZooKeeper call that has no
// injected faults.
func (f *inFlightSteps) hasOrdinaryCall() bool { return f.event == waitsForZooKeeper }

func (f *inFlightSteps) startAdminStep(request uint64, step model.Step) {
	if f.admin == nil {
		f.admin = map[uint64]model.Step{}
	}
	f.admin[request] = step
}

func (f *inFlightSteps) finishAdminStep(request uint64) { delete(f.admin, request) }

// hasAdminStep reports whether step is in flight for the admin request with the given ID.
func (f *inFlightSteps) hasAdminStep(id uint64, step model.Step) bool { return f.admin[id] == step }
