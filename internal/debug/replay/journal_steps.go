package replay

import (
	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file plays a journal's inputs, steps and results, one at a time. An input is something that
// reached the controller, such as a watch notification. A step is something that it did, such as a
// ZooKeeper call. The result of a call may come in a later record of the journal.
//
// Playing them updates three parts of the reconstructed controller: its in-memory state (c.memory),
// the znodes that it has seen (c.tree), and its watches, timers and connections (c.external).

// playInputOrStep forwards r to the player and updates the reconstructed controller. The record comes
// either from the engine that reruns the journal (c.rerun) or straight from the journal.
func (c *journalController) playInputOrStep(r history.Record) {
	c.markPause(&r)

	switch step := r.Step.(type) {
	case *model.End:
		// A controller reads the whole cluster in the event that elects it. So once an event has
		// ended, c.tree is complete, unless records since the election are missing.
		c.hasReadCluster = c.memory.completeSinceElection
	case *model.Send:
		c.awaitingResponse[c.recordNumber] = step.Request
	case *model.Call, *model.Draw: // Draw is a request for random bytes.
		c.awaitingResult[c.recordNumber] = awaitedStep{step: step, ofAdminRequest: isAdminRequest(&r)}
	}

	if inTimeRange := c.memory.apply(c.player, Entry{Record: r}); !inTimeRange {
		return
	}

	c.settings = settingsAfter(c.settings, r.Input)
	if c.rerun.inSync {
		c.external.Update(&r, c.rerun.replay.Engine)
	} else {
		c.external.Update(&r, c.memory)
	}
}

// markPause sets r.Stop if r is the step before which the operator had paused the controller.
func (c *journalController) markPause(r *history.Record) {
	if r.Step != nil {
		r.Stop = c.pausedBeforeNextStep
		c.pausedBeforeNextStep = false
		return
	}

	// Without an engine in sync, c.pausedBeforeNextStep is only a guess. If an input arrives between
	// events, the guess was wrong: the controller was merely idle.
	isBetweenEvents := c.memory.event == nil
	if !c.rerun.inSync && isBetweenEvents {
		c.pausedBeforeNextStep = false
	}
}

// isAdminRequest reports whether r is a step of an admin request that runs outside the event queue.
func isAdminRequest(r *history.Record) bool { return r.AdminRequestID != 0 }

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

	// When kstate only observes another controller, it records that controller's writes as calls
	// with an empty result.
	call, isCall := awaited.step.(*model.Call)
	isEmpty := result.Ops == nil && result.Code == model.CodeOK
	if isCall && isEmpty {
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
	c.inferWrittenDeletionMarkers(call)

	// The controller learns of an admin request's writes through its watches, as it does of anyone's.
	if !awaited.ofAdminRequest {
		c.memory.applyCallResult(call, &result)
	}
}

// inferWrittenDeletionMarkers records that /admin/delete_topics/<topic> really exists for each topic
// that is being deleted and whose znodes call changes.
//
// When the operator steps through a deletion, kstate shows the controller a placeholder for that
// marker, and writes the real one only after the operator confirms. The journal lacks that write. But
// the topic's other znodes aren't changed before it, so a change to them shows that it has happened.
func (c *journalController) inferWrittenDeletionMarkers(call *model.Call) {
	if !c.tree.HasChildren(znode.DeleteTopicsPath) {
		return
	}

	for _, topic := range hold.RewrittenTopics(call) {
		if c.tree.IsUnwritten(topic) {
			marker := c.tree.Edit(znode.DeleteTopicPath(topic))
			marker.Version = 0 // as for any new znode; a placeholder has znode.UnwrittenVersion
		}
	}
}
