package model

import "slices"

// A Moment holds the state of a cluster and its controller just before a history record. Its fields
// correspond to those of Frame. Consecutive moments share any data that has not changed.
type Moment struct {
	View       *View
	Znodes     Znodes // nil if the znodes are unknown
	Controller ControllerStatus
	Brokers    []BrokerStatus
	Event      *QueuedEvent
	Queue      []QueuedEvent
	QueueLen   int
	Open       *OpenRequests
	Channels   []Channel
	Settings   []SettingValue // nil unless the controller is kstate's own
	// Checkpoint is opaque state from which package debugger can rerun the controller. It is nil
	// for most moments.
	Checkpoint any
}

// Znodes is an immutable tree of znodes.
type Znodes interface {
	Znode(path string) Znode
	// Copied returns the approximate total number of bytes copied or replaced by all the updates
	// that produced this tree.
	Copied() int64
}

// Past describes which earlier moment in the history a Frame shows.
type Past struct {
	Record   int    // the frame shows the moment just before this record; see HistoryView.Record
	Behind   int    // number of records between that moment and the present
	Present  *Frame // the frame for the present
	Differs  string // how the frame differs from the actual state at the time; empty if it is exact
	NoZnodes bool   // the znodes at that moment are unknown
}

// These limits control how often a state snapshot (a Moment) is stored during a long run of similar
// records. The first records in a run each get a snapshot, but later ones get one only at
// intervals. Most of a large cluster's records are in such runs.
const (
	denseSteps  = 32
	denseZnodes = 256
	znodeStride = 32
)

// NeedsMoment reports whether the caller must set r.Before before appending r to the history.
func (h *History) NeedsMoment(r *Record) bool {
	switch {
	case h.n%historyChunk == 0 || !h.continues(r): // older chunks may be dropped
		return true
	case r.ChangesZnodes():
		return h.run < denseZnodes || h.n%znodeStride == 0
	}
	return h.run < denseSteps
}

// continues tells that a record is like the newest one, and nothing else can have happened between them.
func (h *History) continues(r *Record) bool {
	if h.n == 0 {
		return false
	}
	last := HistoryView{chunks: h.chunks}.At(h.n - 1)
	switch s := r.Step.(type) {
	case nil:
		return r.ChangesZnodes() && last.ChangesZnodes() && r.At-last.At < burstMillis/10
	case *Elect:
		_, same := last.Step.(*Elect)
		return same
	case *MoveReplica: // the replicas of each broker are prepared together
		if m, ok := last.Step.(*MoveReplica); !ok || m.Broker != s.Broker {
			return false
		}
	}
	return r.IsTransition() && last.IsTransition() && r.Phase() == last.Phase()
}

// Moment returns the state just before record n, which must still be in the history. If that state
// wasn't stored, Moment reconstructs it from an earlier one. The second result is a warning if the
// state is inexact, and empty otherwise. The state is nil if the history stores no snapshots.
func (v HistoryView) Moment(n int) (m *Moment, differs string) {
	from := n
	for v.Record(from).Before == nil {
		if from%historyChunk == 0 {
			return nil, ""
		}
		from--
	}
	m, r := v.Record(from).Before, v.Record(n)
	switch {
	case from == n:
		return m, ""
	case r.ChangesZnodes():
		return m, "this view is missing the last " + Plural(n-from, "change")
	case r.Digest == 0: // the steps of another controller, which do not change the znodes' view
		return m, ""
	}
	c := m.View.Thaw()
	for i := from; i < n; i++ {
		c.Apply(v.Record(i).Step)
		if s, ok := v.Record(i + 1).Step.(*MoveReplica); ok && s.To == NonExistentReplica { // it leaves the assignment first
			c.Unassign(s.Replica)
		}
	}
	m = new(*m)
	m.View, m.Brokers, m.Open = c.Freeze(), slices.Clone(m.Brokers), &OpenRequests{Total: NotKept}
	for i := range m.Brokers {
		b := &m.Brokers[i]
		b.Leads, b.Replicas = c.Leads(b.ID), c.Hosts(b.ID)
	}
	if c.Digest() != r.Digest {
		differs = "this view was rebuilt and differs from the controller's actual state"
	}
	return m, differs
}

// NotKept is the value of OpenRequests.Total when the unsent requests are unknown because the
// Moment was reconstructed.
const NotKept = -1

// Edges returns the last partition and replica transitions before record n, along with the
// transition that record n proposes, if any. n may be v.End().
func (v HistoryView) Edges(n int) (e Edges) {
	for i := n - 1; i >= v.First && (e.LastPartition == nil || e.LastReplica == nil); i-- {
		if e.LastPartition == nil {
			e.LastPartition = partitionEdge(v.Record(i))
		}
		if e.LastReplica == nil {
			e.LastReplica = replicaEdge(v.Record(i))
		}
	}
	if n == v.End() {
		return e
	}
	return e.Before(v.Record(n))
}

// Thaw returns a mutable copy of the frozen view v. The copy does not index the view's topics by
// ID, so Cluster.TopicName won't find them.
func (v *View) Thaw() *Cluster { return &Cluster{View: *v, gen: v.frozen + 1} }

// Apply performs the state change that a MovePartition or MoveReplica step describes. It ignores
// all other steps.
func (c *Cluster) Apply(s Step) {
	switch s := s.(type) {
	case *MovePartition:
		c.PutPartitionState(s.TopicPartition, s.To)
	case *MoveReplica:
		if c.PutReplicaState(s.Replica, s.To); s.To == NonExistentReplica {
			c.RemoveReplicaState(s.Replica)
		}
	}
}

// Unassign removes r from its partition's replica assignment.
func (c *Cluster) Unassign(r Replica) {
	a := c.Assignment(r.TopicPartition)
	c.UpdateAssignment(r.TopicPartition, a.RemoveReplica(r.Broker))
}

// Digest returns a nonzero checksum of v. The checksum covers only counts, namely the numbers of
// partitions, replicas, topics, brokers and partition updates.
func (v *View) Digest() uint32 {
	sum := v.edits
	for _, counts := range [][]int{v.PartitionCounts[:], v.ReplicaCounts[:], {v.TopicCount, v.OfflinePartitionCount, v.PreferredReplicaImbalanceCount,
		len(v.brokers), len(v.shuttingDown), v.TopicsToBeDeleted.Len(), v.TopicsWithDeletionStarted.Len(), v.TopicsIneligibleForDeletion.Len()}} {
		for _, n := range counts {
			sum = sum*16777619 + uint32(n)
		}
	}
	return max(sum, 1)
}

// Present returns the frame for the present. This is f itself unless f shows a past moment.
func (f *Frame) Present() *Frame {
	if f.Past != nil {
		return f.Past.Present
	}
	return f
}
