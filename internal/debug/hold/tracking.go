package hold

import (
	"errors"

	"kstate/engine"
	"kstate/model"
)

// This file keeps a Hold up to date as the controller runs. Input sees the engine's inputs, and Take sees
// the steps of its events. Both increment h.revision, which invalidates the Hold's cached results.

// Input updates h for a controller input. It must be called before the input is passed to the engine.
func (h *Hold) Input(in model.Input) {
	h.revision++

	switch in := in.(type) {
	case *model.OperatorElects:
		h.operator.hasAsked = true
	case *model.Asked:
		if originOfID(in.ID) == fromOperator {
			h.operator.hasAsked = true
		}
	case *model.UncleanDisabled:
		h.polls.expire()
	case *model.WatchFired:
		h.trackBrokerWatch(in)
	}
}

// Take records a step of the current event and passes its result to the engine. If the step
// completes a drop, Take returns the outcome to show to the operator. Otherwise it returns nil.
func (h *Hold) Take(step model.Step, result model.Result) *Outcome {
	h.revision++
	wasActive := h.work.viewAtStart != nil && h.work.viewAtStart.Epoch > 0

	h.trackWork(step, result)
	h.trackBrokers(step)
	h.engine.Settle(result)

	var outcome *Outcome
	if end, ok := step.(*model.End); ok {
		outcome = h.endEvent(end, wasActive)
	} else {
		h.trackNextStep()
	}

	// This follows every step, because kstate can resign and be reelected within one event.
	h.forgetRequestsIfRoleLost()
	return outcome
}

// endEvent updates h for the end of an event. If the event completes a drop, endEvent returns the
// outcome. wasActive indicates whether kstate was the controller when the event started.
func (h *Hold) endEvent(end *model.End, wasActive bool) *Outcome {
	h.work = work{}
	h.lastEndedEvent = end.Event.Seq

	// An event that a drop has aborted hasn't done its work. A later event completes the drop.
	if errors.Is(end.Err, engine.ErrDropped) {
		return nil
	}

	h.forgetHandledBrokerChanges(end.Event.Event)
	h.forgetRequestsIfRunningFreely()
	return h.finishDrop(end, wasActive)
}

// forgetRequestsIfRunningFreely discards what is kept between events only for the sake of a paused or
// slowed controller.
func (h *Hold) forgetRequestsIfRunningFreely() {
	runsFreely := !h.opt.IsHeld() && !h.drops.pausesAfterwards
	if runsFreely {
		h.lastRequest = nil

		// The operator's request is remembered until the controller runs out of work.
		hasWork := h.engine.At() != nil
		h.operator.hasAsked = h.operator.hasAsked && hasWork
	}
}

// forgetRequestsIfRoleLost discards the tracked deletions and operator requests if kstate is no longer
// the controller, since another controller may continue them. A drop (see IsDropping) doesn't count,
// because kstate remains the controller throughout.
func (h *Hold) forgetRequestsIfRoleLost() {
	if !h.engine.IsActive() && !h.IsDropping() {
		clear(h.deletions)
		h.forgetStepped()
		clear(h.operator.znodes)
	}
}
