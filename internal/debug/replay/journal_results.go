package replay

import (
	"kstate/internal/debug/hold"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file applies the results of a recorded controller's steps, most of which are ZooKeeper calls. A
// result may come in a later record of the journal than its step.

// An awaitedStep is a step that has been played, but whose result hasn't.
type awaitedStep struct {
	step           model.Step
	ofAdminRequest bool
}

// applyResult applies the result of the step with the given record number.
func (c *journalController) applyResult(recordNumber uint64, result model.Result) {
	awaited, found := c.awaitingResult[recordNumber]
	delete(c.awaitingResult, recordNumber)
	if !found || c.player.Err() != nil {
		return
	}

	call, isCall := awaited.step.(*model.Call)
	if isCall && isResultOfObservedCall(&result) {
		c.memory.applyObservedWrites(call)
	} else {
		c.applyOwnResult(awaited, result)
	}
}

// isResultOfObservedCall reports whether a call with this result was made by a controller that kstate
// only observed. kstate records the writes of such a controller as calls with an empty result.
func isResultOfObservedCall(result *model.Result) bool {
	return result.Ops == nil && result.Code == model.CodeOK
}

// applyOwnResult forwards the result of a step of kstate's own controller to the player, and updates
// the controller's watches, znodes and in-memory state.
func (c *journalController) applyOwnResult(awaited awaitedStep, result model.Result) {
	if c.player.onResult != nil {
		c.player.onResult(awaited.step, result)
	}
	c.external.RecordWatches(awaited.step, &result)

	call, isCall := awaited.step.(*model.Call)
	if !isCall {
		return
	}
	c.znodes.tree.Learn(call, &result, c.external.Session)
	replaceMarkerPlaceholders(&c.znodes.tree, call)

	// The controller learns of an admin request's writes through its watches, as it does of anyone's.
	if !awaited.ofAdminRequest {
		c.memory.applyCallResult(call, &result)
	}
}

// replaceMarkerPlaceholders turns placeholders for deletion markers (/admin/delete_topics/<topic>)
// into real znodes, for the topics that the call writes to.
//
// When the operator steps through a deletion, the controller sees a placeholder until the operator
// confirms. kstate then writes the marker, before it changes any of the topic's other znodes, but the
// journal lacks that write.
func replaceMarkerPlaceholders(tree *znodes.Tree, call *model.Call) {
	if !tree.HasChildren(znode.DeleteTopicsPath) {
		return
	}

	const newZnodeVersion = 0 // A placeholder has znode.UnwrittenVersion.
	for _, topic := range hold.RewrittenTopics(call) {
		if tree.IsUnwritten(topic) {
			tree.Edit(znode.DeleteTopicPath(topic)).Version = newZnodeVersion
		}
	}
}
