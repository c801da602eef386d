package shadow

import (
	"kstate/model"
	"kstate/model/znode"
)

// A write that the engine (the tracker's copy of the controller) proposes waits for the real
// controller to make the same write. This file decides how long it waits, and what is reported if the
// real write does not come.

const (
	// awaitMillis is how long a proposed write waits for the real controller's.
	awaitMillis = 5_000

	// awaitUnresponsiveMillis replaces awaitMillis while the controller seems to hang, because it
	// may later continue where it stopped.
	awaitUnresponsiveMillis = 60_000

	// maxMissingReported limits how many missing writes of one call are logged. They all have the
	// same cause.
	maxMissingReported = 20
)

// deadline returns the time at which to stop waiting for w's unmatched writes. It is earlier if the
// controller has been replaced or the topics are being deleted, because the writes can then no
// longer happen.
func (tr *tracker) deadline(w *awaitedCall) int64 {
	switch {
	case tr.changes.hasFailover():
		// The old controller's last writes may still be on their way to kstate.
		return max(w.waitingSince, tr.changes.failoverSeenAt) + lateChangeMillis
	case tr.inDeletedTopics(w):
		return w.waitingSince + arrivalDelayMillis
	case tr.unresponsive:
		return w.waitingSince + awaitUnresponsiveMillis
	}
	return w.waitingSince + awaitMillis
}

// inDeletedTopics reports whether all of w's unmatched writes are to topics that the real
// controller is deleting. The controller makes no unrelated writes to such topics.
func (tr *tracker) inDeletedTopics(w *awaitedCall) bool {
	for path := range w.unmatched {
		topic := znode.ParsePath(path).Topic
		gone := tr.changes.deletesTopic(topic)
		begunWithoutEngine := tr.assumptions.deletionBeganEarly(topic) && tr.deletionIsUnknownToEngine(topic)
		if !gone && !begunWithoutEngine {
			return false
		}
	}
	return true
}

// deletionIsUnknownToEngine reports whether topic's deletion has been requested but the engine
// hasn't queued it yet.
func (tr *tracker) deletionIsUnknownToEngine(topic string) bool {
	if topic == "" || tr.run.engine.View().IsQueued(topic) {
		return false
	}
	return tr.hasSeen(znode.DeleteTopicPath(topic))
}

// failMissingWrites fails the writes in w that the real controller did not make in time. The engine
// will log the errors and finish its current event. The tracker will then discard that event's
// steps and replace the engine.
func (tr *tracker) failMissingWrites(w *awaitedCall) {
	missing := 0
	for i := range w.call.Ops {
		if !w.isUnmatched(i) {
			continue
		}
		w.results[i] = model.OpResult{Code: codeNotWritten}

		// If the real controller saw a request to delete the topic sooner than the engine did,
		// that explains the missing write.
		op := &w.call.Ops[i]
		topic := znode.ParsePath(op.Path).Topic
		if tr.changes.deletesTopic(topic) || tr.deletionIsUnknownToEngine(topic) {
			tr.assumptions.markDeletionBeganEarly(topic)
			continue
		}

		missing++
		if missing <= maxMissingReported && !tr.assumptions.deletionBeganEarly(topic) {
			tr.handleMisprediction(describePath(op.Path), "expected "+describeWrite(op)+", which it did not write")
		}
	}
	tr.run.event.abandoned = true
}
