package history

import "kstate/model"

// When kstate only observes a controller, it builds its model.View from the znodes. But ZooKeeper shows
// neither the partition and replica states of a topic deletion nor two of the three sets in which
// the controller tracks deletions (see model.DeletionSet).
//
// kstate does infer the controller's steps, so the history applies those steps to a model.DeletionOverlay.
// WithDeletions then lays its topics over the view from the znodes. The history stores states rather
// than steps, so the data does not grow with retries and outlives the records it was derived from.
//
// To show the past, the history freezes the tracked state at the start of each chunk of records,
// and applies the chunk's records again from there.

// A deletionTracker tracks the progress of an observed controller's topic deletions, up to a given
// history record.
type deletionTracker struct {
	*model.DeletionOverlay

	started trackingStart // whether tracking of a topic started during the running event
}

// A trackingStart says how the tracker last started to track a topic during the running event. It
// is reset when an event begins or ends.
type trackingStart uint8

const (
	noTrackingStarted trackingStart = iota
	trackedFromStart                // the controller queued the topic for deletion
	trackedFromResume               // the controller resumed a deletion whose earlier steps are unknown
)

func newDeletionTracker() *deletionTracker {
	return &deletionTracker{DeletionOverlay: model.NewDeletionOverlay()}
}

// startedInThisEvent reports whether d started to track a topic during the running event.
func (d *deletionTracker) startedInThisEvent() bool { return d.started != noTrackingStarted }

// frozenDeletions is an immutable copy of a deletionTracker. The zero value tracks no deletions.
type frozenDeletions struct {
	overlay model.FrozenOverlay
	started trackingStart
}

// freeze returns an immutable copy of d, which may be nil.
func (d *deletionTracker) freeze() frozenDeletions {
	if d == nil || d.TopicsToBeDeleted.Len()+d.TopicsIneligibleForDeletion.Len() == 0 {
		return frozenDeletions{}
	}
	return frozenDeletions{overlay: d.Snapshot(), started: d.started}
}

// thaw returns a new tracker that continues from f.
func (f frozenDeletions) thaw() *deletionTracker {
	return &deletionTracker{DeletionOverlay: f.overlay.Thaw(), started: f.started}
}

// trackDeletions applies r to the tracked deletions.
func (h *History) trackDeletions(r *Record) {
	// The history of kstate's own controller has neither kind of record, and needs no tracker.
	isObserved := r.ChangesZnodes() || r.Inferred
	if h.deletions == nil && isObserved {
		h.deletions = newDeletionTracker()
	}
	if h.deletions != nil {
		h.deletions.apply(r)
	}
}

// takeCopiedBytes returns the approximate number of bytes that d has copied since the last call.
// d may be nil.
func (d *deletionTracker) takeCopiedBytes() int64 {
	if d == nil {
		return 0
	}
	return d.TakeCopiedBytes()
}

// WithDeletions returns a copy of an observed cluster's current view, adding the inferred state of
// its topic deletions. This state isn't stored in ZooKeeper. It consists of partition states,
// replica states and the topics in each model.DeletionSet.
//
// The result's InferredDeletions field lists the topics whose deletion kstate could track. If there
// are none, WithDeletions returns the original view.
func (h *History) WithDeletions(znodes *model.View) *model.View {
	if h.deletions == nil {
		return znodes
	}

	// The znodes show the end of a deletion before the inferred steps do, and the present should be
	// up to date.
	return h.deletions.ApplyUnfinished(znodes)
}

// WithDeletions is like History.WithDeletions, but adds the deletion state from just before record
// n. That record must still be in the history.
func (v View) WithDeletions(znodes *model.View, n int) *model.View {
	d := v.chunkDeletions[(n-v.First)/recordsPerChunk].thaw()
	chunkStart := n - n%recordsPerChunk
	for i := chunkStart; i < n; i++ {
		d.apply(v.Record(i))
	}

	// If record n queues a topic, track that topic already so that its initial states are shown.
	if mark, ok := v.Record(n).Step.(*model.Mark); ok && queuesTopic(mark) {
		d.apply(v.Record(n))
	}
	if d.startedInThisEvent() {
		d.undoRestOfEvent(v, n)
	}

	// The past follows the steps, so it omits no topic, even if the znodes show that it is gone.
	return d.ApplyAll(znodes)
}

// undoRestOfEvent reverts the transitions from record n to the end of the running event. This
// corrects the initial states of newly tracked deletions. Those states come from znodes that already
// reflect the event's writes or no longer contain the topic.
func (d *deletionTracker) undoRestOfEvent(v View, n int) {
	end := n
	for end < v.End() && !isEventBoundary(v.Record(end).Step) {
		end++
	}

	for i := end - 1; i >= n; i-- {
		switch s := v.Record(i).Step.(type) {
		case *model.MovePartition:
			d.movePartition(s.TopicPartition, s.From)
		case *model.MoveReplica:
			d.moveReplica(s.Replica, s.From)
		}
	}
}

func isEventBoundary(s model.Step) bool {
	switch s.(type) {
	case *model.Begin, *model.End:
		return true
	}
	return false
}
