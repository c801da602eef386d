package replay

import (
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/history"
)

// This file reports the state of a journal's controller during playback. The state has two sources:
//
//   - c.rerun runs the journal's inputs on this release's controller engine. Its state is exact, but
//     is usable only while it is in sync, that is, while it takes the recorded steps.
//   - c.memory is the in-memory state as deduced from the recorded steps. It has less detail.

// leadership implements clusterState. It returns tp's state znode as the controller last saw it.
func (c *journalController) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	state := c.leadershipTree.leadership(tp)
	if state == nil && !c.rerun.isPossible() {
		// Such a journal may lack the znodes, for example because its beginning is missing.
		return c.memory.leadership(tp)
	}
	return state
}

// annotate implements clusterState. It sets r.Digest to a checksum of the controller's state. If
// needsMoment is true, it also sets r.Before to a history.Moment, which is a snapshot of that state.
func (c *journalController) annotate(r *history.Record, needsMoment bool) {
	if c.rerun.inSync {
		c.annotateFromEngine(r, needsMoment)
	} else {
		c.annotateFromMemory(r, needsMoment)
	}

	if r.Before != nil && c.hasReadCluster {
		r.Before.Znodes = new(c.tree.Fork())
	}
}

func (c *journalController) annotateFromEngine(r *history.Record, needsMoment bool) {
	engine := c.rerun.replay.Engine
	r.Digest = engine.Digest()
	if !needsMoment {
		return
	}

	moment := debugger.MomentOf(engine)
	moment.Brokers = history.BrokerStatuses(moment.View)
	moment.Channels = c.external.Channels()
	c.external.Checkpoint(moment, engine) // sets moment.Checkpoint, if one is due
	r.Before = moment
}

func (c *journalController) annotateFromMemory(r *history.Record, needsMoment bool) {
	c.memory.annotate(r, needsMoment)

	// A journal that can't be rerun is shown as a plain trace, without the controller's internals.
	if r.Before != nil && c.rerun.isPossible() {
		c.addControllerInternals(r.Before, r.At)
	}
}

// addControllerInternals fills in the parts of moment that the engine would supply if it were in
// sync. The time is in Unix milliseconds.
func (c *journalController) addControllerInternals(moment *history.Moment, at int64) {
	moment.Event = c.memory.event
	moment.Queue, moment.QueueLen = c.queue.contentsBefore(c.recordNumber, at)
	moment.Open = &model.OpenRequests{Total: history.NotKept} // The unsent requests are unknown.
	moment.Channels = c.external.Channels()
	moment.Settings = c.settings

	// In place of a checkpoint to rerun the controller from, give the reason why there is none.
	if c.rerun.failure != nil {
		moment.Checkpoint = c.rerun.failure
	}
}
