package history

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// A Moment holds the state of a cluster and its controller just before a history record. Its fields
// correspond to those of frame.Frame. Consecutive moments share any data that has not changed.
type Moment struct {
	// The cluster.
	View       *model.View
	Znodes     Znodes // nil if the znodes are unknown
	Controller model.ControllerStatus
	Brokers    []BrokerStatus

	// The controller's event queue.
	Event    *model.QueuedEvent  // the event being processed
	Queue    []model.QueuedEvent // the first few queued events
	QueueLen int                 // the number of queued events

	// The controller's requests to brokers.
	Open     *model.OpenRequests // the unsent requests in the current batch
	Channels []model.Channel     // the request queue for each broker

	Settings []model.SettingValue // nil unless the controller is kstate's own

	// Checkpoint is opaque state from which package debugger can rerun the controller. It is nil
	// for most moments.
	Checkpoint any
}

// Znodes is an immutable tree of znodes.
type Znodes interface {
	Znode(path string) model.Znode
	HasChildren(path string) bool

	// Copied returns the approximate total number of bytes copied or replaced by all the updates
	// that produced this tree.
	Copied() int64
}

// Most of a large cluster's records come in long runs of similar records, such as one transition
// for each partition. To save memory, only the first records in a run each get a Moment. Later ones
// get one only at intervals, and View.Moment fills the gaps from the nearest earlier Moment.
const (
	runStepsWithMoment   = 32  // in a run of steps, about this many get a Moment
	runChangesWithMoment = 256 // in a run of observed znode changes, about this many get a Moment
	znodeMomentInterval  = 32  // after those, one znode change in this many gets a Moment

	// znodeRunGapMillis is the gap between two znode changes that ends a run.
	znodeRunGapMillis = burstMillis / 10
)

// NeedsMoment reports whether the caller must set r.Before before appending r to the history.
func (h *History) NeedsMoment(r *Record) bool {
	// A chunk can't rely on a Moment in an older chunk, which may be dropped.
	startsChunk := h.retained%recordsPerChunk == 0
	if startsChunk || !h.continuesRun(r) {
		return true
	}

	if r.ChangesZnodes() {
		return h.runLength < runChangesWithMoment || h.retained%znodeMomentInterval == 0
	}
	return h.runLength < runStepsWithMoment
}

// continuesRun reports whether r is similar to the newest record, and nothing else can have
// happened between the two.
func (h *History) continuesRun(r *Record) bool {
	if h.retained == 0 {
		return false
	}
	last := View{chunks: h.chunks}.At(h.retained - 1)

	switch s := r.Step.(type) {
	case nil: // r is an input
		return r.ChangesZnodes() && last.ChangesZnodes() && r.At-last.At < znodeRunGapMillis
	case *model.Elect:
		_, afterElection := last.Step.(*model.Elect)
		return afterElection
	case *model.MoveReplica:
		// The controller prepares each broker's replicas together, so a run covers only one broker.
		previous, ok := last.Step.(*model.MoveReplica)
		if !ok || previous.Broker != s.Broker {
			return false
		}
	}
	return r.IsTransition() && last.IsTransition() && r.TransitionRun() == last.TransitionRun()
}

// Moment returns the state just before record n, which must still be in the history. If that state
// wasn't stored, Moment reconstructs it from an earlier one. The second result is a warning if the
// state is inexact, and empty otherwise. The state is nil if the history stores no snapshots.
func (v View) Moment(n int) (m *Moment, differs string) {
	// Find the nearest stored Moment in n's chunk.
	from := n
	for v.Record(from).Before == nil {
		if from%recordsPerChunk == 0 {
			return nil, ""
		}
		from--
	}
	stored := v.Record(from).Before

	r := v.Record(n)
	switch {
	case from == n:
		return stored, ""
	case r.ChangesZnodes():
		return stored, "this view is missing the last " + text.Plural(n-from, "change")
	case r.Digest == 0:
		// The steps are those of an observed controller. They don't change its View, which is built
		// from the znodes.
		return stored, ""
	}

	m = v.rebuildMoment(from, n)
	if m.View.Digest() != r.Digest {
		return m, "this view was rebuilt and differs from the controller's actual state"
	}
	return m, ""
}

// rebuildMoment returns the state just before record n. It starts from the Moment stored in the
// earlier record from, and applies the transitions between the two.
func (v View) rebuildMoment(from, n int) *Moment {
	m := *v.Record(from).Before

	c := m.View.Thaw()
	for i := from; i < n; i++ {
		c.Apply(v.Record(i).Step)

		// The controller removes a replica from the assignment just before the replica's last transition.
		if next, ok := v.Record(i + 1).Step.(*model.MoveReplica); ok && next.To == model.NonExistentReplica {
			c.Unassign(next.Replica)
		}
	}

	m.View = c.Freeze()
	m.Open = &model.OpenRequests{Total: NotKept}
	m.Brokers = slices.Clone(m.Brokers)
	for i := range m.Brokers {
		b := &m.Brokers[i]
		b.Leads = c.Leads(b.ID)
		b.Replicas = c.Hosts(b.ID)
	}
	return &m
}

// NotKept is the value of model.OpenRequests.Total when the unsent requests are unknown because the
// Moment was reconstructed.
const NotKept = -1

// reuseUnchanged replaces each part of m that hasn't changed with the previous Moment's copy. Little
// changes from one Moment to the next, so sharing those parts saves much memory.
func (m *Moment) reuseUnchanged(previous *Moment) {
	if m.View.IsUnchangedFrom(previous.View) {
		m.View = previous.View
	}
	if slices.EqualFunc(m.Brokers, previous.Brokers, BrokerStatus.isUnchangedFrom) {
		m.Brokers = previous.Brokers
	}
	if slices.Equal(m.Channels, previous.Channels) {
		m.Channels = previous.Channels
	}
	if slices.Equal(m.Settings, previous.Settings) {
		m.Settings = previous.Settings
	}
}

// isUnchangedFrom reports whether b equals old. It compares Lost and BrokenBy only by length.
func (b BrokerStatus) isUnchangedFrom(old BrokerStatus) bool {
	return b.ID == old.ID &&
		b.Epoch == old.Epoch &&
		b.State == old.State &&
		b.Leads == old.Leads &&
		b.Replicas == old.Replicas &&
		b.Behavior == old.Behavior &&
		slices.Equal(b.Endpoints, old.Endpoints) &&
		len(b.Lost) == len(old.Lost) &&
		len(b.BrokenBy) == len(old.BrokenBy)
}
