package replay

import (
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/history"
)

// This file reports the state of a journal's controller during playback, by implementing clusterState.
//
// While this release's engine takes the recorded steps (c.rerun is in sync), it supplies the exact
// state. Otherwise, the state is pieced together from what the recorded steps imply: the in-memory state
// (c.memory) and the event queue (c.queue). The engine never supplies the znodes that the controller
// has seen (c.znodes), or its broker connections (c.external).

// leadership returns tp's state znode as the controller last saw it.
func (c *journalController) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	state := c.znodes.leadership(tp)
	if state == nil && !c.rerun.isPossible() {
		// A journal that can't be rerun may lack the znodes, for example because its beginning is missing.
		return c.memory.leadership(tp)
	}
	return state
}

// annotate sets r.Digest to a checksum of the controller's state. It sets r.Before to a snapshot of
// that state if the caller needs one, or if c.memory has changed in a way that r doesn't show.
func (c *journalController) annotate(r *history.Record, needsSnapshot bool) {
	if c.rerun.inSync() {
		r.Digest = c.rerun.engine().Digest()
		if needsSnapshot {
			r.Before = c.snapshotOfEngine()
		}
	} else {
		c.memory.annotate(r, needsSnapshot)
	}

	if r.Before != nil {
		c.completeSnapshot(r.Before, r.At)
	}
}

// snapshotOfEngine returns the engine's state. Every so often, the snapshot includes a checkpoint,
// from which the operator can rerun the controller.
func (c *journalController) snapshotOfEngine() *history.Moment {
	engine := c.rerun.engine()
	snapshot := debugger.MomentOf(engine)
	snapshot.Brokers = history.BrokerStatuses(snapshot.View)
	snapshot.Channels = c.external.Channels()
	c.external.Checkpoint(snapshot, engine)
	return snapshot
}

// completeSnapshot adds the parts that a snapshot of the engine or of c.memory lacks. Its time is in
// Unix milliseconds.
func (c *journalController) completeSnapshot(snapshot *history.Moment, at int64) {
	switch c.rerun.state {
	case rerunNotStarted:
		c.addControllerInternals(snapshot, at)
	case rerunDiverged:
		c.addControllerInternals(snapshot, at)
		snapshot.Checkpoint = c.rerun.divergence // tells the operator why there is no checkpoint
	case rerunInSync, rerunImpossible:
		// The engine has supplied the internals, or else the journal is shown as a plain trace.
	}

	if c.hasReadCluster {
		snapshot.Znodes = new(c.znodes.tree.Fork())
	}
}

// addControllerInternals fills in the parts of a snapshot that an engine in sync would supply.
func (c *journalController) addControllerInternals(snapshot *history.Moment, at int64) {
	snapshot.Event = c.memory.event
	snapshot.Queue, snapshot.QueueLen = c.queue.contentsBefore(c.recordNumber, at)
	snapshot.Open = &model.OpenRequests{Total: history.NotKept} // The unsent requests are unknown.
	snapshot.Channels = c.external.Channels()
	snapshot.Settings = c.settings
}
