package shadow

import (
	"slices"

	"kstate/model"
)

// The engine (the tracker's copy of the controller) never writes to ZooKeeper. When it proposes a
// call with writes, the tracker keeps it waiting until one of these things happens:
//
//   - The real controller makes the writes. The call completes, and its steps are reported.
//   - The writes are optional (see releases.go) and don't come. They are skipped.
//   - The deadline passes. The missing writes fail, and the engine's event is abandoned
//     (see await_deadline.go).
//   - The real controller is replaced. The engine is stopped.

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
		tr.failMissingWrites(w)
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
