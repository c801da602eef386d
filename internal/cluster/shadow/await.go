package shadow

import (
	"fmt"
	"slices"

	"kstate/model"
)

// The engine (the follower's copy of the controller) never writes to ZooKeeper. When it proposes writes, the
// follower waits until the real controller has made them, and refuses those that do not come. All times are in ms.

// awaitMillis is how long a proposed write waits for the real controller's.
const awaitMillis = 5_000

// silentMillis replaces awaitMillis while the controller seems to hang: it may go on later where it stopped.
const silentMillis = 60_000

// maxMissingReported limits how many missing writes of one call are logged. They all have the same cause.
const maxMissingReported = 20

// awaitedCall is a call of the engine whose writes wait for those of the real controller.
type awaitedCall struct {
	call         *model.Call
	results      []model.OpResult
	left         map[string][]int // indexes of the operations that have no result yet, by path
	changedPaths []string         // paths that have changed since the last look
	since        int64            // when the last result came
	seen         bool             // the controller made one of the writes
}

// answerAwaited matches the awaited writes with the changes that have arrived. It ends the call when all are
// matched or the deadline has passed, and returns false while the call has to wait.
func (f *follower) answerAwaited() bool {
	if f.changes.failoverIsNext(&f.tree) {
		f.stopEngine()
		return true
	}
	w := f.run.await
	changedPaths := w.changedPaths
	w.changedPaths = nil
	for _, path := range changedPaths {
		for list := w.left[path]; len(list) > 0; list = w.left[path] {
			r, ok := f.match(&w.call.Ops[list[0]])
			if !ok {
				break
			}
			w.results[list[0]] = r
			w.since = f.clock.now
			w.seen = true
			w.left[path] = list[1:]
			if len(list) == 1 {
				delete(w.left, path)
			}
		}
	}
	if len(w.left) > 0 {
		if !f.clock.reached(f.deadline(w)) {
			return false
		}
		if f.changes.failoverChanges > 0 { // the controller went before it came to these writes
			f.stopEngine()
			return true
		}
		f.abandon(w)
	}
	f.run.await = nil
	if w.seen && !f.run.event.abandoned {
		f.reportEventSoFar()
	}
	f.settle(model.Result{Ops: w.results})
	return true
}

// deadline returns when the writes that are still missing are given up. That is soon if they can no longer come,
// because the controller has been replaced or their topics are being deleted.
func (f *follower) deadline(w *awaitedCall) int64 {
	switch {
	case f.changes.failoverChanges > 0:
		return max(w.since, f.changes.failoverAt) + unclaimedMillis
	case f.inDeletedTopics(w):
		return w.since + settleMillis
	case f.unresponsive:
		return w.since + silentMillis
	}
	return w.since + awaitMillis
}

// inDeletedTopics reports whether all missing writes are in topics that are gone by now, or in which the controller
// has already left out a write because it is deleting them.
func (f *follower) inDeletedTopics(w *awaitedCall) bool {
	for path := range w.left {
		topic := model.ParsePath(path).Topic
		if skipped := f.assumptions.isEarly(topic) && f.deletionAhead(topic); !skipped && !f.changes.deletes(topic) {
			return false
		}
	}
	return true
}

// deletionAhead reports whether the deletion of a topic has been requested, and the engine does not know it yet.
func (f *follower) deletionAhead(topic string) bool {
	request := model.DeleteTopicPath(topic)
	return topic != "" && !f.run.engine.View().IsQueued(topic) && (f.tree.Find(request) != nil || f.changes.oldestOf(request) != nil)
}

// abandon refuses the writes that the real controller has not made in time.
func (f *follower) abandon(w *awaitedCall) {
	missing := 0
	for i := range w.call.Ops {
		op := &w.call.Ops[i]
		if !slices.Contains(w.left[op.Path], i) {
			continue
		}
		w.results[i] = model.OpResult{Code: refusal}
		ref := model.ParsePath(op.Path)
		if f.changes.deletes(ref.Topic) || f.deletionAhead(ref.Topic) { // the controller has seen the request to delete it sooner than the engine
			f.assumptions.markEarly(ref.Topic)
			continue
		}
		missing++
		if missing <= maxMissingReported && !f.assumptions.isEarly(ref.Topic) {
			subject := op.Path
			if ref.Kind == model.PartitionStateZnode {
				subject = ref.TopicPartition().String()
			}
			f.loseTrack(subject, "expected "+describeWrite(op)+", which it did not write")
		}
	}
	f.run.event.abandoned = true
	f.run.event.records = nil
}

// describeWrite describes a write for the log.
func describeWrite(op *model.Op) string {
	if model.ParsePath(op.Path).Kind == model.PartitionStateZnode && op.Data != nil {
		return describeState(op.Path, op.Data)
	}
	return op.Kind.String() + " " + op.Path
}

// describeState describes the data of a partition's state znode for the log.
func describeState(path string, data []byte) string {
	l, present, err := model.DecodePartitionState(path, data)
	if err != nil || !present {
		return "no leader"
	}
	return fmt.Sprintf("leader %d, ISR %s, leader epoch %d", l.Leader, model.JoinIDs(l.ISR), l.LeaderEpoch)
}
