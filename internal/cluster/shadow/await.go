package shadow

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// The tracker explains the real controller's writes by running its own copy of the controller, the
// engine. The engine never writes to ZooKeeper. When it proposes a call with writes, the tracker
// keeps it waiting and matches each write with a znode change that kstate has seen. The wait ends
// in one of four ways:
//
//   - The real controller makes the writes. The call completes, and its steps are reported.
//   - The writes don't come, but are optional, because some Kafka releases don't make them
//     (see releases.go). They are skipped.
//   - The deadline passes. The missing writes fail, and the engine's event is abandoned
//     (see await_deadline.go).
//   - The real controller is replaced. The engine is stopped.

// An awaitedCall is a ZooKeeper call that the engine has proposed and is waiting for.
type awaitedCall struct {
	call    *model.Call
	results []model.OpResult // parallel to call.Ops

	// unmatched holds the indexes of the operations that have no result yet, by path. For example, a
	// call that writes /a, /b and /a again starts with {"/a": [0, 2], "/b": [1]}. A path is removed
	// when its last operation has matched.
	unmatched map[string][]int
	// pathsToCheck lists the paths to try in the next step, so that a large call isn't scanned after
	// every change. enqueueInOrder adds the path of each new change.
	pathsToCheck []string

	anyMatched   bool  // at least one operation has matched
	waitingSince int64 // the time of the proposal or of the latest match, in Unix milliseconds

	// optional is set if the real controller's release may not make the writes.
	optional bool
	// removesDeadReplicas is set for the call in which a new controller removes dead brokers from the
	// ISRs. Only releases from 2.3 on make it, so it can turn out to be optional during the wait.
	removesDeadReplicas bool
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

// stepAwaitedCall matches the awaited call with the queued changes, and ends the wait if it can. It
// returns false if the call must keep waiting.
func (tr *tracker) stepAwaitedCall() (ended bool) {
	// The real controller has been replaced, and none of its writes is left to match.
	if tr.changes.failoverIsNext(&tr.tree) {
		tr.stopEngine()
		return true
	}

	w := tr.run.awaited
	tr.matchQueuedChanges(w)

	switch {
	case w.isComplete():
		tr.completeCall(w)
	case w.optional && tr.maySkip(w):
		tr.skipOptionalWrites(w)
		tr.completeCall(w)
	case !tr.clock.reached(tr.deadline(w)):
		return false
	case tr.changes.hasFailover():
		// The real controller made other writes, but was replaced before it came to these.
		tr.stopEngine()
	default:
		tr.failMissingWrites(w)
		tr.completeCall(w)
	}
	return true
}

// completeCall gives w's results to the engine, which then continues its event. A matched write
// confirms the event's earlier steps, so those are reported first.
func (tr *tracker) completeCall(w *awaitedCall) {
	tr.run.awaited = nil
	if w.anyMatched && !tr.run.event.abandoned {
		tr.reportEventSoFar()
	}
	tr.settle(model.Result{Ops: w.results})
}

// matchQueuedChanges tries to match w's writes to each path in w.pathsToCheck, and empties that list.
func (tr *tracker) matchQueuedChanges(w *awaitedCall) {
	paths := w.pathsToCheck
	w.pathsToCheck = nil

	for _, path := range paths {
		// A controller that elects a leader without first removing the dead replicas is older than
		// 2.3, even if earlier controllers of this cluster were newer.
		if w.removesDeadReplicas && w.unmatched[path] != nil && tr.electionIsNext(path) {
			w.optional = true
			continue
		}
		tr.matchPath(w, path)
	}
}

// matchPath stores the results of w's writes to path, in order, up to the first one that the real
// controller has not made yet.
func (tr *tracker) matchPath(w *awaitedCall, path string) {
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

// recordOf returns the history record of call, which is the current event's latest record. It returns
// nil if there is no such record, or if the tracker isn't tracing, since the UI won't display it then.
func (tr *tracker) recordOf(call *model.Call) *history.Record {
	records := tr.run.event.records
	if !tr.traceCallStacks || len(records) == 0 {
		return nil
	}
	if latest := &records[len(records)-1]; latest.Step == call {
		return latest
	}
	return nil
}
