package replay

import (
	"kstate/model"
	"kstate/model/history"
)

// playInputOrStep forwards r to the player, and then updates the reconstructed controller. The record
// comes either from the engine that reruns the journal or straight from the journal.
//
// An input is something that reached the controller, such as a watch notification. A step is something
// that it did, such as a ZooKeeper call.
func (c *journalController) playInputOrStep(r history.Record) {
	// The player may take a snapshot of the controller along with r, so these updates come first.
	c.markPause(&r)
	c.memory.prepareFor(&r)
	if _, endsEvent := r.Step.(*model.End); endsEvent {
		// A controller reads the whole cluster in the event that elects it. So once an event has
		// ended, its znodes are complete, unless records since the election are missing.
		c.hasReadCluster = c.memory.completeSinceElection
	}
	c.awaitOutcome(&r)

	inTimeRange := c.memory.playEntry(c.player, Entry{Record: r}) // also applies a state transition
	if inTimeRange {
		c.applyInputOrStep(&r)
	}
}

// awaitOutcome remembers r's step, if a later record will have the broker's response or the step's result.
func (c *journalController) awaitOutcome(r *history.Record) {
	switch step := r.Step.(type) {
	case *model.Send:
		c.awaitingResponse[c.recordNumber] = step.Request
	case *model.Call, *model.Draw: // a ZooKeeper call, or a request for random bytes
		c.awaitingResult[c.recordNumber] = awaitedStep{step: step, ofAdminRequest: isAdminRequest(r)}
	}
}

// applyInputOrStep updates the controller's in-memory state, its settings, and its watches, timers and
// broker connections (c.external).
func (c *journalController) applyInputOrStep(r *history.Record) {
	if r.Step != nil {
		c.memory.applyStep(r.Step, r.EventSeq)
	} else {
		c.memory.applyInput(r.Input)
	}
	c.settings = settingsAfter(c.settings, r.Input)

	if c.rerun.inSync() {
		c.external.Update(r, c.rerun.engine())
	} else {
		c.external.Update(r, c.memory)
	}
}

// isAdminRequest reports whether r is a step of an admin request that runs outside the event queue.
func isAdminRequest(r *history.Record) bool { return r.AdminRequestID != 0 }
