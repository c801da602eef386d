package debugger

import "kstate/model"

// inFlightSteps tracks the controller's steps that have been started on another goroutine and have no result
// yet, so that none is started twice. Most are ZooKeeper calls. The controller handles its events one step at
// a time, so at most one step of an event is in flight. Admin requests, such as CreateTopics, run beside the
// events, and each can have a step of its own in flight.
//
// The zero value has nothing in flight. Only the session's loop uses it, so it has no lock.
type inFlightSteps struct {
	event eventWait
	admin map[uint64]model.Step // by the ID of the admin request
}

// eventWait says what the current event is waiting for.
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

// hasOrdinaryCall reports whether the current event waits for ZooKeeper alone, and for no injected fault.
func (f *inFlightSteps) hasOrdinaryCall() bool { return f.event == waitsForZooKeeper }

func (f *inFlightSteps) startAdminStep(request uint64, step model.Step) {
	if f.admin == nil {
		f.admin = map[uint64]model.Step{}
	}
	f.admin[request] = step
}

func (f *inFlightSteps) finishAdminStep(request uint64) { delete(f.admin, request) }

// hasAdminStep reports whether this step of an admin request is in flight.
func (f *inFlightSteps) hasAdminStep(id uint64, step model.Step) bool { return f.admin[id] == step }
