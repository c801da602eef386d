package model

import "slices"

// Moment is a cluster and its controller right before a record. The fields are those of Frame. It
// shares with the moment before whatever has not changed.
type Moment struct {
	View       *View
	Znodes     Znodes // nil if they are not known
	Controller ControllerStatus
	Brokers    []BrokerStatus
	Event      *QueuedEvent
	Queue      []QueuedEvent
	QueueLen   int
	Open       *OpenRequests
	Channels   []Channel
	Settings   []SettingValue // nil if the controller is not kstate's own
	Checkpoint any            // from which package debugger can run the controller again; most moments have none
}

// Znodes is a frozen tree of znodes.
type Znodes interface {
	Znode(path string) Znode
	// Copied is about how many bytes changes have copied or replaced since the tree was made.
	Copied() int64
}

// Past says which moment a frame shows.
type Past struct {
	Record   int    // it is the one before this record, counted from the first one ever
	Behind   int    // records since then
	Present  *Frame // what the screen would show otherwise
	Differs  string // how the picture differs from what was there; empty if it does not
	NoZnodes bool   // they are not known at this moment
}

// A long run of like records has a moment for each of its first ones, and then only now and then.
// That is where the records of a large cluster are.
const (
	denseSteps  = 32
	denseZnodes = 256
	znodeStride = 32
)

// NeedsMoment tells whether the next record must come with its moment.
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

// Moment is the one before a kept record, counted from the first one ever; nil if this history has no
// moments. If it had to be rebuilt and is not what was there, differs says so.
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

// NotKept is the Total of the open requests at a moment that was rebuilt.
const NotKept = -1

// Edges are the transitions around the moment before a record, or End.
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

// Thaw returns a copy of a frozen view that can be changed. It does not find topics by their id.
func (v *View) Thaw() *Cluster { return &Cluster{View: *v, gen: v.frozen + 1} }

// Apply does to the cluster what a transition says. Other steps change nothing.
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

// Unassign removes a replica from the assignment of its partition.
func (c *Cluster) Unassign(r Replica) {
	a := c.Assignment(r.TopicPartition)
	c.UpdateAssignment(r.TopicPartition, a.RemoveReplica(r.Broker))
}

// Digest is a checksum of all counts, and of how often partitions have been changed. It is never 0.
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

// Present is the frame itself, or in the past that of the present.
func (f *Frame) Present() *Frame {
	if f.Past != nil {
		return f.Past.Present
	}
	return f
}
