package replay

import (
	"kstate/internal/debug/hold"
	"kstate/internal/debug/journal"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file plays single inputs, steps and results for a journalController. An input is something
// that reached the controller, such as a watch notification. A step is something that it did, such
// as a ZooKeeper call. The result of a call may come in a later record of the journal.

// playInputOrStep forwards r to the player and updates the reconstructed state. It doesn't matter
// whether r comes from the engine or straight from the journal.
func (c *journalController) playInputOrStep(r history.Record) {
	// A pause is shown on the next step. But an input between events shows that the controller was
	// idle, not paused. Only an engine could have told the two apart in advance.
	if r.Step != nil {
		r.Stop = c.paused
		c.paused = false
	} else if !c.rerun.inSync && c.memory.event == nil {
		c.paused = false
	}

	switch step := r.Step.(type) {
	case *model.End:
		c.hasReadCluster = c.memory.followedSinceElection
	case *model.Send:
		c.awaitingResponse[c.recordNumber] = step.Request
	case *model.Call, *model.Draw:
		c.awaitingResult[c.recordNumber] = awaitedStep{step: step, ofAdminRequest: isAdminRequest(&r)}
	}

	inRange := c.memory.apply(c.player, Entry{Record: r})
	if !inRange {
		return
	}

	c.settings = settingsAfter(c.settings, r.Input)
	if c.rerun.inSync {
		c.external.Update(&r, c.rerun.replay.Engine)
	} else {
		c.external.Update(&r, c.memory)
	}
}

// decodeStep returns the i'th step of rec, completed from the memory instead of by an engine.
func (c *journalController) decodeStep(rec *journal.Record, i int) history.Record {
	r := history.Record{
		At:             rec.At,
		EventSeq:       rec.Event,
		AdminRequestID: rec.AdminRequestID,
		Inferred:       rec.Inferred,
		Step:           rec.StepAt(i),
	}
	if isAdminRequest(&r) {
		r.EventSeq = c.memory.eventSeq()
	}

	c.memory.fillInStep(r.Step)
	return r
}

// isAdminRequest reports whether r is a step of an admin request that runs outside the event queue.
func isAdminRequest(r *history.Record) bool { return r.AdminRequestID != 0 }

// restoreRequest puts the request back into rec's input, if that is a broker's response. A journal
// stores only the kind of the request there.
func (c *journalController) restoreRequest(rec *journal.Record) {
	if response, ok := rec.Input.(*model.Responded); ok && c.awaitingResponse[rec.Of] != nil {
		response.Request = c.awaitingResponse[rec.Of]
		delete(c.awaitingResponse, rec.Of)
	}
}

// An awaitedStep is a step that has been played, but whose result hasn't.
type awaitedStep struct {
	step           model.Step
	ofAdminRequest bool
}

// applyResult applies the result of the step with the given record number.
func (c *journalController) applyResult(recordNumber uint64, result model.Result) {
	awaited, found := c.awaitingResult[recordNumber]
	delete(c.awaitingResult, recordNumber)
	if !found || c.player.err != nil {
		return
	}

	// In observe mode, a journal has empty results, and its calls are the writes that kstate saw.
	call, isCall := awaited.step.(*model.Call)
	if isCall && result.Ops == nil && result.Code == model.CodeOK {
		c.memory.applyObservedWrites(call)
		return
	}

	if c.player.onResult != nil {
		c.player.onResult(awaited.step, result)
	}
	c.external.RecordWatches(awaited.step, &result)
	if !isCall {
		return
	}

	c.tree.Learn(call, &result, c.external.Session)
	c.noteWrittenMarkers(call)

	// The controller learns of an admin request's writes through its watches, as it does of anyone's.
	if !awaited.ofAdminRequest {
		c.memory.applyCallResult(call, &result)
	}
}

// noteWrittenMarkers turns the stand-ins of the topics that call rewrites into real markers. A journal lacks the
// call that creates a stepped deletion's marker, but no such write is made before it.
func (c *journalController) noteWrittenMarkers(call *model.Call) {
	if !c.tree.HasChildren(znode.DeleteTopicsPath) {
		return
	}

	for _, topic := range hold.RewrittenTopics(call) {
		if c.tree.IsUnwritten(topic) {
			c.tree.Edit(znode.DeleteTopicPath(topic)).Version = 0
		}
	}
}
