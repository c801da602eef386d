package engine

import (
	"cmp"
	"slices"

	"kstate/model"
)

// An adminRequest is a CreateTopics, DeleteTopics or CreatePartitions request in progress. As in Kafka,
// these requests run outside the event queue, so they continue while an event is paused.
//
// Like an event, an admin request runs in its own coroutine. It is suspended at each step, such as a
// ZooKeeper call, until the engine's caller has performed the step and supplied its result.
type adminRequest struct {
	requestID   uint64
	pendingStep model.Step // the step at which it is suspended
	coroutine   *coroutine
}

// AdminSteps returns the next step of each running CreateTopics, DeleteTopics or CreatePartitions request, sorted
// by request ID. It has no side effects. Use [Engine.SettleAdminStep] to complete one of the steps.
func (e *Engine) AdminSteps() []model.AdminStep {
	pending := make([]model.AdminStep, 0, len(e.adminRequests))
	for _, a := range e.adminRequests {
		pending = append(pending, model.AdminStep{ID: a.requestID, Step: a.pendingStep})
	}
	return pending
}

// SettleAdminStep completes the pending step of the admin request with the given ID, using r as its
// result. It does nothing if [Engine.AdminSteps] does not list the request.
func (e *Engine) SettleAdminStep(id uint64, r model.Result) {
	i := slices.IndexFunc(e.adminRequests, func(a *adminRequest) bool { return a.requestID == id })
	if i < 0 {
		return
	}
	e.nowMillis = max(e.nowMillis, r.At)

	// Run the request up to its next step. If it has none, it is finished.
	a := e.adminRequests[i]
	a.coroutine.result = r
	a.pendingStep = e.resume(a.coroutine)
	if a.pendingStep == nil {
		e.adminRequests = slices.Delete(e.adminRequests, i, i+1)
	}

	e.events.propose()
}

// startAdminRequest runs work for an admin request, outside the event queue, up to its first step.
func (st *stepper) startAdminRequest(requestID uint64, work func()) {
	a := &adminRequest{requestID: requestID, coroutine: &coroutine{}}
	a.pendingStep = st.run(a.coroutine, work)
	if a.pendingStep == nil {
		return // work has finished without taking a step
	}

	st.adminRequests = append(st.adminRequests, a)
	slices.SortFunc(st.adminRequests, func(x, y *adminRequest) int { return cmp.Compare(x.requestID, y.requestID) })
}
