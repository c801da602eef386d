package audit

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A trackedCluster is a Monitor's decoded copy of the cluster. It follows a series of snapshots by
// applying only the znodes that differ from one to the next. The zero value has seen no snapshot.
type trackedCluster struct {
	snap    *state.Snapshot // the latest snapshot
	cluster *state.Cluster  // snap, decoded; nil before the first snapshot

	// soundTopics holds the topics that had no findings and haven't changed since, so that the rules
	// can skip them. The rules add topics, and changes remove them.
	soundTopics map[string]bool

	// These detect what only a series of snapshots can show.
	lossTracker state.LossTracker
	flapTracker state.FlapTracker

	// These are derived from the cluster, and recomputed when they may have changed.
	minISR *model.MinISR
	sizes  map[string]finding.TopicSize
}

// applySnapshot brings the cluster up to date with snap and reports whether anything changed. If
// decodeFirst is not nil, it is used to decode the first snapshot.
func (t *trackedCluster) applySnapshot(
	snap *state.Snapshot, now int64, decodeFirst func(*state.Snapshot) *state.Cluster,
) (changed bool) {
	isFirst := t.cluster == nil
	if isFirst {
		t.start(snap, decodeFirst)
		changed = true
	} else if !t.cluster.Config().Equal(snap.Config) {
		t.cluster.SetConfig(snap.Config)
		clear(t.soundTopics)
		changed = true
	}

	hasNewResponses := snap.Brokers.At != t.snap.Brokers.At
	sizesAreOutdated := isFirst || hasNewResponses
	znodes.Diff(&t.snap.Znodes, &snap.Znodes, func(z model.Znode) {
		ref := znode.ParsePath(z.Path)
		if t.invalidatesSize(ref, &z) {
			sizesAreOutdated = true
		}
		t.applyZnode(ref, z, now)
		changed = true
	})

	hasNewObservations := t.cluster.SetObservedChanges(snap.ObservedChanges)
	if hasNewObservations || hasNewResponses {
		clear(t.soundTopics)
		changed = true
	}

	// The responses are set again after any change, because a broker's restart invalidates its own.
	if changed {
		t.cluster.SetBrokerAnswers(snap.Brokers)
		t.minISR = t.cluster.MinISRs()
	}
	if sizesAreOutdated {
		t.sizes = topicSizes(t.cluster)
	}
	t.snap = snap
	return changed
}

// start creates the cluster for the first snapshot. Without a decode function, it starts from an
// empty cluster, so that every znode in snap counts as a change.
func (t *trackedCluster) start(snap *state.Snapshot, decode func(*state.Snapshot) *state.Cluster) {
	t.soundTopics = map[string]bool{}
	if decode != nil {
		t.snap = snap
		t.cluster = decode(snap)
	} else {
		t.snap = state.NewSnapshot("")
		t.cluster = state.NewCluster(snap.Config)
	}
}

// invalidatesSize reports whether z deletes or recreates a topic whose size is known. A recreated
// topic must not inherit the old one's size. Call it before z is applied.
func (t *trackedCluster) invalidatesSize(ref znode.Ref, z *model.Znode) bool {
	if ref.Kind != znode.TopicKind {
		return false
	}
	_, hasSize := t.sizes[ref.Topic]
	return hasSize && z.Stat.Czxid != t.cluster.TopicCzxid(ref.Topic)
}

// applyZnode applies one changed znode, and marks the topics that it affects for rechecking.
func (t *trackedCluster) applyZnode(ref znode.Ref, z model.Znode, now int64) {
	// The trackers compare z with the cluster as it was before.
	t.lossTracker.NoteZnode(t.cluster, &z)
	t.flapTracker.NoteZnode(t.cluster, &z, now)
	t.cluster.Apply(z)

	switch {
	case ref.Topic != "":
		delete(t.soundTopics, ref.Topic)
	case ref.Kind != znode.IsrChangeKind:
		// Brokers, epochs and settings matter to every topic.
		clear(t.soundTopics)
	}
}

// advanceClock advances the cluster's clock to the time of f and reports whether that may change
// any findings.
func (t *trackedCluster) advanceClock(f *frame.Frame, timeouts state.Timeouts) (changed bool) {
	// While an observer is disconnected, it doesn't see what the controller does.
	if f.Mode.Observes() && !f.Connection.Connected {
		t.cluster.Interrupt()
	}

	backlogBefore := t.cluster.Backlog()
	newBrokersBefore := t.cluster.NewlyRegistered()
	t.cluster.Tick(f.Now, timeouts, isSupervised(f))

	// The snapshot belongs to the caller, so the new timing goes into a copy.
	t.snap = t.snap.Fork()
	t.snap.Timing = t.cluster.Timing()

	flapsChanged := t.flapTracker.Update(t.cluster, f.Now)
	return flapsChanged ||
		!t.cluster.Backlog().Agrees(backlogBefore) ||
		!slices.Equal(newBrokersBefore, t.cluster.NewlyRegistered())
}

// isSupervised reports whether f shows kstate's own controller as paused, slowed down or idle (see
// state.Timing.Supervised). An idle controller doesn't count in control mode, because kstate's copy
// of the znodes may lag behind the controller there.
func isSupervised(f *frame.Frame) bool {
	held := f.Past != nil || f.Run == frame.Paused || f.Pace > 0
	idle := f.PendingStep == nil && f.QueueLen == 0
	switch f.Mode {
	case frame.LabMode, frame.ReplayMode:
		return held || idle
	case frame.ControlMode:
		return held
	}
	return false
}
