package shadow

import (
	"fmt"
	"slices"

	"kstate/model"
)

// The engine (the tracker's copy of the controller) never writes to ZooKeeper. When it proposes writes, the
// tracker waits until the real controller has made them, and refuses those that do not come. All times are in ms.

// awaitMillis is how long a proposed write waits for the real controller's.
const awaitMillis = 5_000

// awaitUnresponsiveMillis replaces awaitMillis while the controller seems to hang: it may go on later where it stopped.
const awaitUnresponsiveMillis = 60_000

// maxMissingReported limits how many missing writes of one call are logged. They all have the same cause.
const maxMissingReported = 20

// An awaitedCall is a ZooKeeper call that the engine has proposed. The call stays pending until the
// real controller makes the same writes.
type awaitedCall struct {
	call         *model.Call
	results      []model.OpResult
	unmatched    map[string][]int // indexes of the operations that have no result yet, by path
	changedPaths []string         // paths that have changed since the last check
	waitingSince int64            // when the last result came
	anyMatched   bool             // the controller made one of the writes

	optional            bool // the cluster's release may not make the writes
	removesDeadReplicas bool // see the tracker's method of this name
}

// stepAwaitedCall matches the engine's pending writes against the queued changes, and completes the call once
// all have matched or the deadline has passed. It returns false if the call must keep waiting.
func (tr *tracker) stepAwaitedCall() bool {
	if tr.changes.failoverIsNext(&tr.tree) { // the real controller was replaced, and none of its writes is left to match
		tr.stopEngine()
		return true
	}
	w := tr.run.awaited
	changedPaths := w.changedPaths
	w.changedPaths = nil
	for _, path := range changedPaths {
		if w.removesDeadReplicas && w.unmatched[path] != nil && tr.electionIsNext(path) {
			w.optional = true // this controller is older than 2.3, even if others in the cluster were newer
			continue
		}
		for list := w.unmatched[path]; len(list) > 0; list = w.unmatched[path] {
			before := tr.tree.Znode(path)
			r, ok := tr.match(&w.call.Ops[list[0]])
			if !ok {
				break
			}
			if record := tr.recordOf(w.call); record != nil && r.Code == model.CodeOK {
				record.Keep(before, tr.tree.Znode(path)) // the real controller may have written something else
			}
			w.results[list[0]] = r
			w.waitingSince = tr.clock.now
			w.anyMatched = true
			w.unmatched[path] = list[1:]
			if len(list) == 1 {
				delete(w.unmatched, path)
			}
		}
	}
	if len(w.unmatched) > 0 && w.optional && tr.maySkip(w) {
		tr.skipOptionalWrites(w)
	}
	if len(w.unmatched) > 0 {
		if !tr.clock.reached(tr.deadline(w)) {
			return false
		}
		if tr.changes.failoverChanges > 0 { // it was replaced after other writes, but before these
			tr.stopEngine()
			return true
		}
		tr.abandon(w)
	}
	tr.run.awaited = nil
	if w.anyMatched && !tr.run.event.abandoned {
		tr.reportEventSoFar()
	}
	tr.settle(model.Result{Ops: w.results})
	return true
}

// recordOf returns the buffered record for call c, or nil if there is none or the UI won't display it.
func (tr *tracker) recordOf(c *model.Call) *model.Record {
	records := tr.run.event.records
	if n := len(records); tr.traceOrigins && n > 0 && records[n-1].Step == c {
		return &records[n-1]
	}
	return nil
}

// deadline returns the time at which to stop waiting for w's unmatched writes. It is earlier if the
// controller has been replaced or the topics are being deleted, because the writes can then no
// longer happen.
func (tr *tracker) deadline(w *awaitedCall) int64 {
	switch {
	case tr.changes.failoverChanges > 0: // the old controller's last writes may still be on their way to kstate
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
		topic := model.ParsePath(path).Topic
		gone := tr.changes.deletesTopic(topic)
		// A deletion has begun early if the real controller came to it before the engine did.
		beingDeleted := tr.assumptions.deletionBeganEarly(topic) && tr.deletionIsUnknownToEngine(topic)
		if !gone && !beingDeleted {
			return false
		}
	}
	return true
}

// deletionIsUnknownToEngine reports whether topic's deletion has been requested but the engine
// hasn't queued it yet.
func (tr *tracker) deletionIsUnknownToEngine(topic string) bool {
	request := model.DeleteTopicPath(topic)
	return topic != "" && !tr.run.engine.View().IsQueued(topic) && (tr.tree.Find(request) != nil || tr.changes.oldestOf(request) != nil)
}

// abandon fails the writes in w that the real controller did not make in time. The engine will log
// the errors and finish its current event. The tracker will then discard that event's steps and
// replace the engine.
func (tr *tracker) abandon(w *awaitedCall) {
	missing := 0
	for i := range w.call.Ops {
		op := &w.call.Ops[i]
		if !slices.Contains(w.unmatched[op.Path], i) {
			continue
		}
		w.results[i] = model.OpResult{Code: codeNotWritten}
		ref := model.ParsePath(op.Path)
		if tr.changes.deletesTopic(ref.Topic) || tr.deletionIsUnknownToEngine(ref.Topic) { // the controller has seen the request to delete it sooner than the engine
			tr.assumptions.markDeletionBeganEarly(ref.Topic)
			continue
		}
		missing++
		if missing <= maxMissingReported && !tr.assumptions.deletionBeganEarly(ref.Topic) {
			subject := op.Path
			if ref.Kind == model.PartitionStateZnode {
				subject = ref.TopicPartition().String()
			}
			tr.handleMisprediction(subject, "expected "+describeWrite(op)+", which it did not write")
		}
	}
	tr.run.event.abandoned = true
}

// describeWrite formats a ZooKeeper write for a log message.
func describeWrite(op *model.Op) string {
	if model.ParsePath(op.Path).Kind == model.PartitionStateZnode && op.Data != nil {
		return describeState(op.Path, op.Data)
	}
	return op.Kind.String() + " " + op.Path
}

// describeState formats the contents of a partition state znode for a log message.
func describeState(path string, data []byte) string {
	l, present, err := model.DecodePartitionState(path, data)
	if err != nil || !present {
		return "no leader"
	}
	return fmt.Sprintf("leader %d, ISR %s, leader epoch %d", l.Leader, model.JoinIDs(l.ISR), l.LeaderEpoch)
}
