package shadow

import (
	"fmt"
	"slices"

	"kstate/model"
)

// The engine (the tracker's copy of the controller) never writes to ZooKeeper. When it proposes a
// call with writes, the tracker keeps it waiting until one of these things happens:
//
//   - The real controller makes the writes. The call completes, and its steps are reported.
//   - The writes are optional (see releases.go) and don't come. They are skipped.
//   - The deadline passes. The missing writes fail, and the engine's event is abandoned.
//   - The real controller is replaced. The engine is stopped.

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

// An awaitedCall is a ZooKeeper call that the engine has proposed. The call stays pending until the
// real controller makes the same writes.
type awaitedCall struct {
	call    *model.Call
	results []model.OpResult // parallel to call.Ops

	unmatched    map[string][]int // indexes of the operations that have no result yet, by path
	pathsToCheck []string         // paths that may have a match that hasn't been looked for yet
	anyMatched   bool
	waitingSince int64 // the time of the proposal or of the latest match, in Unix milliseconds

	optional            bool // the cluster's Kafka release may not make the writes
	removesDeadReplicas bool // see tracker.removesDeadReplicas
}

func (w *awaitedCall) isComplete() bool { return len(w.unmatched) == 0 }

// isUnmatched reports whether the operation at index i has no result yet.
func (w *awaitedCall) isUnmatched(i int) bool {
	return slices.Contains(w.unmatched[w.call.Ops[i].Path], i)
}

// awaitCall starts waiting for the real controller to make the writes in call. results must have
// room for one result per operation.
func (tr *tracker) awaitCall(call *model.Call, results []model.OpResult) {
	w := &awaitedCall{
		call:                call,
		results:             results,
		unmatched:           map[string][]int{},
		waitingSince:        tr.clock.now,
		optional:            tr.isOptional(call),
		removesDeadReplicas: tr.removesDeadReplicas(call),
	}

	// The real writes may be queued already, so check each path once to begin with.
	for i := range call.Ops {
		path := call.Ops[i].Path
		if len(w.unmatched[path]) == 0 {
			w.pathsToCheck = append(w.pathsToCheck, path)
		}
		w.unmatched[path] = append(w.unmatched[path], i)
	}
	tr.run.awaited = w
}

// stepAwaitedCall matches the engine's pending writes against the queued changes, and completes the
// call once all have matched or the deadline has passed. It returns false if the call must keep
// waiting.
func (tr *tracker) stepAwaitedCall() bool {
	// The real controller has been replaced, and none of its writes is left to match.
	if tr.changes.failoverIsNext(&tr.tree) {
		tr.stopEngine()
		return true
	}

	w := tr.run.awaited
	paths := w.pathsToCheck
	w.pathsToCheck = nil
	for _, path := range paths {
		tr.matchPath(w, path)
	}

	if !w.isComplete() && w.optional && tr.maySkip(w) {
		tr.skipOptionalWrites(w)
	}

	if !w.isComplete() {
		if !tr.clock.reached(tr.deadline(w)) {
			return false
		}
		// The real controller made other writes, but was replaced before it came to these.
		if tr.changes.hasFailover() {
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

// matchPath stores the results of w's writes to path, in order, up to the first one that the real
// controller has not made yet.
func (tr *tracker) matchPath(w *awaitedCall, path string) {
	// A controller that goes straight to the election is older than 2.3, even if earlier
	// controllers of this cluster were newer.
	if w.removesDeadReplicas && w.unmatched[path] != nil && tr.electionIsNext(path) {
		w.optional = true
		return
	}

	for _, i := range w.unmatched[path] {
		before := tr.tree.Znode(path)
		result, ok := tr.match(&w.call.Ops[i])
		if !ok {
			return
		}

		// The history shows what the real controller wrote, which may differ from the proposal.
		if record := tr.recordOf(w.call); record != nil && result.Code == model.CodeOK {
			record.Keep(before, tr.tree.Znode(path))
		}

		w.results[i] = result
		w.unmatched[path] = w.unmatched[path][1:]
		w.anyMatched = true
		w.waitingSince = tr.clock.now
	}
	delete(w.unmatched, path)
}

// recordOf returns the buffered record for call, or nil if there is none or the UI won't display it.
func (tr *tracker) recordOf(call *model.Call) *model.Record {
	records := tr.run.event.records
	if n := len(records); tr.traceOrigins && n > 0 && records[n-1].Step == call {
		return &records[n-1]
	}
	return nil
}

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
		topic := model.ParsePath(path).Topic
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
	return tr.hasSeen(model.DeleteTopicPath(topic))
}

// abandon fails the writes in w that the real controller did not make in time. The engine will log
// the errors and finish its current event. The tracker will then discard that event's steps and
// replace the engine.
func (tr *tracker) abandon(w *awaitedCall) {
	missing := 0
	for i := range w.call.Ops {
		if !w.isUnmatched(i) {
			continue
		}
		w.results[i] = model.OpResult{Code: codeNotWritten}

		// If the real controller saw a request to delete the topic sooner than the engine did,
		// that explains the missing write.
		op := &w.call.Ops[i]
		topic := model.ParsePath(op.Path).Topic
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

// describePath returns the partition's name if path is a partition state znode, and otherwise path.
func describePath(path string) string {
	if ref := model.ParsePath(path); ref.Kind == model.PartitionStateZnode {
		return ref.TopicPartition().String()
	}
	return path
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
	state, ok := decodeState(path, data)
	if !ok {
		return "no leader"
	}
	return fmt.Sprintf("leader %d, ISR %s, leader epoch %d", state.Leader, model.JoinIDs(state.ISR), state.LeaderEpoch)
}
